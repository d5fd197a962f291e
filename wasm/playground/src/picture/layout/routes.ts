/** The paths through the gaps of a plan. Hearts and orders use the upper gap, and requests the lower one. */
import { bottom, centre, clamp, footOf, right, rounded, swing, topOf, type Point, type Rect } from "./geometry";
import { voteRoom } from "./managers";
import type { Plan, Seat } from "./plan";

/** Wires keep this distance from the corners of the managers' box. */
const CORNER = 24;
/** Requests to a manager pass the workers at this distance. */
const LANE = 7;
/** A request between two workers needs this much room on each side. */
const AISLE_ROOM = 4;
/** A request that hops between a manager and a worker travels this far beside their wire. */
const BESIDE_WIRE = 26;
const HOP_DEPTH = 24;
/** A hop leaves and arrives this far beside the band of a card, if the card is wide enough. */
const BESIDE_BAND = 14;
/** A request passes a card at this distance. */
const GUTTER = 3;

/** Returns the wire from the managers down to a worker. It ends at the edge of a box, and so spares its heading. */
export function wireDown({ managers, workers }: Plan, dock: Rect, shift = 0): Point[] {
  if (!managers || !workers) return [];

  const end = { x: topOf(dock).x + clamp(shift, -dock.width / 3, dock.width / 3), y: workers.y };
  const start = { x: clamp(end.x, managers.x + CORNER, right(managers) - CORNER), y: bottom(managers) };
  return swing(start, end);
}

/** Returns the middle of the side that a manager turns to the others. */
function portOf({ card, facing }: Seat): Point {
  if (facing === "up") return topOf(card);
  if (facing === "down") return footOf(card);
  return { x: facing === "left" ? card.x : right(card), y: centre(card).y };
}

/** Returns the wire between two managers: an arch along their row, or a line through the middle of their ring. */
function wireAcross(from: Seat, to: Seat): Point[] {
  const room = voteRoom(from.detail);
  if (!from.facing || room === 0) return [];

  const start = portOf(from);
  const end = portOf(to);
  if (from.facing !== to.facing) return [start, end];

  // Longer arches rise higher, so that they do not run into the shorter ones.
  const rise = room * clamp(0.7 + (0.2 * Math.abs(end.x - start.x)) / from.card.width, 0.9, 1.3);
  return swing(start, end, from.facing === "down" ? start.y + rise : start.y - rise);
}

/** Returns the wire from a manager to another node; empty if the plan has no room for one. */
export function wire(plan: Plan, from: Seat, to: Seat): Point[] {
  if (from === to || !from.isManager) return [];
  return to.isManager ? wireAcross(from, to) : wireDown(plan, to.dock);
}

/** Returns the lower edge of the nodes, where the gap of the requests begins. */
export function floorOf({ workers, managers }: Plan): number {
  const lowest = workers ?? managers;
  return lowest ? bottom(lowest) : 0;
}

/** Returns the middle of the gap between two workers on which the way up to a manager is free and shortest. */
function aisleTo({ seats, racks, tray }: Plan, door: Seat, from: number): number | undefined {
  const cards = [...seats.values()].map(({ card }) => card);
  const parts = [...cards, ...racks.flatMap(({ caption, slots }) => [caption, slots]), ...(tray ? [tray] : [])];
  const obstacles = parts.filter((part) => bottom(part) > bottom(door.card));
  const isFree = (x: number) => obstacles.every((part) => x <= part.x - AISLE_ROOM || x >= right(part) + AISLE_ROOM);

  const workers = [...seats.values()].flatMap(({ card, isManager }) => (isManager ? [] : card));
  const aisles = workers.flatMap((card) => {
    const next = workers.find(({ x, y }) => y === card.y && x > card.x);
    return next ? (right(card) + next.x) / 2 : [];
  });

  const detour = (x: number) => Math.abs(x - from) + Math.abs(x - centre(door.dock).x);
  return aisles.filter(isFree).sort((a, b) => detour(a) - detour(b))[0];
}

/** Returns the way from the upper end of an aisle into a manager's card. */
function riseTo({ seats }: Plan, { card, dock }: Seat, from: Point): Point[] {
  if (card !== dock) {
    const level = bottom(card) + LANE;
    return rounded([from, { x: from.x, y: level }, { x: centre(card).x, y: level }, footOf(card)], 28);
  }

  // The wire of a box ends in its middle, where an aisle may be, too. The request then keeps clear of the heart.
  const meetsWire = [...seats.values()].some(
    (seat) => !seat.isManager && Math.abs(centre(seat.dock).x - from.x) < CORNER,
  );
  const x = clamp(from.x + (meetsWire ? BESIDE_WIRE : 0), card.x + CORNER, right(card) - CORNER);
  return swing(from, { x, y: bottom(card) }, from.y - LANE);
}

