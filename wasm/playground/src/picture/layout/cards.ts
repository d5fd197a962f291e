/** The size of a card, and the places of its name, its tasks, its notes and its stamp. */
import { largest, recorded, row, space, type Block } from "./blocks";
import { bottom, type Rect, type Size } from "./geometry";
import {
  MENU_WIDTH,
  NOTE_HEIGHT,
  STAMP_LINE_HEIGHT,
  type Detail,
  type Facing,
  type NodeOutline,
  type Outline,
} from "./plan";

/** What the cards of all workers, or of all managers, have in common. */
export interface CardStyle {
  detail: Detail;
  width: number;
  columns: number;
  cell: Size;
  isManager: boolean;
}

/** The mark before the name of a task, with the gaps on both sides of the name. */
const MARK_WIDTH = 32;
const SMALL_MARK_WIDTH = 22;
/** Small cards write all names at 13 px. The outline has measured those of nodes at 15 px, and of tasks at 14 px. */
const SMALL_NAME_SHARE = 13 / 15;
const SMALL_TASK_NAME_SHARE = 13 / 14;

/** The button of the menu has a padding of its own, and so reaches into that of the card. */
const MENU_OVERHANG = 6;

/** On a narrow card, a stamp keeps only this distance from the sides. */
const STAMP_INSET = 3;
/** This is enough for the votes of one of several managers on one line. */
const VOTER_WIDTH_MIN = 132;
/** This is enough for the reason of a verdict. */
const WORDED_WIDTH_MIN = 172;

const NAMED_COLUMNS = [1, 2, 3, 4];
const MARKED_COLUMNS = [2, 3, 4, 6, 8, 12, 16, 24, 40];

/** Returns the paddings of a card, the gaps around it, and the least width of its content. */
export function spacing({ tasks, isSmall, hasNodeNames, pitch }: Detail) {
  if (tasks === "worded") return { top: 8, header: 24, sides: 10, foot: 6, beside: 10, below: 14, least: 104 };
  if (!isSmall) return { top: 8, header: 24, sides: 8, foot: 6, beside: 6, below: 14, least: 84 };
  if (hasNodeNames) return { top: 4, header: 19, sides: 6, foot: 4, beside: 4, below: 6, least: 72 };

  const padding = pitch >= 10 ? 4 : 2;
  return { top: padding, header: 0, sides: padding, foot: padding, beside: 2 * padding, below: 2 * padding, least: 12 };
}

function taskWidth({ taskNameWidth, wordWidth }: Outline, detail: Detail): number {
  if (detail.tasks === "marked") return detail.pitch;
  if (detail.isSmall) return SMALL_MARK_WIDTH + Math.ceil(taskNameWidth * SMALL_TASK_NAME_SHARE);
  return MARK_WIDTH + taskNameWidth + (detail.tasks === "worded" ? wordWidth : 0);
}

function textWidth(node: NodeOutline, detail: Detail): number {
  if (!detail.hasNodeNames) return 0;
  const header = detail.isSmall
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
  const managerWidthMin = nodes.length > 1 ? VOTER_WIDTH_MIN : least;
  const wordedWidthMin = isManager ? managerWidthMin : WORDED_WIDTH_MIN;
  const leastWidth = Math.max(
    detail.tasks === "worded" ? wordedWidthMin : least,
    ...nodes.map((node) => textWidth(node, detail)),
  );

  const columnCounts = (isMarked ? MARKED_COLUMNS : NAMED_COLUMNS).map((count) => Math.min(count, taskCount));
  const innerWidths = new Set(columnCounts.map((count) => Math.max(leastWidth, count * cellWidth)));

  return [...innerWidths].map((inner) => {
    const columns = Math.max(1, Math.floor(inner / cellWidth));
    const cell = { width: isMarked ? cellWidth : inner / columns, height: detail.pitch };
    return { detail, width: inner + 2 * sides, columns, cell, isManager };
  });
}

/** Returns the place of the stamp at the foot of a card. */
export function stampPlace(card: Rect, detail: Detail): Rect {
  const { foot } = spacing(detail);
  const inset = detail.tasks === "worded" ? foot : STAMP_INSET;
  const height = detail.stampLines * STAMP_LINE_HEIGHT;
  return { x: card.x + inset, y: bottom(card) - foot - height, width: card.width - 2 * inset, height };
}

/** Returns cards side by side, all as high as the fullest. */
export function cardRow(nodes: NodeOutline[], style: CardStyle, facing: Facing | null = null): Block {
  const { detail, columns, cell, isManager } = style;
  const { top, header, sides, foot, beside } = spacing(detail);

  // An idle worker shows an empty row, and a card without a name would otherwise have no height.
  const leastRows = isManager && detail.hasNodeNames ? 0 : 1;
  const tasksHeight = cell.height * Math.max(leastRows, ...nodes.map((node) => Math.ceil(node.taskCount / columns)));
  const notesHeight = detail.hasNotes ? NOTE_HEIGHT * largest(nodes, (node) => node.noteCount) : 0;
  const stampHeight = detail.stampLines * STAMP_LINE_HEIGHT;
  const size = { width: style.width, height: top + header + tasksHeight + notesHeight + stampHeight + foot };

  const overhang = detail.isSmall ? 0 : MENU_OVERHANG;

  const cards = nodes.map(({ key }) =>
    recorded(space(size), (card, plan) => {
      const inner = { x: card.x + sides, width: card.width - 2 * sides };
      const tasksY = card.y + top + header;
      plan.seats.set(key, {
        card,
        detail,
        header: { x: inner.x, y: card.y + top, width: inner.width + overhang, height: header },
        tasks: { ...inner, y: tasksY, height: tasksHeight, columns, cell },
        notes: { ...inner, y: tasksY + tasksHeight, height: notesHeight },
        stamp: stampPlace(card, detail),
        isManager,
        dock: card,
        facing,
      });
    }),
  );
  return row(cards, isManager && !detail.isSmall ? 2 * beside : beside);
}
