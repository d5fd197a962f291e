/** Turns the requests of a client in one second into what is drawn: bands, hops, streams, and crosses. */
import type { Requests, WayView } from "../../core";
import type { Task } from "../../simulation/tasks";
import type { Drawing } from "../drawing.svelte";
import { centre, curve, lengthOf, pathOf, topOf, type Point, type Rect } from "../layout/geometry";
import type { Seat } from "../layout/plan";
import { entryPath, floorOf, hopPath } from "../layout/routes";
import { way, type Stream } from "./stream";

/** The height that failing requests reach above their client, if the gap allows it. */
const REBOUND_HEIGHT = 62;
/** They turn this far below the cards. */
const REBOUND_CLEARANCE = 9;

/** A shorter road gets fewer dots than it has requests, or they would run into one line. */
const FULL_ROAD_LENGTH = 360;
/** Among more nodes, hops would cover the picture. */
const HOPPED_NODES_MAX = 10;

/** Sums up how a client fares. */
export function fortuneOf({ counts, ways }: Requests) {
  const failed = counts.refused + counts.reset + counts.timed_out + counts.unresolved + (counts.errors ?? 0);
  const waiting = ways.reduce((sum, { fate, count }) => sum + (fate === "open" ? count : 0), 0);
  return { failed, waiting, isOutage: counts.ok === 0 && counts.sent + failed > 0 };
}

/** Returns the point at which failing requests turn, and the arcs on which they fall back to either side. */
export function reboundOf(client: Rect, floor: number) {
  const start = topOf(client);
  const turn = { x: start.x, y: Math.max(floor + REBOUND_CLEARANCE, start.y - REBOUND_HEIGHT) };

  const arcs = [-1, 1].map((side) => {
    const at = (part: number, y: number) => ({ x: start.x + side * part * client.width, y });
    return curve(at(0.08, turn.y + 12), at(0.2, turn.y + 12), at(0.36, turn.y + 18), at(0.48, start.y - 8));
  });
  return { start, turn, arcs };
}

/** The way of a request from its client to a card, and from there perhaps through the mesh to another. */
interface Road {
  band: string;
  hop: string;
  at: Stream["at"];
  density: number;
}

/** Workers in several rows share their road as they do their wire, or it would run along the edges of their cards. */
const terminusOf = (seat: Seat): Seat => (seat.isManager ? seat : { ...seat, card: seat.dock });

/** The paths of one plan. A busy cluster asks for the same ones in every second, so each is made once. */
export class Roads {
  readonly #roads = new Map<string, Road>();

  constructor(
    readonly plan: Drawing["plan"],
    readonly seats: Drawing["seats"],
  ) {}

  between(client: Rect, door: number, host: number): Road | undefined {
    const key = `${client.x} ${door} ${host}`;
    const entrance = this.seats.get(door);
    const goal = this.seats.get(host);
    if (!entrance || !goal || this.#roads.has(key)) return this.#roads.get(key);

    const from = terminusOf(entrance);
    const to = terminusOf(goal);
    const entry = entryPath(this.plan, client, from);
    const hop = from.card === to.card ? [] : hopPath(this.plan, from, to);
    // Between the two, a request passes behind the card at which it has entered.
    const points = hop.length > 0 ? [...entry, centre(entrance.card), ...hop] : entry;

    const road = {
      band: pathOf(entry),
      hop: pathOf(hop),
      at: way(points),
      density: Math.min(1, lengthOf(points) / FULL_ROAD_LENGTH),
    };
    this.#roads.set(key, road);
    return road;
  }
}

/** What becomes of the requests on a line: they are answered, queue at their task, or get no answer. */
type LineState = "answers" | "queues" | "fails";

export interface Traffic {
  streams: Stream[];
  /** From the client to a card, by their SVG paths. */
  bands: Map<string, LineState>;
  /** From card to card through the routing mesh, by their SVG paths. */
  hops: Map<string, LineState>;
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

/**
 * Whether the hop from the node at which a request enters to its task tells something: that node has no task of the
 * service, or the mesh still leads to a node that is lost. Any other request is drawn straight to its task's card.
 */
function showsHop(drawing: Drawing, door: number, task: Task): boolean {
  if (drawing.seats.size > HOPPED_NODES_MAX) return false;

  const hasOwnTask = drawing.tasksOn(door).some(({ service }) => service === task.service);
  const isHostUp = drawing.player.view?.nodes.find(({ id }) => id === task.node)?.is_up;
  return !hasOwnTask || !isHostUp;
}

/** Adds a line. One that several ways share fails only if all of them do. */
function addLine(lines: Map<string, LineState>, path: string, state: LineState) {
  if (path && (state !== "fails" || !lines.has(path))) lines.set(path, state);
}

export function trafficOf(drawing: Drawing, roads: Roads, requests: Requests, client: Rect): Traffic {
  const { player } = drawing;
  const { failed, isOutage } = fortuneOf(requests);
  const { start, turn, arcs } = reboundOf(client, floorOf(roads.plan));
  const ways = waysOf(drawing, requests);
  const isBlocked = isOutage && ways.every(({ task }) => task === null);

  const failedShare = isOutage ? 1 : failed / Math.max(1, failed + requests.counts.ok);
  // The inner crosses would lie on the bands.
  const parts = isBlocked ? [1, 0.67, 0.33, 0] : [1, 0.75].slice(0, Math.ceil(2 * failedShare));
  const traffic: Traffic = {
    streams: [],
    bands: new Map(),
    hops: new Map(),
    crosses: arcs.flatMap((arc) => parts.map(way(arc))),
    barrier: isBlocked ? { start, turn } : null,
  };
  if (isBlocked) {
    traffic.streams.push({ key: `${client.x} outage`, end: "refused", rate: 2, colour: "", at: way([start, turn]) });
    return traffic;
  }

  const streams = new Map<string, Stream>();
  for (const { door, task: id, fate, count } of ways) {
    const isAnswered = fate === "ok";
    if (isAnswered && !drawing.answering.has(id)) continue;

    const task = player.task(id);
    const host = task?.node ?? door;
    const entry = task && !showsHop(drawing, door, task) ? host : door;
    const road = roads.between(client, entry, host);
    if (!road) continue;

    // Ways that differ only in a hop that is not drawn are one stream.
    const key = `${client.x} ${entry} ${id} ${fate}`;
    const rate = count * road.density + (streams.get(key)?.rate ?? 0);
    const { colour } = player.liveryOf(task);
    streams.set(key, { key, task: isAnswered ? id : null, end: fate, rate, at: road.at, colour });

    const state = player.sight.facts.overloaded.includes(id ?? -1) ? "queues" : isAnswered ? "answers" : "fails";
    // Requests queue at their task, and not at a node that only passes them on.
    addLine(traffic.bands, road.band, road.hop && state === "queues" ? "fails" : state);
    addLine(traffic.hops, road.hop, state);
  }

  return { ...traffic, streams: [...streams.values()] };
}
