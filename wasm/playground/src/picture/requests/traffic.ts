/** Turns the requests of a client in one second into what is drawn: bands, hops, streams of dots, and crosses. */
import type { Requests } from "../../core";
import type { Drawing } from "../drawing.svelte";
import { curve, lengthOf, pathOf, topOf, type Point, type Rect } from "../layout/geometry";
import type { Seat } from "../layout/plan";
import { entryPath, floorOf, hopPath } from "../layout/routes";
import { way, type Stream } from "./stream";

/** The height that failing requests reach above their client, if the gap allows it. */
const REBOUND_HEIGHT = 62;
/** The gap keeps this much for the verdicts of the cards above it. */
const VERDICT_ROOM = 14;

/** A shorter road gets fewer dots than it has requests, or they would run into one line. */
const FULL_ROAD_LENGTH = 280;

/** Sums up how a client fares. */
export function fortuneOf({ counts, ways }: Requests) {
  const failed = counts.refused + counts.reset + counts.timed_out + counts.unresolved + (counts.errors ?? 0);
  const waiting = ways.reduce((sum, { fate, count }) => sum + (fate === "open" ? count : 0), 0);
  return { failed, waiting, isOutage: counts.ok === 0 && counts.sent + failed > 0 };
}

/** Returns the point at which failing requests turn, and the arcs on which they fall back to either side. */
export function reboundOf(client: Rect, floor: number) {
  const start = topOf(client);
  const turn = { x: start.x, y: Math.max(floor + VERDICT_ROOM, start.y - REBOUND_HEIGHT) };

  const arcs = [-1, 1].map((side) => {
    const at = (part: number, y: number) => ({ x: start.x + side * part * client.width, y });
    return curve(at(0.08, turn.y + 12), at(0.2, turn.y + 12), at(0.36, turn.y + 18), at(0.48, start.y - 8));
  });
  return { start, turn, arcs };
}

/** The way of a request from its client to the node at which it enters, and on to the node of its task. */
interface Road {
  entry: string;
  hop: string;
  at: Stream["at"];
  density: number;
}

/** The first part of a road, as points and as an SVG path. */
interface Entry {
  points: Point[];
  path: string;
}

/** The paths of one plan. A busy cluster asks for the same ones in every second, so each is made once. */
export class Roads {
  readonly #roads = new Map<string, Road>();
  /** All roads through one node share their entry. */
  readonly #entries = new Map<string, Entry>();

  constructor(
    readonly plan: Drawing["plan"],
    readonly seats: Drawing["seats"],
  ) {}

  between(client: Rect, door: number, host: number): Road | undefined {
    const key = `${client.x} ${door} ${host}`;
    const entrance = this.seats.get(door);
    const goal = this.seats.get(host);

    if (entrance && goal && !this.#roads.has(key)) {
      const entry = this.#entry(client, door, entrance);
      const hop = hopPath(this.plan, entrance, goal);
      const points = [...entry.points, ...hop];
      const density = Math.min(1, lengthOf(points) / FULL_ROAD_LENGTH);
      this.#roads.set(key, { entry: entry.path, hop: pathOf(hop), at: way(points), density });
    }
    return this.#roads.get(key);
  }

  #entry(client: Rect, door: number, entrance: Seat): Entry {
    const key = `${client.x} ${door}`;
    const known = this.#entries.get(key);
    if (known) return known;

    const points = entryPath(this.plan, client, entrance);
    const entry = { points, path: pathOf(points) };
    this.#entries.set(key, entry);
    return entry;
  }
}

export interface Traffic {
  streams: Stream[];
  /** The SVG paths from the client to the nodes at which requests enter, and from there through the routing mesh. */
  entries: string;
  hops: string;
  crosses: Point[];
  /** Where all requests end while none is answered. */
  barrier: { start: Point; turn: Point } | null;
}

export function trafficOf({ player }: Drawing, roads: Roads, requests: Requests, client: Rect): Traffic {
  const { failed, isOutage } = fortuneOf(requests);
  const { start, turn, arcs } = reboundOf(client, floorOf(roads.plan));
  const streams: Stream[] = [];
  const entries = new Set<string>();
  const hops = new Set<string>();

  for (const { door, task: id, fate, count } of isOutage ? [] : requests.ways) {
    const task = player.task(id);
    const road = roads.between(client, door, task?.node ?? door);
    if (!road) continue;

    entries.add(road.entry);
    hops.add(road.hop);
    const key = `${client.x} ${door} ${id} ${fate}`;
    streams.push({ key, task: id, end: fate, rate: count * road.density, at: road.at, ...player.liveryOf(task) });
  }
  if (isOutage)
    streams.push({ key: `${client.x} outage`, end: "refused", rate: 2, colour: "", at: way([start, turn]) });

  const failedShare = isOutage ? 1 : failed / Math.max(1, failed + requests.counts.ok);
  const parts = [1, 0.67, 0.33, 0].slice(0, Math.ceil(4 * failedShare));

  return {
    streams,
    entries: [...entries].join(""),
    hops: [...hops].join(""),
    crosses: arcs.flatMap((arc) => parts.map(way(arc))),
    barrier: isOutage ? { start, turn } : null,
  };
}
