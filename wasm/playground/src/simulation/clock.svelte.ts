/** The time of the page: how fast it passes, and where it stops. The columns of an experiment share it. */
import type { NarratorStop } from "../core";
import { preferences } from "../frame/preferences.svelte";
import { lastStop } from "../narrator/sentences";
import type { Ahead } from "./protocol";
import type { Motion } from "./run.svelte";

/** Seconds of the simulation in a second. */
export const SPEEDS = [0.25, 0.5, 1, 2, 5, 10, 30, 60] as const;
const SECOND = 1e9;
/** The way to the next stop takes at most so many seconds on the screen. */
const GO_ON_SECONDS = 4;
/** Each stop that is passed on the way adds a second, up to so many. */
const PASSING_SECONDS_MAX = 8;
/** The way to a line that waits for its turn takes at most so many seconds on the screen. */
const QUEUE_SECONDS = 1.5;

/** At the usual speed, nothing that follows the clock moves a pixel in less time. Faster speeds shorten it. */
const TICK_MS = 45;
/** After a longer pause between two animation frames, the clock does not jump ahead. */
const TICK_MS_MAX = 100;
/** A run that has no end is computed further by this much at a time. */
const EXTENSION_NS = 60 * SECOND;

const speedFor = (ns: number, seconds: number) =>
  SPEEDS.find((speed) => speed >= 1 && ns / SECOND / speed <= seconds) ?? Math.max(...SPEEDS);

/** A moment at which the clock waits. */
export interface Halt {
  at_ns: number;
}

/** What a clock plays. */
interface Played {
  readonly future: Ahead | null;
  readonly stops: NarratorStop[];
  readonly waits: Halt[];
  /** The last of the `waits`, if there is nothing to read at it that would fade. The clock then runs on. */
  readonly passedWait: Halt | undefined;
  readonly stop: NarratorStop | undefined;
  readonly isLesson: boolean;
  /** Asks for the frame of the present moment. */
  refresh(motion?: Motion): void;
  /** Computes the run up to a later moment. */
  extend(until: number): void;
}

export class Clock {
  /** The moment that is wanted; frames follow it. */
  now = $state(0);
  isPlaying = $state(false);
  speed = $state<number>(1);
  /** Lines that have been typed and are not answered yet. No frame is requested meanwhile. */
  typing = $state(0);
  /** Up to this moment, lines have been given that the clock has not reached. A line before them would drop them. */
  queuedUntil = 0;
  /** When the last line returns: as in a terminal, the next one at the prompt begins then. */
  returnsAt = 0;
  /** When the clock stops playing by itself. */
  stopAt = Infinity;

  #played: Played;
  /** The time of the last tick; null while the clock stands. */
  #lastTick: number | null = null;
  /** Whether the clock has yet to halt for a stop at this very moment, as after a line that has caused it. */
  #isFresh = false;
  /** Until when it plays faster than the user has chosen, and what that was. */
  #haste: { until: number; speed: number } | null = null;
  /** The clock does not halt at the stops before this moment, since a typed line waits behind them. */
  #passesUntil = 0;

  constructor(played: Played) {
    this.#played = played;
  }

  get end() {
    return Math.max(this.#played.future?.end ?? 0, this.now);
  }

  get nextStop(): Halt | undefined {
    return this.#played.waits.find((halt) => halt.at_ns > this.now);
  }

  /** The stop before the one that is shown. */
  get previousStop(): Halt | undefined {
    const { stops, waits } = this.#played;
    const shown = lastStop(stops, this.now) ?? lastStop(waits, this.now);
    return shown && lastStop(waits, shown.at_ns - 1);
  }

  /** Sets the clock for a run that was just opened. */
  reset(at: number) {
    this.#isFresh = false;
    this.#slowDown();
    this.stopAt = Infinity;
    this.forgetQueue();
    this.now = at;
  }

  /** Lets the next line begin at the moment that is shown. */
  forgetQueue() {
    this.returnsAt = 0;
    this.queuedUntil = 0;
    this.#passesUntil = 0;
  }

  /** Goes to a moment. */
  seek(at: number) {
    this.forgetQueue();
    this.#jump(at);
  }

  #jump(at: number) {
    this.#isFresh = false;
    this.now = Math.max(0, at);
    this.#played.refresh("jump");
  }

  /** Stops the clock, and forgets where it would have stopped by itself. */
  pause() {
    this.isPlaying = false;
    this.stopAt = Infinity;
  }

