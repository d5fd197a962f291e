/** Turns the requests of a client in one second into what is drawn: bands, hops, feeds, streams of dots, and crosses. */
import type { Requests, WayView } from "../../core";
import type { Drawing } from "../drawing.svelte";
import { curve, lengthOf, pathOf, topOf, type Point, type Rect } from "../layout/geometry";
import { entryPath, feedPath, floorOf, hopPath } from "../layout/routes";
import { way, type Stream } from "./stream";

/** The height that failing requests reach above their client, if the gap allows it. */
const REBOUND_HEIGHT = 62;
/** The gap keeps this much for the verdicts of the cards above it. */
const VERDICT_ROOM = 14;

/** A shorter road gets fewer dots than it has requests, or they would run into one line. */
const FULL_ROAD_LENGTH = 280;
/** Among more nodes, the lines to tasks that answer would cover the picture. The dots still go all the way. */
const LINED_NODES_MAX = 10;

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

/** The way of a request from its client to the node at which it enters, on to the node of its task, and to that task. */
interface Road {
  entry: string;
  hop: string;
  feed: string;
  at: Stream["at"];
  density: number;
}

type Place = ReturnType<Drawing["placeOf"]>;

/** The paths of one plan. A busy cluster asks for the same ones in every second, so each is made once. */
export class Roads {
  readonly #roads = new Map<string, Road>();
  /** All roads through one node share their entry. */
  readonly #entries = new Map<string, Point[]>();

  constructor(
    readonly plan: Drawing["plan"],
    readonly seats: Drawing["seats"],
  ) {}

  /** Without a goal, the road ends at its door. */
  between(client: Rect, door: number, goal: Place): Road | undefined {
    const key = `${client.x} ${door} ${goal?.node} ${goal?.index}`;
    const entrance = this.seats.get(door);
    if (!entrance || this.#roads.has(key)) return this.#roads.get(key);

    const entry = this.#entries.get(`${client.x} ${door}`) ?? entryPath(this.plan, client, entrance);
    this.#entries.set(`${client.x} ${door}`, entry);

    const hop = goal ? hopPath(this.plan, entrance, goal.seat) : [];
    const arrival = hop.at(-1) ?? entry.at(-1);
    const feed = goal && arrival ? feedPath(goal.seat, goal.index, arrival) : [];
    const points = [...entry, ...hop, ...feed];

    const road = {
      entry: pathOf(entry),
      // Both directions get the same path, so that their dashes coincide.
      hop: pathOf(goal && goal.node < door ? hop.toReversed() : hop),
      feed: pathOf(feed),
      at: way(points),
      density: Math.min(1, lengthOf(points) / FULL_ROAD_LENGTH),
    };
    this.#roads.set(key, road);
    return road;
  }
}

/** The line on a card that leads to a task. */
export interface Feed {
  task: number;
  paths: Set<string>;
  /** The task answers, lets requests queue, or loses them. */
  state: "answers" | "queues" | "fails";
  colour: string;
}

/** Each set holds SVG paths. */
export interface Traffic {
  streams: Stream[];
  /** From the client to the nodes at which requests enter, and to those that have no power. */
  entries: Set<string>;
  deadEntries: Set<string>;
  /** Through the routing mesh to tasks that answer, and to those that do not. */
  hops: Set<string>;
  deadHops: Set<string>;
  feeds: Feed[];
  crosses: Point[];
  /** Where all requests end while no task gets any. */
  barrier: { start: Point; turn: Point } | null;
}

/** Returns the ways of a client. Those without an answer are shared among the dead ends behind their node. */
function waysOf({ player }: Drawing, requests: Requests): WayView[] {
  const deadEnds = player.sight.facts.dead_ends.filter(({ client }) => client === requests.client);

  return requests.ways.flatMap((way) => {
    const ends = way.task === null ? deadEnds.filter(({ entry }) => entry === way.door) : [];
    return ends.length === 0 ? way : ends.map(({ task }) => ({ ...way, task, count: way.count / ends.length }));
  });
}

export function trafficOf(drawing: Drawing, roads: Roads, requests: Requests, client: Rect): Traffic {
  const { player } = drawing;
  const { failed, isOutage } = fortuneOf(requests);
  const { start, turn, arcs } = reboundOf(client, floorOf(roads.plan));
  const ways = waysOf(drawing, requests);
  const isBlocked = isOutage && ways.every(({ task }) => task === null);

  const failedShare = isOutage ? 1 : failed / Math.max(1, failed + requests.counts.ok);
  const parts = [1, 0.67, 0.33, 0].slice(0, Math.ceil(4 * failedShare));
  const traffic: Traffic = {
    streams: [],
    entries: new Set(),
    deadEntries: new Set(),
    hops: new Set(),
    deadHops: new Set(),
    feeds: [],
    crosses: arcs.flatMap((arc) => parts.map(way(arc))),
    barrier: isBlocked ? { start, turn } : null,
  };
  if (isBlocked) {
    traffic.streams.push({ key: `${client.x} outage`, end: "refused", rate: 2, colour: "", at: way([start, turn]) });
    return traffic;
  }

  const feeds = new Map<number, Feed>();
  for (const { door, task, fate, count } of ways) {
    // The requests are those of a whole second, in which a task can have ended.
    const isAnswered = fate === "ok";
    if (isAnswered && !player.running.has(task ?? -1)) continue;

    const road = roads.between(client, door, drawing.placeOf(task));
    if (!road) continue;

    const livery = player.liveryOf(player.task(task));
    const key = `${client.x} ${door} ${task} ${fate}`;
    const rate = count * road.density;
    traffic.streams.push({ key, task: isAnswered ? task : null, end: fate, rate, at: road.at, ...livery });

    const hasPower = player.view?.nodes.find(({ id }) => id === door)?.is_up;
    (hasPower ? traffic.entries : traffic.deadEntries).add(road.entry);
    if (task === null) continue;

    const state = player.sight.facts.overloaded.includes(task) ? "queues" : isAnswered ? "answers" : "fails";
    (state === "fails" ? traffic.deadHops : traffic.hops).add(road.hop);

    // The ways without an answer come last, and decide the look of a feed.
    const paths = feeds.get(task)?.paths ?? new Set();
    feeds.set(task, { task, paths: paths.add(road.feed), state, colour: livery.colour });
  }

  const isCrowded = roads.seats.size > LINED_NODES_MAX;
  if (isCrowded) traffic.hops.clear();
  traffic.feeds = [...feeds.values()].filter(({ state }) => !isCrowded || state !== "answers");
  return traffic;
}
