/** Wires that would pass behind another card go around it, through the gaps between the cards. */
import type { Box, Places } from "../places";
import type { Point } from "../picture/requests/stream";
import { directWire } from "../wires";

/** The distance from the edges of cards. Requests keep a larger one. */
const MARGIN = 5;

const right = (box: Box) => box.left + box.width;
const bottom = (box: Box) => box.top + box.height;
const covers = (box: Box, { x, y }: Point) => box.left < x && x < right(box) && box.top < y && y < bottom(box);

/** Returns the points of a wire between two cards that avoids all others. */
export function detour(first: Box, last: Box, { cards }: Places): Point[] {
  const all = [...cards.values()];
  const others = all.filter((card) => card !== first && card !== last);
  const isBeside = first.top === last.top;
  const direct = directWire(first, last);
  if (!direct.some((point) => others.some((card) => covers(card, point)))) return direct;

  const top = (card: Box) => ({ x: card.left + card.width / 2, y: card.top });
  const above = (card: Box) => ({ x: top(card).x, y: card.top - MARGIN });
  if (isBeside) return [top(first), above(first), above(last), top(last)];
  const [upper, lower] = first.top < last.top ? [first, last] : [last, first];
  const start = { x: top(upper).x, y: bottom(upper) };
  const y = Math.max(...all.filter((card) => card.top === upper.top).map(bottom)) + MARGIN;
  const between = all.filter((card) => upper.top < card.top && card.top < lower.top);
  const length = (x: number) => Math.abs(x - start.x) + Math.abs(x - top(lower).x);
  const [x = start.x] = [start.x, ...between.flatMap((card) => [card.left - MARGIN, right(card) + MARGIN])]
    .filter((x) => between.every((card) => x < card.left || right(card) < x))
    .sort((a, b) => length(a) - length(b));
  const corners = [start, { x: start.x, y }, { x, y }, { x, y: above(lower).y }, above(lower), top(lower)];
  return upper === first ? corners : corners.reverse();
}
