/** Blocks know their size before their place, so many arrangements can be compared and only one is put into the plan. */
import type { Point, Rect, Size } from "./geometry";
import type { Plan } from "./plan";

export interface Block extends Size {
  place(at: Point, plan: Plan): void;
}

export const NOTHING: Block = { width: 0, height: 0, place: () => undefined };

export const largest = <T>(items: T[], measure: (item: T) => number) => Math.max(0, ...items.map(measure));

/** Returns the first item with the least cost. */
export const cheapest = <T>(items: T[], cost: (item: T) => number): T | undefined =>
  items.reduce((best, item) => (best === undefined || cost(item) < cost(best) ? item : best), items[0]);

export const chunks = <T>(items: T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, index) => items.slice(index * size, (index + 1) * size));

/** Returns the lengths of rows that divide some items evenly, from a single row to a single column. */
export const rowLengths = (count: number) => [
  ...new Set(Array.from({ length: count }, (_, index) => Math.ceil(count / (index + 1)))),
];

type Alignment = "start" | "centre";
const offset = (spare: number, alignment: Alignment) => (alignment === "centre" ? spare / 2 : 0);

export function row(blocks: Block[], gap: number, alignment: Alignment = "start"): Block {
  const parts = blocks.filter((block) => block !== NOTHING);
  if (parts.length === 0) return NOTHING;

  const height = largest(parts, (part) => part.height);
  return {
    width: parts.reduce((sum, part) => sum + part.width + gap, -gap),
    height,
    place({ x, y }, plan) {
      for (const part of parts) {
        part.place({ x, y: y + offset(height - part.height, alignment) }, plan);
        x += part.width + gap;
      }
    },
  };
}

export function column(blocks: Block[], gap: number, alignment: Alignment = "centre"): Block {
  const parts = blocks.filter((block) => block !== NOTHING);
  if (parts.length === 0) return NOTHING;

  const width = largest(parts, (part) => part.width);
  return {
    width,
    height: parts.reduce((sum, part) => sum + part.height + gap, -gap),
    place({ x, y }, plan) {
      for (const part of parts) {
        part.place({ x: x + offset(width - part.width, alignment), y }, plan);
        y += part.height + gap;
      }
    },
  };
}

/** Fills lines of at most some width, as words do. */
export function flow(blocks: Block[], width: number, gap: Size): Block {
  const lines: Block[][] = [];
  for (const block of blocks) {
    const line = lines.at(-1);
    if (line && row([...line, block], gap.width).width <= width) line.push(block);
    else lines.push([block]);
  }

  const rows = lines.map((line) => row(line, gap.width));
  return column(rows, gap.height, "start");
}

export function padded(block: Block, { top = 0, sides = 0, foot = 0 }): Block {
  return {
    width: block.width + 2 * sides,
    height: top + block.height + foot,
    place: ({ x, y }, plan) => block.place({ x: x + sides, y: y + top }, plan),
  };
}

export const space = (size: Size): Block => ({ ...NOTHING, ...size });

/** Calls `record` with the rectangle of a block, after its content has been placed. */
export function recorded(block: Block, record: (rect: Rect, plan: Plan) => void): Block {
  const { width, height } = block;
  return {
    width,
    height,
    place(at, plan) {
      block.place(at, plan);
      record({ ...at, width, height }, plan);
    },
  };
}
