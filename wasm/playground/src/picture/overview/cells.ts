/**
 * Lays out many nodes for a canvas: cells with a mark for each task, and, where even these are too many, a heat
 * map of how many tasks a node has.
 */
import type { NodeView } from "../../core";
import { cheapest, rowLengths } from "../layout/blocks";
import type { Point, Size } from "../layout/geometry";
import type { Livery } from "../looks";
import type { Task } from "../../simulation/tasks";

export interface Spot {
  node: NodeView;
  /** How many tasks it has. */
  count: number;
  task: Task | undefined;
}

export interface Plan {
  columns: number;
  rows: number;
  cellWidth: number;
  cellHeight: number;
  /** The distance of the marks of tasks; 0 for a heat map. */
  pitch: number;
  hasNames: boolean;
  /** The top left corner of each cell, and the top of each group's first row. */
  corners: Point[];
  tops: number[];
  /** The height of all cells and headings. Many groups can need more than there is. */
  height: number;
}

/** What is drawn. */
export interface Scene {
  /** In the order of the cells. */
  nodes: NodeView[];
  /** The tasks that are shown at this moment. */
  tasks: Task[];
  /** The services whose tasks stand out; null if all are alike. */
  marked: Set<number | null> | null;
  liveryOf: (task: Task) => Livery;
  /** The nodes that the scheduler has just ruled out. */
  struck: Set<number>;
  leader: number | null;
}

/** Past so many nodes tasks are not drawn one by one. */
const HEAT_FROM = 300;
/** The width of a cell by its height, where there is a choice. */
const ASPECT = 1.5;
export const GAP = 4;
const PADDING = 3;
const NAME_HEIGHT = 15;
/** A cell has to be larger than this to show its name. */
const NAMELESS_MAX = { width: 58, height: 30 };
/** The least and the greatest distance of marks. */
const PITCH_MIN = 4;
const PITCH_MAX = 34;
/** Groups scroll rather than make their cells lower than a name with a row of tasks, or a spot of the heat map. */
const GROUPED_HEIGHT_MIN = 32;
const HEAT_HEIGHT_MIN = 10;

export interface LayoutOptions {
  /** The sizes of the groups, each of which begins a row. */
  groups?: number[] | undefined;
  /** The number of marks that a cell should have room for. */
  markCount?: number;
}

/** The heading of a group takes two lines on a narrow canvas. */
const headingHeight = (width: number) => (width < 520 ? 36 : 20);

const marksTop = (hasNames: boolean) => PADDING + (hasNames ? NAME_HEIGHT : 0);

const marksPerRow = (cellWidth: number, pitch: number) =>
  Math.max(1, Math.floor((cellWidth - 2 * GAP) / Math.max(1, pitch)));

function rowCount(groups: number[], columns: number): number {
  const count = groups.reduce((sum, size) => sum + Math.ceil(size / columns), 0);
  return Math.max(1, count);
}

function columnCount(nodeCount: number, groups: number[] | undefined, { width, height }: Size): number {
  if (!groups) return Math.max(1, Math.round(Math.sqrt((nodeCount * width) / height / ASPECT)));

  // Groups leave rows unfinished, so the shape of the cells has to be tried out.
  const aspectAt = (columns: number) => width / columns / (height / rowCount(groups, columns));
  const distortion = (columns: number) => Math.abs(Math.log(aspectAt(columns) / ASPECT));
  return cheapest(rowLengths(Math.max(1, ...groups)), distortion) ?? 1;
}

/** Returns the greatest distance at which a cell holds so many marks. */
function pitchFor(markCount: number, cellWidth: number, marksHeight: number): number {
  for (let pitch = PITCH_MAX; pitch > PITCH_MIN; pitch -= 1) {
    const capacity = marksPerRow(cellWidth, pitch) * Math.floor(marksHeight / pitch);
    if (capacity >= markCount && pitch <= cellWidth / 2) return pitch;
  }
  return PITCH_MIN;
}

export function layout(count: number, width: number, height: number, options: LayoutOptions = {}): Plan {
  const { groups, markCount = 1 } = options;
  const sizes = groups ?? [count];
  const heading = groups ? headingHeight(width) : 0;
  const room = Math.max(1, height / 2, height - sizes.length * heading);
  const columns = columnCount(count, groups, { width, height: room });
  const rows = rowCount(sizes, columns);

  const isHeat = count > HEAT_FROM;
  const leastHeight = isHeat ? HEAT_HEIGHT_MIN : GROUPED_HEIGHT_MIN;
  const cellWidth = width / columns;
  const cellHeight = Math.max(room / rows, groups ? leastHeight : 0);
  const hasNames = cellWidth > NAMELESS_MAX.width && cellHeight > NAMELESS_MAX.height;
  const pitch = isHeat ? 0 : pitchFor(markCount, cellWidth, cellHeight - GAP - marksTop(hasNames));

  const corners: Point[] = [];
  const tops: number[] = [];
  let top = 0;
  for (const size of sizes) {
    top += heading;
    tops.push(top);
    for (let index = 0; index < size; index += 1) {
      corners.push({ x: (index % columns) * cellWidth, y: top + Math.floor(index / columns) * cellHeight });
    }
    top += Math.ceil(size / columns) * cellHeight;
  }

  return { columns, rows, cellWidth, cellHeight, hasNames, pitch, corners, tops, height: Math.round(top) };
}

/** Returns the top left corner of a mark in the cell at `corner`. */
export function markCorner({ cellWidth, pitch, hasNames }: Plan, corner: Point, index: number): Point {
  const perRow = marksPerRow(cellWidth, pitch);
  return {
    x: corner.x + PADDING + (index % perRow) * pitch,
    y: corner.y + marksTop(hasNames) + Math.floor(index / perRow) * pitch,
  };
}

/** Returns the node at a point, and the task if the point is on its mark. */
export function spotAt(plan: Plan, { nodes, tasks }: Scene, { x, y }: Point): Spot | null {
  const isWithin = (corner: Point, width: number, height: number) =>
    corner.x <= x && x < corner.x + width && corner.y <= y && y < corner.y + height;

  const index = plan.corners.findIndex((corner) => isWithin(corner, plan.cellWidth, plan.cellHeight));
  const node = nodes[index];
  const corner = plan.corners[index];
  if (!node || !corner) return null;

  const nodeTasks = tasks.filter((task) => task.node === node.id);
  const task = nodeTasks.find((_, place) => isWithin(markCorner(plan, corner, place), plan.pitch, plan.pitch));
  return { node, count: nodeTasks.length, task };
}
