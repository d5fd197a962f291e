/** The wires between the cards. Heartbeats, votes and assignments all travel along them. */
import type { Box } from "./places";
import type { Point } from "./picture/requests/stream";

/** A curve is drawn through so many points. */
const POINT_COUNT = 33;
/** An arc between two cards of a row is at most this many pixels high, and leaves room for a label above it. */
const [ARC_HEIGHT, LABEL_ROOM] = [22, 12];

/** Returns the points of the wire from one node to another; none if either has no place. */
export type Wiring = (from: number, to: number) => Point[];

/** Returns the wire between two cards: an arc above them if they stand in one row, or else a curve between the rows. */
export function directWire(from: Box, to: Box): Point[] {
  if (to.top < from.top) return directWire(to, from).reverse();
  const isBeside = from.top === to.top;
  const [left, right] = [from.left + from.width / 2, to.left + to.width / 2];
  const [start, end] = [from.top + (isBeside ? 0 : from.height), to.top];
  const rise = isBeside ? Math.max(4, Math.min(ARC_HEIGHT, end - LABEL_ROOM)) : 0;
  return Array.from({ length: POINT_COUNT }, (_, index) => {
    const t = index / (POINT_COUNT - 1);
    const down = 1.5 * t * (1 - t) + t ** 3;
    return { x: left + (right - left) * t * t * (3 - 2 * t), y: start + (end - start) * down - rise * 4 * t * (1 - t) };
  });
}

/** Returns the SVG path through some points. */
export const pathOf = (points: Point[]) => `M${points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join("L")}`;
