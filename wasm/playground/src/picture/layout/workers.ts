/** The ways to arrange the workers, with a box for each zone. */
import { chunks, column, largest, NOTHING, padded, recorded, row, rowLengths, type Block } from "./blocks";
import { cardRow, cardStyles, spacing, type CardStyle } from "./cards";
import {
  MENU_WIDTH,
  ZONE_HEADING_HEIGHT,
  type Detail,
  type GroupOutline,
  type NodeOutline,
  type Outline,
} from "./plan";

export interface Arrangement {
  block: Block;
  /** How well it reads, up to 1. The layout weighs this against the size of the letters. */
  merit: number;
}

interface WorkerArrangement extends Arrangement {
  /** Whether the workers stand in several rows. */
  isFolded: boolean;
}

/** Nodes in several rows lose their own hearts and arrows, which is worth much smaller letters. */
const SHARED_WIRE_MERIT = 0.65;
/** Names read best in one column. */
const FURTHER_COLUMN_MERIT = 0.93;

/** Draws a box around a block. The nodes in `docked` get their wire at that box. */
function boxed(block: Block, name: string | null, docked: NodeOutline[]): Block {
  return recorded(block, (box, plan) => {
    // An outer box is placed after its content, and has to be painted before it.
    plan.zones.unshift({ name, box });
    for (const { key } of docked) {
      const seat = plan.seats.get(key);
      if (seat) seat.dock = box;
    }
  });
}

function groupBlock({ zone, titleWidth, nodes }: GroupOutline, style: CardStyle, rowLength: number): Block {
  const { beside, below } = spacing(style.detail);
  const rows = chunks(nodes, rowLength).map((members) => cardRow(members, style));
  const cards = column(rows, below, "start");
  if (zone === null && rows.length === 1) return cards;

  const headingWidth = zone === null ? 0 : titleWidth + MENU_WIDTH + 16;
  const padding = {
    top: zone === null ? beside : ZONE_HEADING_HEIGHT,
    sides: Math.max(beside, (headingWidth - cards.width) / 2),
    foot: beside,
  };
  return boxed(padded(cards, padding), zone, rows.length > 1 ? nodes : []);
}

/** Gives all cards in a row of zones the same height. A taller one would also give away where tasks will go. */
function levelled(groups: GroupOutline[]): GroupOutline[] {
  const nodes = groups.flatMap((group) => group.nodes);
  const taskCount = largest(nodes, (node) => node.taskCount);
  const noteCount = largest(nodes, (node) => node.noteCount);
  return groups.map((group) => ({ ...group, nodes: group.nodes.map((node) => ({ ...node, taskCount, noteCount })) }));
}

export function workerArrangements(outline: Outline, detail: Detail): WorkerArrangement[] {
  const { groups } = outline;
  const nodes = groups.flatMap((group) => group.nodes);
  if (nodes.length === 0) return [{ block: NOTHING, merit: 1, isFolded: false }];

  const { beside } = spacing(detail);
  const largestGroup = largest(groups, (group) => group.nodes.length);
  const arrangements: WorkerArrangement[] = [];

  for (const style of cardStyles(outline, nodes, detail, false)) {
    const styleMerit = detail.tasks === "marked" ? 1 : FURTHER_COLUMN_MERIT ** (style.columns - 1);

    for (const cardsInRow of rowLengths(largestGroup)) {
      const blocksOf = (members: GroupOutline[]) =>
        (cardsInRow === largestGroup ? levelled(members) : members).map((group) =>
          groupBlock(group, style, cardsInRow),
        );

      for (const groupsInRow of rowLengths(groups.length)) {
        const rows = chunks(groups, groupsInRow).map((members) => row(blocksOf(members), 1.5 * beside));
        let block = column(rows, 1.5 * beside);
        let merit = cardsInRow < largestGroup ? styleMerit * SHARED_WIRE_MERIT : styleMerit;

        if (rows.length > 1) {
          block = boxed(padded(block, { top: beside, sides: beside, foot: beside }), null, nodes);
          merit = styleMerit * SHARED_WIRE_MERIT ** 2;
        }
        const isFolded = cardsInRow < largestGroup || rows.length > 1;
        arrangements.push({ block: recorded(block, (rect, plan) => (plan.workers = rect)), merit, isFolded });
      }
    }
  }
  return arrangements;
}