/** Returns the way from the lower edge of the nodes up to a card. It passes at the left of the cards below that one. */
function ascentTo(plan: Plan, { card }: Seat, shift = 0): [Point, ...Point[]] {
  const floor = floorOf(plan);
  const end = { x: footOf(card).x + clamp(shift, -card.width / 4, card.width / 4), y: bottom(card) };
  const isBelow = ({ card: other }: Seat) => other.y >= end.y && other.x < end.x && end.x < right(other);
  if (![...plan.seats.values()].some(isBelow)) return [{ x: end.x, y: floor }, end];

  const start = { x: card.x - GUTTER, y: floor };
  const level = end.y + GUTTER;
  return [start, { x: start.x, y: level }, { x: end.x, y: level }, end];
}

/** Returns the path of a request from a client to the node at which it enters. */
export function entryPath(plan: Plan, client: Rect, door: Seat): Point[] {
  const floor = floorOf(plan);
  const source = centre(client);

  if (!door.isManager || !plan.workers) {
    const ascent = ascentTo(plan, door);
    const start = { x: source.x + clamp((ascent[0].x - source.x) / 6, -30, 30), y: client.y };
    return [...swing(start, ascent[0]), ...ascent];
  }

  // The managers stand behind the workers, so a request goes between two of those, or else around them.
  const aisle = aisleTo(plan, door, source.x);
  if (aisle !== undefined) {
    const start = { x: source.x + clamp(aisle - source.x, -30, 30), y: client.y };
    return [...swing(start, { x: aisle, y: floor }), ...riseTo(plan, door, { x: aisle, y: plan.workers.y })];
  }

  const lane = Math.max(LANE - 1, Math.min(plan.workers.x, door.dock.x) - 2 * LANE);
  const level = client.y - 2 * LANE;
  const start = [topOf(client), { x: source.x, y: level }];

  const isAlone = door.card === door.dock;
  const height = isAlone ? centre(door.card).y : bottom(door.card) + LANE;
  const end = isAlone ? [{ x: door.card.x, y: height }] : [{ x: centre(door.card).x, y: height }, footOf(door.card)];
  return rounded([...start, { x: lane, y: level }, { x: lane, y: height }, ...end], 28);
}

/** Returns the hop from the managers to a worker. In a box of several rows, it goes on at the left of the cards. */
function hopDown(plan: Plan, { card, dock }: Seat): Point[] {
  const beside = wireDown(plan, dock, -BESIDE_WIRE);
  if (card === dock) return beside;

  const x = card.x - GUTTER;
  const level = bottom(card) + GUTTER;
  return [...beside, { x, y: dock.y }, { x, y: level }, { x: footOf(card).x, y: level }, footOf(card)];
}

/** Returns the hop through the routing mesh, from the node at which a request has entered to that of its task. */
export function hopPath(plan: Plan, door: Seat, host: Seat): Point[] {
  if (door === host) return [];
  if (door.isManager && host.isManager) return wireAcross(door, host);
  if (door.isManager) return hopDown(plan, host);
  if (host.isManager) return hopDown(plan, door).reverse();

  const shift = host.card.x < door.card.x ? -BESIDE_BAND : BESIDE_BAND;
  const descent = ascentTo(plan, door, shift);
  const ascent = ascentTo(plan, host, -shift);
  const arch = swing(descent[0], ascent[0], floorOf(plan) + HOP_DEPTH);
  return [...descent.toReversed(), ...arch, ...ascent];
}

/** Returns the line from the registry up to the nodes, and the bracket under those. */
export function registryPaths(plan: Plan, registry: Rect): { line: Point[]; bracket: Point[] } {
  const nodes = plan.workers ?? plan.managers ?? registry;
  const level = floorOf(plan) + LANE;
  const end = { x: clamp(centre(registry).x, right(nodes) - 2 * CORNER, right(nodes) - CORNER), y: level };

  const left = { x: nodes.x + GUTTER, y: level };
  const farRight = { x: right(nodes) - GUTTER, y: level };
  const bracket = [{ ...left, y: bottom(nodes) }, left, farRight, { ...farRight, y: bottom(nodes) }];
  return { line: swing(topOf(registry), end), bracket };
}
