/** The size of a card, and the places of its name, its tasks and its notes. */
import { largest, recorded, row, space, type Block } from "./blocks";
import type { Size } from "./geometry";
import { MENU_WIDTH, NOTE_HEIGHT, type Detail, type Facing, type NodeOutline, type Outline } from "./plan";

/** What the cards of all workers, or of all managers, have in common. */
export interface CardStyle {
  detail: Detail;
  width: number;
  columns: number;
  cell: Size;
  isManager: boolean;
  statusHeight: number;
}

/** The mark before the name of a task, with the gaps on both sides of the name. */
const MARK_WIDTH = 32;
/** Small cards write their names at 13 px, and the outline has measured them at 15 px. */
const SMALL_NAME_SHARE = 13 / 15;

/** The button of the menu has a padding of its own, and so reaches into that of the card. */
const MENU_OVERHANG = 6;

const STATUS_HEIGHT = 15;
/** This is enough for a short name with a badge beside it. */
const WORDED_WIDTH_MIN = 172;

const NAMED_COLUMNS = [1, 2, 3, 4];
const MARKED_COLUMNS = [2, 3, 4, 6, 8, 12, 16, 24, 40];

/** Returns the paddings of a card, and the gaps around it. `foot` and `below` keep the room for a verdict. */
export function spacing({ tasks, hasNodeNames, pitch }: Detail) {
  if (tasks === "worded") return { top: 8, header: 24, sides: 10, foot: 12, beside: 10, below: 30, least: 104 };
  if (tasks === "named") return { top: 8, header: 24, sides: 8, foot: 12, beside: 6, below: 30, least: 84 };
  if (hasNodeNames) return { top: 5, header: 19, sides: 8, foot: 6, beside: 8, below: 12, least: 60 };

  const padding = pitch >= 10 ? 4 : 2;
  return { top: padding, header: 0, sides: padding, foot: padding, beside: 2 * padding, below: 2 * padding, least: 12 };
}

function taskWidth({ taskNameWidth, wordWidth }: Outline, detail: Detail): number {
  if (detail.tasks === "marked") return detail.pitch;
  return MARK_WIDTH + taskNameWidth + (detail.tasks === "worded" ? wordWidth : 0);
}

function textWidth(node: NodeOutline, detail: Detail): number {
  if (!detail.hasNodeNames) return 0;
  const header =
    detail.tasks === "marked"
      ? Math.ceil(node.nameWidth * SMALL_NAME_SHARE)
      : node.nameWidth + MENU_WIDTH - MENU_OVERHANG;
  return Math.max(header, detail.hasNotes ? node.noteWidth : 0);
}

/** Returns the styles that are worth trying for some nodes, the narrowest first. */
export function cardStyles(outline: Outline, nodes: NodeOutline[], detail: Detail, isManager: boolean): CardStyle[] {
  const { sides, least } = spacing(detail);
  const isMarked = detail.tasks === "marked";
  const cellWidth = taskWidth(outline, detail);
  const taskCount = largest(nodes, (node) => node.taskCount);
  const statusHeight = isManager && nodes.length > 1 && detail.hasNodeNames ? STATUS_HEIGHT : 0;
  const hasRoomForBadge = detail.tasks === "worded" && !isManager;
  const leastWidth = Math.max(
    hasRoomForBadge ? WORDED_WIDTH_MIN : least,
    ...nodes.map((node) => textWidth(node, detail)),
  );

  const columnCounts = (isMarked ? MARKED_COLUMNS : NAMED_COLUMNS).map((count) => Math.min(count, taskCount));
  const innerWidths = new Set(columnCounts.map((count) => Math.max(leastWidth, count * cellWidth)));

  return [...innerWidths].map((inner) => {
    const columns = Math.max(1, Math.floor(inner / cellWidth));
    const cell = { width: isMarked ? cellWidth : inner / columns, height: detail.pitch };
    return { detail, width: inner + 2 * sides, columns, cell, isManager, statusHeight };
  });
}

/** Returns cards side by side, all as high as the fullest. */
export function cardRow(nodes: NodeOutline[], style: CardStyle, facing: Facing | null = null): Block {
  const { detail, columns, cell, isManager, statusHeight } = style;
  const { top, header, sides, foot, beside } = spacing(detail);

  // An idle worker shows an empty row, and a card without a name would otherwise have no height.
  const leastRows = isManager && detail.hasNodeNames ? 0 : 1;
  const tasksHeight = cell.height * Math.max(leastRows, ...nodes.map((node) => Math.ceil(node.taskCount / columns)));
  const notesHeight = detail.hasNotes ? NOTE_HEIGHT * largest(nodes, (node) => node.noteCount) : 0;
  const size = { width: style.width, height: top + header + statusHeight + tasksHeight + notesHeight + foot };

  const overhang = detail.tasks === "marked" ? 0 : MENU_OVERHANG;

  const cards = nodes.map(({ key }) =>
    recorded(space(size), (card, plan) => {
      const inner = { x: card.x + sides, width: card.width - 2 * sides };
      const tasksY = card.y + top + header + statusHeight;
      plan.seats.set(key, {
        card,
        detail,
        header: { x: inner.x, y: card.y + top, width: inner.width + overhang, height: header },
        status: { ...inner, y: tasksY - statusHeight, height: statusHeight },
        tasks: { ...inner, y: tasksY, height: tasksHeight, columns, cell },
        notes: { ...inner, y: tasksY + tasksHeight, height: notesHeight },
        isManager,
        dock: card,
        facing,
      });
    }),
  );
  return row(cards, isManager && detail.tasks !== "marked" ? 2 * beside : beside);
}