  toggle() {
    if (!this.isPlaying && this.#played.future?.quiet && this.now >= this.#played.future.end) this.seek(0);
    this.isPlaying = !this.isPlaying;
  }

  /** Plays to the next stop. A clock that is on its way already skips the rest of the wait. */
  goOn() {
    this.#passesUntil = 0;
    const at = this.nextStop?.at_ns;
    if (at === undefined) this.isPlaying = true;
    else if (this.isPlaying) {
      this.#jump(at);
      this.#isFresh = true;
    } else {
      const passed = this.#played.stops.filter(({ at_ns }) => this.now < at_ns && at_ns < at);
      this.hurry(this.now, at, GO_ON_SECONDS + Math.min(passed.length, PASSING_SECONDS_MAX));
      this.#isFresh = false;
    }
  }

  goBack() {
    this.pause();
    this.#slowDown();
    this.seek(this.previousStop?.at_ns ?? 0);
  }

  /** Goes to the next or previous moment at which something happens. */
  step(direction: 1 | -1) {
    this.isPlaying = false;
    const moments = (this.#played.future?.lines ?? []).map((line) => line.at_ns);

    // The clock can stand between two nanoseconds.
    if (direction > 0) this.seek(moments.find((at) => at > this.now + 0.5) ?? this.end);
    else this.seek(moments.findLast((at) => at < this.now - 0.5) ?? 0);
  }

  faster(direction: 1 | -1) {
    const place = SPEEDS.findIndex((speed) => speed >= this.speed);
    this.speed = SPEEDS[Math.min(SPEEDS.length - 1, Math.max(0, place + direction))] ?? 1;
  }

  /** Plays from a moment on. */
  playFrom(at: number) {
    this.#slowDown();
    this.#passesUntil = 0;
    this.#isFresh = at !== this.#played.stop?.at_ns;
    this.now = at;
    this.#played.refresh("flow");
    this.isPlaying = true;
  }

  /** Plays up to a moment, as fast as that takes at most so many seconds. A haste that is under way ends first. */
  playUntil(at: number, seconds: number) {
    if (this.#haste) this.#haste.speed = speedFor(at - this.#haste.until, seconds);
    else this.speed = speedFor(at - this.now, seconds);
    this.stopAt = at;
    this.isPlaying = at > this.now;
  }

  /** Plays a period in at most so many seconds, and goes on as before. */
  hurry(from: number, until: number, seconds: number) {
    this.playFrom(from);
    const { speed } = this;
    this.speed = Math.max(speed, speedFor(until - from, seconds));
    if (this.speed > speed) this.#haste = { until, speed };
  }

  /** Plays on to a line that waits for its turn. Of a wait that even the top speed cannot fit in, only the end is shown. */
  playToLine(at: number) {
    const earliest = at - QUEUE_SECONDS * Math.max(...SPEEDS) * SECOND;
    this.hurry(Math.max(this.now, earliest), at, QUEUE_SECONDS);
    this.#passesUntil = at;
  }

  #slowDown() {
    if (this.#haste) this.speed = this.#haste.speed;
    this.#haste = null;
  }

  /** Returns how far the clock gets on its way to a moment, and halts it at a stop. */
  #stopped(wanted: number, { complete }: Ahead): number {
    const { waits, passedWait } = this.#played;
    const isAhead = ({ at_ns }: Halt) => (this.#isFresh ? at_ns >= this.now : at_ns > this.now);
    const next = waits.find((halt) => isAhead(halt) && halt.at_ns >= this.#passesUntil);
    const isLast = !next || next === waits.at(-1);

    // The clock must not pass a stop that is still being computed.
    if (isLast && !complete) return this.now;
    this.#isFresh = false;

    if (!next || wanted < next.at_ns || next === passedWait) return wanted;

    this.isPlaying = false;
    return next.at_ns;
  }

  /** Is called in every animation frame, and moves the clock if a tick is due. */
  turn(time: number) {
    if (!this.isPlaying) {
      this.#lastTick = null;
      return;
    }

    this.#lastTick ??= time;
    const passedMs = Math.min(TICK_MS_MAX, time - this.#lastTick);
    if (passedMs < TICK_MS / Math.max(1, this.speed) && !this.#isFresh) return;

    this.#advance((passedMs / 1000) * this.speed * SECOND);
    this.#lastTick = this.isPlaying ? time : null;
  }

  #advance(byNs: number) {
    const ahead = this.#played.future;
    // What follows a haste is shown at the user's speed from its beginning.
    let now = Math.min(this.now + byNs, Math.max(this.now, this.#haste?.until ?? Infinity));
    if (ahead && !preferences.playsThrough && !this.#played.isLesson) now = this.#stopped(now, ahead);
    else this.#isFresh = false;

    if (ahead?.complete && now >= ahead.end) {
      if (ahead.quiet || ahead.tooLarge) {
        now = Math.max(this.now, ahead.end);
        this.pause();
      } else {
        this.#played.extend(ahead.end + EXTENSION_NS);
      }
    }

    if (now >= this.stopAt) {
      now = Math.max(this.now, this.stopAt);
      this.pause();
    }

    if (!this.isPlaying || now >= (this.#haste?.until ?? 0)) this.#slowDown();
    if (now !== this.now) {
      this.now = now;
      this.#played.refresh();
    }
  }
}
