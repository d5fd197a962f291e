/**
 * Requests on their way, as dots. What a dot stands for is chosen so that there are never many, and
 * a failure always has one. Nothing here knows where things are: a stream is given a path.
 */
import type { Fate } from "../../core";

export interface Point {
  x: number;
  y: number;
}

/** What requests come to; only the client knows which of them have timed out. */
export type End = Fate | "timed_out";

export interface Stream {
  key: string;
  end: End;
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

export class Dots {
  #streams: Stream[] = [];
  #due = new Map<string, number>();
  #dots: Dot[] = [];
  /** How many requests a dot stands for. */
  worth = 1;

  /** The requests from now on. Those on their way arrive, except after a jump. */
  follow(streams: Stream[], isJump: boolean) {
    const all = streams.reduce((sum, stream) => sum + stream.rate, 0) * TRAVEL_S;
    const steps = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000];
    this.worth = steps.find((step) => all / step <= DOT_COUNT_MAX) ?? 100_000;
    this.#streams = streams;
    const kept = new Map(streams.map((stream) => [stream.key, stream]));
    this.#due = new Map(streams.map((stream, index) => [stream.key, this.#due.get(stream.key) ?? (index * 0.618) % 1]));
    if (!isJump) {
      for (const dot of this.#dots) dot.stream = kept.get(dot.stream.key) ?? dot.stream;
      return;
    }
    this.#dots = streams.flatMap((stream) => {
      // Sums of fractions are not exact: the last one would sometimes be one too many.
      const count = Math.round(1e6 * this.#pace(stream) * TRAVEL_S) / 1e6;
      const own: Dot[] = [];
      for (let place = this.#due.get(stream.key) ?? 0; place < count; place += 1) {
        own.push({ stream, part: place / count });
      }
      return own;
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

  draw(context: CanvasRenderingContext2D, paper: string, trouble: string, muted: string) {
    for (const { stream, part } of this.#dots) {
      const { x, y } = stream.at(part);
      const isFailed = stream.end !== "ok" && stream.end !== "open";
      // A failure shows itself where it happened: at the end of the way, or at the client.
      const shape = isFailed && (stream.end === "timed_out" || part > 0.55) ? stream.end : "ok";
      context.globalAlpha = Math.min(1, part * 8, (1 - part) * 6);
      context.strokeStyle = trouble;
      context.fillStyle = stream.end === "ok" ? stream.colour : isFailed ? trouble : muted;
      context.lineWidth = 1.8;
      sign(context, shape, x, y, paper);
    }
    context.globalAlpha = 1;
  }
}

/** The sign of a fate: a dot, a cross, a diamond, a ring. */
function sign(context: CanvasRenderingContext2D, end: End, x: number, y: number, paper: string) {
  const size = 3.6;
  context.beginPath();
  if (end === "refused") {
    context.moveTo(x - size, y - size);
    context.lineTo(x + size, y + size);
    context.moveTo(x + size, y - size);
    context.lineTo(x - size, y + size);
  } else if (end === "reset") {
    context.moveTo(x, y - size - 1);
    context.lineTo(x + size + 1, y);
    context.lineTo(x, y + size + 1);
    context.lineTo(x - size - 1, y);
    context.closePath();
  } else if (end === "timed_out") context.arc(x, y, size, 0, 7);
  else {
    context.arc(x, y, 2.7, 0, 7);
    context.fill();
    context.strokeStyle = paper;
    context.lineWidth = 1;
  }
  context.stroke();
}

/** A way through points, at the same pace everywhere. */
export function way(points: Point[]): (part: number) => Point {
  const legs = points.slice(1).map((to, index) => {
    const from = points[index] ?? to;
    return { from, to, length: Math.hypot(to.x - from.x, to.y - from.y) };
  });
  const whole = legs.reduce((sum, leg) => sum + leg.length, 0);
  return (part) => {
    let rest = part * whole;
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
