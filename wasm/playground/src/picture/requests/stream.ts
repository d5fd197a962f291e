/**
 * Requests on their way, as dots. What a dot stands for is chosen so that there are never many, and
 * a failure always has one. Nothing here knows where things are: a stream is given a path.
 */
import type { Fate } from "../../core";

import type { Point } from "../layout/geometry";

export interface Stream {
  key: string;
  end: Fate;
  /** The task that answers, if any. */
  task?: number | null;
  /** Requests in a second. */
  rate: number;
  colour: string;
  /** Where a request is after a part of its way. */
  at: (part: number) => Point;
}

interface Dot {
  stream: Stream;
  part: number;
}

/** A dot needs so many seconds for its way. */
const TRAVEL_S = 1.5;
const DOT_COUNT_MAX = 40;
/** The numbers of requests that a dot can stand for. */
const WORTHS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000];
/** Streams do not send in step. Multiples of this share lie far apart. */
const PHASE = 0.618;
/** A failing request arrives after this part of its time, and then falls back a little as a cross. */
const FAILS_AT = 0.75;
/** A dot is drawn as a short dash along its way, so that it cannot be taken for the mark of a task. */
const DASH_LENGTH = 5;
const CROSS_RADIUS = 4;
/** Both colours are seen on light and on dark paper. */
const FAILED = "#d2392c";
const WAITING = "#888888";

export class Dots {
  #streams: Stream[] = [];
  /** How much of its next dot each stream has gathered, by its key. */
  #due = new Map<string, number>();
  #dots: Dot[] = [];
  /** How many requests a dot stands for. */
  worth = 1;

  /** The requests from now on. Those on their way arrive, except after a jump. */
  follow(streams: Stream[], isJump: boolean) {
    const travellingCount = streams.reduce((sum, stream) => sum + stream.rate, 0) * TRAVEL_S;

    this.worth = WORTHS.find((step) => travellingCount / step <= DOT_COUNT_MAX) ?? 100_000;

    this.#streams = streams;
    const kept = new Map(streams.map((stream) => [stream.key, stream]));
    this.#due = new Map(streams.map((stream, index) => [stream.key, this.#due.get(stream.key) ?? (index * PHASE) % 1]));

    if (!isJump) {
      for (const dot of this.#dots) dot.stream = kept.get(dot.stream.key) ?? dot.stream;
      return;
    }

    this.#dots = streams.flatMap((stream) => {
      // Sums of fractions are not exact: the last one would sometimes be one too many.
      const count = Math.round(1e6 * this.#pace(stream) * TRAVEL_S) / 1e6;
      const dots: Dot[] = [];
      for (let place = this.#due.get(stream.key) ?? 0; place < count; place += 1) {
        dots.push({ stream, part: place / count });
      }
      return dots;
    });
  }

  /** Removes the dots that are on their way to a task that no longer runs. */
  discardEnded(runs: (task: number) => boolean) {
    this.#dots = this.#dots.filter(({ stream: { task = null } }) => task === null || runs(task));
  }

  /** Dots in a second. Failures are too important to wait for a whole dot. */
  #pace(stream: Stream) {
    const pace = stream.rate / this.worth;
    return stream.end === "ok" ? pace : Math.max(pace, 1);
  }

  /** Lets so many seconds pass. */
  pass(seconds: number) {
    for (const dot of this.#dots) dot.part += seconds / TRAVEL_S;
    this.#dots = this.#dots.filter((dot) => dot.part < 1);

    for (const stream of this.#streams) {
      let due = (this.#due.get(stream.key) ?? 0) + seconds * this.#pace(stream);
      for (; due >= 1; due -= 1) this.#dots.push({ stream, part: 0 });
      this.#due.set(stream.key, due);
    }
  }

  get count() {
    return this.#dots.length;
  }

  draw(context: CanvasRenderingContext2D) {
    context.lineWidth = 2.5;
    context.lineCap = "round";

    for (const { stream, part } of this.#dots) {
      const isFailure = stream.end !== "ok" && stream.end !== "open";
      context.strokeStyle = isFailure ? FAILED : stream.end === "ok" ? stream.colour : WAITING;

      if (!isFailure) drawDash(context, stream, part);
      else if (part < FAILS_AT) drawDash(context, stream, part / FAILS_AT);
      else drawCross(context, stream.at(1 - (part - FAILS_AT)));
    }
  }
}

function drawDash(context: CanvasRenderingContext2D, { at }: Stream, part: number) {
  const head = at(Math.max(0.01, part));
  const before = at(Math.max(0, part - 0.01));
  const angle = Math.atan2(head.y - before.y, head.x - before.x);

  context.beginPath();
  context.moveTo(head.x, head.y);
  context.lineTo(head.x - DASH_LENGTH * Math.cos(angle), head.y - DASH_LENGTH * Math.sin(angle));
  context.stroke();
}

function drawCross(context: CanvasRenderingContext2D, { x, y }: Point) {
  context.beginPath();
  for (const side of [-CROSS_RADIUS, CROSS_RADIUS]) {
    context.moveTo(x - side, y - CROSS_RADIUS);
    context.lineTo(x + side, y + CROSS_RADIUS);
  }
  context.stroke();
}

/** A way through points, at the same pace everywhere. */
export function way(points: Point[]): (part: number) => Point {
  const legs = points.slice(1).map((to, index) => {
    const from = points[index] ?? to;
    return { from, to, length: Math.hypot(to.x - from.x, to.y - from.y) };
  });
  const totalLength = legs.reduce((sum, leg) => sum + leg.length, 0);

  return (part) => {
    let rest = part * totalLength;
    for (const { from, to, length } of legs) {
      if (rest <= length && length > 0) {
        const share = rest / length;
        return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
      }
      rest -= length;
    }
    return points.at(-1) ?? { x: 0, y: 0 };
  };
}
