/** The arrows of a stop: one for each wire and kind of message, with words where they fit. */
import type { WireMessage } from "../../core";
import type { Player } from "../../simulation/player.svelte";
import { taskName } from "../../simulation/tasks";
import { textWidth } from "../../widgets/labels";
import type { Drawing } from "../drawing.svelte";
import { pathOf, topOf, type Point } from "../layout/geometry";
import { LETTER_SIZE } from "../layout/plan";
import type { Livery } from "../looks";
import { way } from "../requests/stream";
import { texts } from "../texts";

/** Returns the points of the wire from one node to another; none if either has no place. */
export type Wiring = (from: number, to: number) => Point[];

export interface Arrow {
  points: Point[];
  messages: [WireMessage, ...WireMessage[]];
}

const VOTE_COLOURS = { vote_request: "var(--accent)", vote: "var(--good)", refusal: "var(--down)" };
const LABEL_PADDING = 8;
/** The words stand this far from their card, which leaves the head of the arrow in view. */
const LABEL_DISTANCE = 20;

export const liveryOfMessage = (player: Player, { kind, task }: WireMessage): Livery =>
  kind === "assignment" ? player.liveryOf(player.task(task)) : { colour: VOTE_COLOURS[kind], figure: "circle" };

export function arrowsOf(messages: WireMessage[], wire: Wiring): Arrow[] {
  const arrows = new Map<string, Arrow>();

  for (const message of messages) {
    const points = wire(message.from, message.to);
    const key = message.kind + pathOf(points);
    const arrow = arrows.get(key);
    if (arrow) arrow.messages.push(message);
    else if (points.length > 1) arrows.set(key, { points, messages: [message] });
  }
  return [...arrows.values()];
}

/** Returns the SVG transform that puts a head on an arrow. */
export function headOf({ points }: Arrow): string {
  const at = way(points);
  const tip = at(1);
  const before = at(0.96);
  const degrees = (Math.atan2(tip.y - before.y, tip.x - before.x) * 180) / Math.PI;
  return `translate(${tip.x} ${tip.y}) rotate(${degrees})`;
}

/**
 * Returns the words of an arrow and their place. Arrows meet at the leader or the candidate, so the words stand
 * squarely at the card of the other node, and are no wider than it. They then cannot be taken for a neighbour's.
 */
export function labelOf({ player, seats, plan }: Drawing, { points, messages }: Arrow) {
  const [{ kind, from, to }] = messages;
  const isAnswer = kind === "vote" || kind === "refusal";
  const seat = seats.get(isAnswer ? from : to);
  const end = points.at(isAnswer ? 0 : -1);
  if (!seat || !end) return undefined;

  const names = messages
    .flatMap(({ task }) => player.task(task) ?? [])
    .map((task) => taskName(task, player.serviceNames));
  const wordings =
    kind === "assignment"
      ? [texts.assignment(names.join(", ")), texts.assignments(messages.length), `+${messages.length}`]
      : [texts[kind]];
  const room = (seat.isManager ? seat.card : seat.dock).width - LABEL_PADDING;
  const text = wordings.find((words) => textWidth(words, LETTER_SIZE, "bold") <= room);
  if (!text) return undefined;

  if (seat.facing === "left" || seat.facing === "right")
    return { text, x: topOf(seat.card).x, y: seat.card.y - LABEL_DISTANCE / 2 };

  const edge = seat.isManager ? end.y : (plan.workers?.y ?? end.y);
  return { text, x: end.x, y: seat.facing === "down" ? edge + LABEL_DISTANCE : edge - LABEL_DISTANCE };
}
