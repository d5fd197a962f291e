/** The paths of requests on the map: from a client through the gaps between the cards to a task. */
import type { Box, Places } from "../../places";
import type { Point } from "../requests/stream";

/** The distance from the edges of cards. */
const MARGIN = 9;
/** Requests enter a card this far below its top. */
const ENTRY_EM = 1.5;

/** From the gap above a card to a point on its left side. */
const into = (card: Box, y: number): Point[] => [
  { x: card.left - MARGIN, y: card.top - MARGIN },
  { x: card.left - MARGIN, y },
  { x: card.left, y },
];

/** From a client to the node that it connects to. Empty if one of them is not on the map. */
export function toNode({ cards, clients, fontSize }: Places, index: number, node: number): Point[] {
  const [client, card] = [clients[index], cards.get(node)];
  if (!client || !card) return [];
  const boxes = [...cards.values()];
  const y = card.top + ENTRY_EM * fontSize;
  if (client.top < y && y < client.top + client.height && card.left > client.left) {
    const start = { x: client.left + client.width, y };
    const firstLeft = boxes[0]?.left ?? 0;
    const corner = firstLeft - 2 * MARGIN;
    return card.left <= firstLeft
      ? [start, { x: card.left, y }]
      : [start, { x: corner, y }, { x: corner, y: card.top - MARGIN }, ...into(card, y)];
  }
  // Straight down if no other client or card is below; otherwise along the left edge.
  const inside = client.left + 24;
  const isFree = index === clients.length - 1 && boxes.every((one) => inside + 2 * MARGIN < one.left);
  const x = isFree ? inside : client.left - MARGIN;
  const middle = client.top + client.height / 2;
  const start = isFree
    ? [{ x, y: client.top + client.height }]
    : [
        { x: client.left, y: middle },
        { x, y: middle },
      ];
  return [...start, { x, y: card.top - MARGIN }, ...into(card, y)];
}

/** From the node `entry` to the icon of a task on the node `host`. */
export function toTask({ cards, fontSize }: Places, entry: number, host: number, icon: Box): Point[] {
  const [first, card] = [cards.get(entry), cards.get(host)];
  if (!first || !card) return [];
  const end = { x: icon.left + icon.width / 2, y: icon.top + icon.height / 2 };
  if (first === card) return [{ x: card.left, y: end.y }, end];
  const x = first.left - MARGIN;
  const isBelow = card.top > first.top + first.height;
  const gap = isBelow ? card.top - MARGIN : first.top - MARGIN;
  return [
    { x, y: first.top + ENTRY_EM * fontSize },
    { x, y: gap },
    ...(isBelow ? [] : [{ x: card.left - MARGIN, y: gap }]),
    ...into(card, end.y),
    end,
  ];
}

/** A path along the upper edge of a client, for timeouts: only the client knows of them. */
export function besideClient({ clients }: Places, index: number): Point[] {
  const client = clients[index];
  return client ? [0.2, 0.8].map((part) => ({ x: client.left + client.width * part, y: client.top })) : [];
}
