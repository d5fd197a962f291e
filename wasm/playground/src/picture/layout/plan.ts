/** What the layout is given, what it returns, and the measures that it shares with the components. */
import { centre, type Point, type Rect, type Size } from "./geometry";

/** The smallest letters of the picture before it is scaled, and on the screen. */
export const LETTER_SIZE = 13;
export const LETTER_SIZE_MIN = 12;
/** The least height of the gaps above and below the workers on the screen, and where names need the room. */
export const GAP_MIN = 36;
export const TIGHT_GAP_MIN = 22;

export const NOTE_HEIGHT = 19;
export const STAMP_LINE_HEIGHT = 16;
export const MENU_WIDTH = 24;
export const ZONE_HEADING_HEIGHT = 30;

/** The cluster as the layout sees it: counts, and the widths of its texts. */
export interface Outline {
  managers: NodeOutline[];
  groups: GroupOutline[];
  racks: RackOutline[];
  clientCount: number;
  /** 0 if no registry is drawn. */
  registryWidth: number;
  stuckCount: number;
  taskNameWidth: number;
  /** The room for the state beside the name of a task. */
  wordWidth: number;
  clientWidth: number;
}

export interface NodeOutline {
  key: string;
  nameWidth: number;
  taskCount: number;
  noteCount: number;
  noteWidth: number;
}

/** The workers of a zone, or those without one. */
export interface GroupOutline {
  zone: string | null;
  titleWidth: number;
  nodes: NodeOutline[];
}

/** The slots of a service. */
export interface RackOutline {
  /** Null for a rack that the services share. */
  service: string | null;
  captionWidth: number;
  slotCount: number;
  startsFirst: boolean;
}

/** How much a card says. */
export interface Detail {
  /** A task is a mark with its name and its state, a mark with its name, or only a mark. */
  tasks: "worded" | "named" | "marked";
  /** A small card has small letters, narrow paddings and no menu. */
  isSmall: boolean;
  hasNodeNames: boolean;
  hasNotes: boolean;
  /** For how many lines of a stamp the card keeps a place. */
  stampLines: 0 | 1 | 2;
  /** The height of a row of tasks. */
  pitch: number;
}

/** Cells that are filled row by row. The rectangle is that of all of them. */
export interface Grid extends Rect {
  columns: number;
  cell: Size;
}

export type Facing = "up" | "down" | "left" | "right";

export interface Seat {
  card: Rect;
  detail: Detail;
  header: Rect;
  tasks: Grid;
  notes: Rect;
  /** The place that is kept free for the one stamp. */
  stamp: Rect;
  isManager: boolean;
  /** Where wires end: at the card, or at the box of nodes that share one wire. */
  dock: Rect;
  /** The side of a manager that is turned to the others; null if there is no room for wires between them. */
  facing: Facing | null;
}

export interface Rack {
  service: string | null;
  caption: Rect;
  slots: Grid;
  /** Whether each slot has a frame around its mark. */
  isFramed: boolean;
}

export interface Zone {
  /** Null for a box that only gathers nodes on one wire. */
  name: string | null;
  box: Rect;
}

/** Where everything stands. The size is that of the whole box, in the units of the plan. */
export interface Plan extends Size {
  scale: number;
  seats: Map<string, Seat>;
  /** The box of several managers, or the card of the only one. */
  managers: Rect | null;
  workers: Rect | null;
  zones: Zone[];
  racks: Rack[];
  /** The tasks that wait, under their caption. */
  tray: Rect | null;
  clients: Rect[];
  registry: Rect | null;
}

/** Whether a card has marks of full size. With smaller ones, slots lose their frames and managers their wires. */
export const isRoomy = (detail: Detail) => detail.pitch >= 20;

export const cellAt = ({ x, y, columns, cell }: Grid, index: number): Rect => ({
  x: x + (index % columns) * cell.width,
  y: y + Math.floor(index / columns) * cell.height,
  ...cell,
});

/** Returns the centre of the mark of a card's task. */
export function markAt({ tasks }: Seat, index: number): Point {
  const cell = cellAt(tasks, index);
  return centre({ ...cell, width: cell.height });
}
