/** The state of the page: a swarm, the present moment, and the timeline of the run. */
import { settled, Sim } from "./sim";
import { leading, takesChanges } from "./actions";
import { Clock } from "./clock.svelte";
import type { Experiment } from "./experiment/experiment.svelte";
import type { LessonView, Line, Mechanism, Pulse, Requests, TurningPoint, View } from "./core";
import type { Ahead, Answer, Diagnostic, Frame, Questions, Series } from "./protocol";
import type { Named } from "./files";
import { layout } from "./layout.svelte";
import { t } from "./messages";
import { pointAt } from "./narrator/sentences";
import { renew } from "./news";
import { presentRequests, runningTasks } from "./standing";
import { AFTERGLOW_MS, all, isOver, type Task } from "./tasks";

/** Seconds of the simulation in a second. */
export const SPEEDS = [0.25, 0.5, 1, 2, 5, 10, 30, 60] as const;
const SECOND = 1e9;
/** The way to the next turning point takes at most so many seconds on the screen. */
const GO_ON_SECONDS = 4;
/** The picture marks what a turning point names for this long. */
const MARKED_NS = 2.5 * SECOND;
/** How long after the last seek the files of that moment are requested. */
const FILES_MS = 150;
/** Lines that only wait for the swarm: the next one is typed meanwhile, as in a second terminal. */
const ONLY_WAITS = /^(@\S+\s+)?(docker\s+(service|stack|events|logs)|curl|watch)\s[^;&]*$/;

/** A line as it was typed, with its answer. The trace has it in other words, or not at all. */
export interface Said {
  id: number;
  /** When it began, and when it returned. */
  from: number;
  to: number;
  line: string;
  prompt: string;
  text: string;
  isError: boolean;
  /** How many lines could be undone afterwards; null if it is no step of the run. */
  step: number | null;
}

/** Something that was typed, or a file that was written, so that it can be repeated. */
export interface Typed {
  at: number;
  /** When it had returned. */
  to: number;
  /** The line, or the name of the file. */
  line: string;
  /** What the file holds. */
  text?: string;
  /** How many lines could be undone afterwards. */
  undoCount: number;
}

/** A line that a swarm has answered. */
export interface Entered {
  answer: Answer;
  /** Whether it has become a step of the run. */
  isStep: boolean;
  /** The moment at which it has left the swarm. */
  now: number;
}

export const hasVariants = (yaml: string) => /\bvariants["']?\s*:/.test(yaml);

/** Tips that are true only where the clock stands between lines. */
export const isAboutClock = ({ code }: { code: string }) => ["tip.clock_stands", "tip.too_early"].includes(code);

const speedFor = (ns: number, seconds: number) =>
  SPEEDS.find((speed) => speed >= 1 && ns / SECOND / speed <= seconds) ?? Math.max(...SPEEDS);

const firstWord = (line: string) => line.split(/\s/)[0] ?? "";
const isMove = (line: string) => ["undo", "redo", "goto", "tick", "run", "seed"].includes(firstWord(line));

/** How the last frame was reached: animations are shown only while the run plays. */
export type Motion = "flow" | "jump";

export class Player {
  view = $state.raw<View | null>(null);
  rows = $state.raw<Uint32Array>(new Uint32Array());
  tasks: Task[] = $derived(all(this.rows));
  running = $derived(runningTasks(this.view, this.tasks));
  /** The requests of the whole second in which the frame lies. */
  #requests = $state.raw<Requests[]>([]);
  requests = $derived(this.#requests.map((one) => presentRequests(one, this.tasks, this.running)));
  /** When ended tasks start and stop being shown. */
  #fades = $derived(this.tasks.filter(isOver).flatMap((one) => [one.sinceMs, one.sinceMs + AFTERGLOW_MS]));
  /** The last of these moments so far. It gives the same picture as the clock, but does not change in every frame. */
  fadeMs = $state(0);
  frame = $state.raw<Frame | null>(null);
  /** The mechanism of a frame that was made before the whole core was there. */
  lateMechanism = $state<string | null>(null);
  /** Most frames bring the same text, and then nothing is computed again. */
  #mechanismText = $derived(this.frame?.mechanism ?? this.lateMechanism);
  /** What updaters and managers are doing; null until the whole core is there. */
  mechanism = $derived(JSON.parse(this.#mechanismText ?? "null") as Mechanism | null);
  /** Whether the managers take commands. */
  canChange = $derived(takesChanges(this.view, this.mechanism?.quorum));
  /** What the browser pane is asked for; null while it is closed. */
  visit = $state.raw<{ address: string } | null>(null);
  ahead = $state.raw<Ahead | null>(null);
  /** By their numbers, with services that were removed: their tasks take a while to stop. */
  serviceNames = $derived(
    new Map([
      ...this.series.map((one) => [one.id, one.service] as const),
      ...(this.view?.services ?? []).map((one) => [one.id, one.name] as const),
    ]),
  );
  /** While one is open, its columns are shown. This player then keeps the time, and hands lines on to them. */
  experiment = $state.raw<Experiment | null>(null);
  /** The last turning point up to the frame that is shown. */
  turningPoint = $derived(pointAt(this.ahead?.turningPoints ?? [], this.frame?.now ?? 0));
  /** The same while the picture marks its nodes and tasks. A lesson points nothing out. */
  marked = $derived.by(() => {
    const point = this.turningPoint;
    return point && !this.isLesson && (this.frame?.now ?? 0) < point.at_ns + MARKED_NS ? point : undefined;
  });
  /** Called after a line has become a step at a moment, which discards the lines that were to follow. */
  onstep: ((at: number) => Promise<void>) | null = null;
  speed = $state<number>(1);
  /** Whether a learner is at work: nothing that is judged or proposed is shown. */
  isLesson = $state(false);
  /** The tasks that the exercise asks for. */
  wanted = $state.raw<LessonView["wanted"]>([]);
  /** In a lesson, when the last line returns: as in a terminal, the next one begins then. */
  returnsAt = 0;
  /** Answers the words of a lesson, such as `hint`; null for any other line. */
  guide: ((line: string) => string | null) | null = null;
  /** When it stops playing by itself. */
  stopAt = Infinity;
  said = $state.raw<Said[]>([]);
  /** Lines that were typed, for the arrow keys. */
  typed = $state.raw<string[]>([]);
  diagnostics = $state.raw<Diagnostic[]>([]);
  /** The files at the node where lines are typed. */
  files = $state.raw<Named[]>([]);
  /** Later lines that were dropped, because another one was typed before them. */
  dropped = $state.raw<string[]>([]);
  /** What a newcomer is told after the last line. */
  tips = $state.raw<Answer["tips"]>([]);
  /** Everything that was typed since the run was opened. */
  log = $state.raw<Typed[]>([]);
  /** The text that is played. */
  yaml = $state("");
  selected = $state<number | null>(null);
  crash = $state("");
  motion: Motion = "jump";
  /** Incremented by every change that should be saved. */
  changes = $state(0);

  #sim: Sim;
  #isAsking = false;
  #isStale = false;
  #wantsJump = true;
  #last = 0;
  /** Whether a turning point at this very moment is still to be stopped at, as after a line that has caused it. */
  #isFresh = false;
  /** Until when it plays faster than the user has chosen, and what that was. */
  #haste: { until: number; speed: number } | null = null;
  #id = 0;
  #isClosed = false;
  #filesTimer: ReturnType<typeof setTimeout> | undefined;
  /** The lines that were later than the one typed last. */
  #later: Line[] = [];
  /** Typed lines wait for this: another scenario is being opened, or another line runs. */
  #change: Promise<unknown> = Promise.resolve();

  constructor(readonly clock = new Clock()) {
    this.#sim = new Sim(
      (ahead) => this.#onAhead(ahead),
      (why) => {
        this.crash = why || t.crashed;
        this.isPlaying = false;
      },
    );
    const turn = (time: number) => {
      if (this.#isClosed) return;
      this.turn(time);
      this.#look();
      requestAnimationFrame(turn);
    };
    requestAnimationFrame(turn);
  }

  get sim() {
    return this.#sim;
  }

  get now() {
    return this.clock.now;
  }

  set now(now) {
    this.clock.now = now;
  }

  get isPlaying() {
    return this.clock.isPlaying;
  }

  set isPlaying(isPlaying) {
    this.clock.isPlaying = isPlaying;
  }

  get typing() {
    return this.clock.typing;
  }

  set typing(typing) {
    this.clock.typing = typing;
  }

  /** The swarm whose console and events are shown. */
  get active(): Player {
    return this.experiment?.active ?? this;
  }

  /** What lies ahead of all swarms on the page. */
  get future(): Ahead | null {
    return (this.experiment ?? this).ahead;
  }

  get title() {
    return (this.experiment ?? this.view)?.title;
  }

  /** How much can be undone and redone. */
  get history(): Pick<Frame, "undoCount" | "redoCount"> | null {
    return this.experiment ?? this.frame;
  }

  /** What is open as a file, with everything that was typed. */
  async file(): Promise<string> {
    return this.experiment ? this.yaml : this.#sim.ask("scenario");
  }

  get end() {
    return Math.max(this.future?.end ?? 0, this.now);
  }

  get lines(): Line[] {
    return this.ahead?.lines ?? [];
  }

  get turningPoints(): TurningPoint[] {
    return this.future?.turningPoints ?? [];
  }

  get nextPoint(): TurningPoint | undefined {
    return this.turningPoints.find((one) => one.at_ns > this.now);
  }

  /** The turning point before the one that is shown. */
  get previousPoint(): TurningPoint | undefined {
    const shown = pointAt(this.turningPoints, this.now);
    return shown && pointAt(this.turningPoints, shown.at_ns - 1);
  }

  get series(): Series[] {
    return this.ahead?.series ?? [];
  }

  get pulse(): Pulse[] {
    return this.ahead?.pulse ?? [];
  }

  /** A manager that answers, the leader if there is one: where lines about the swarm are typed. */
  get manager(): string | null {
    return leading(this.view)?.name ?? null;
  }

  /** The machine of the console; empty inside a container. */
  get machine(): string {
    return /(\S+)\$\s*$/.exec(this.frame?.prompt ?? "")?.[1] ?? "";
  }

  /** Opens another scenario: lines that are typed meanwhile wait for it. */
  async change<T>(work: () => Promise<T>): Promise<T> {
    this.typing += 1;
    const done = work().finally(() => (this.typing -= 1));
    this.#change = Promise.allSettled([this.#change, done]);
    return done;
  }

  /** Does something after everything that was asked for before. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.change(() => this.#change.then(work));
  }

  /** Opens a scenario or an experiment. False if it has errors. */
  async open(yaml: string, at = 0): Promise<boolean> {
    const isPlain = !this.experiment && !hasVariants(yaml);
    return isPlain ? this.load(yaml, at) : (await import("./experiment")).open(this, yaml, at);
  }

  /** Begins to play what was opened. */
  begin() {
    this.isPlaying = !this.experiment;
    this.experiment?.cue();
  }

  /** Gives this swarm a scenario. False if it has errors. */
  async load(yaml: string, at: number): Promise<boolean> {
    const { diagnostics, frame } = await this.#sim.ask("open", yaml, at);
    this.diagnostics = diagnostics;
    if (!frame) return false;
    this.yaml = yaml;
    this.said = [];
    this.selected = this.visit = this.onstep = null;
    this.#isFresh = false;
    this.#slowDown();
    this.ahead = null;
    this.files = [];
    this.dropped = [];
    this.tips = [];
    this.stopAt = Infinity;
    this.returnsAt = this.clock.queuedUntil = 0;
    this.log = [];
    this.#later = [];
    this.now = at;
    this.#show(frame, "jump");
    return true;
  }

  /** Goes to a moment. */
  seek(at: number) {
    this.#isFresh = false;
    this.returnsAt = this.clock.queuedUntil = 0;
    this.now = Math.max(0, at);
    this.#wantsJump = true;
    this.#isStale = true;
    // Without waiting for the next animation frame.
    this.#look();
  }

  /** Asks for a new frame soon. */
  protected refresh(isJump: boolean) {
    this.#isStale = true;
    if (isJump) this.#wantsJump = true;
  }

  /** Ends the simulation. */
  close() {
    this.#isClosed = true;
    clearTimeout(this.#filesTimer);
    this.#sim.close();
  }

  /** Stops the clock, and forgets where it would have stopped by itself. */
  pause() {
    this.isPlaying = false;
    this.stopAt = Infinity;
  }

  toggle() {
    if (!this.isPlaying && this.future?.quiet && this.now >= this.future.end) this.seek(0);
    this.isPlaying = !this.isPlaying;
  }

  /** Plays to the next turning point. A clock that is on its way already skips the rest of the wait. */
  goOn() {
    const at = this.nextPoint?.at_ns;
    if (at === undefined) this.isPlaying = true;
    else if (this.isPlaying) {
      this.seek(at);
      this.#isFresh = true;
    } else {
      this.hurry(this.now, at, GO_ON_SECONDS);
      this.#isFresh = false;
    }
  }

  goBack() {
    this.pause();
    this.#slowDown();
    this.seek(this.previousPoint?.at_ns ?? 0);
  }

  /** To the next or previous moment at which something happens. */
  step(direction: 1 | -1) {
    this.isPlaying = false;
    const moments = (this.future?.lines ?? []).map((line) => line.at_ns);
    const found =
      direction > 0 ? moments.find((at) => at > this.now + 0.5) : moments.findLast((at) => at < this.now - 0.5);
    if (found !== undefined) this.seek(found);
    else this.seek(direction > 0 ? this.end : 0);
  }

  faster(direction: 1 | -1) {
    const place = SPEEDS.findIndex((speed) => speed >= this.speed);
    this.speed = SPEEDS[Math.min(SPEEDS.length - 1, Math.max(0, place + direction))] ?? 1;
  }

  /** Plays from a moment on. */
  playFrom(at: number) {
    this.#isFresh = at !== this.turningPoint?.at_ns;
    this.now = at;
    this.#wantsJump = false;
    this.#isStale = true;
    this.isPlaying = true;
  }

  /** Plays up to a moment, as fast as that takes at most so many seconds. */
  playUntil(at: number, seconds: number) {
    this.speed = speedFor(at - this.now, seconds);
    this.stopAt = at;
    this.isPlaying = at > this.now;
  }

  /** Plays a period in at most so many seconds, and goes on as before. */
  hurry(from: number, until: number, seconds: number) {
    this.#slowDown();
    const { speed } = this;
    this.playFrom(from);
    this.speed = Math.max(speed, speedFor(until - from, seconds));
    if (this.speed > speed) this.#haste = { until, speed };
  }

  #slowDown() {
    if (this.#haste) this.speed = this.#haste.speed;
    this.#haste = null;
  }

  /** Puts a line among those that the arrow keys bring back. */
  remember(line: string) {
    if (this.typed.at(-1) !== line) this.typed = [...this.typed, line];
  }

  /** Shows a line that the page has answered itself. */
  say(line: string, text: string, isError = false) {
    const { now = 0, prompt = "" } = this.frame ?? {};
    this.said = [...this.said, { id: this.#id++, from: now, to: now, line, prompt, text, isError, step: null }];
  }

  /** Types a line, now or at another moment, and plays on to show the outcome. The next one waits for a pasted one. */
  async type(line: string, wanted?: number, isPasted = false): Promise<Answer | null> {
    const trimmed = line.trim();
    if (!trimmed) return null;
    this.remember(trimmed);
    return this.inTurn(() => this.#type(trimmed, wanted, isPasted));
  }

  async #type(line: string, wanted: number | undefined, isPasted: boolean): Promise<Answer> {
    const wasPlaying = this.isPlaying;
    this.isPlaying = false;
    // Ctrl-C does not wait for what it is to end.
    if (firstWord(line) === "interrupt") this.clock.queuedUntil = 0;
    const at = Math.max(wanted ?? Math.max(this.now, wasPlaying ? this.returnsAt : 0), this.clock.queuedUntil);
    // Nothing is awaited between noting the line and moving the clock: a lesson must see both at once.
    const { answer, isStep, now } = this.experiment
      ? await this.experiment.enter(line, at)
      : this.#note(line, at, await this.#sim.ask("type", line, at));
    if (isStep && !this.isLesson && !this.experiment) await this.onstep?.(at);
    // A lesson has its own patience with a line that does not return.
    this.clock.queuedUntil = isMove(line) ? 0 : this.isLesson || (!isPasted && ONLY_WAITS.test(line)) ? at : answer.to;
    // A step has run to its end; the page plays it from its beginning.
    if (isStep) this.playFrom(answer.from);
    else this.now = now;
    // In an experiment a clock that stands stays, so that the next line lands at the same moment.
    if (!isStep || this.experiment) this.isPlaying = wasPlaying && !isMove(line);
    return answer;
  }

  /** Gives a line to this swarm, and leaves the clock alone. */
  async enter(line: string, at: number): Promise<Entered> {
    return this.#note(line, at, await this.#sim.ask("type", line, at));
  }

  #note(line: string, at: number, { answer, isTraced, prompt, frame }: ReturnType<Questions["type"]>): Entered {
    this.dropped = [];
    const isStep = isTraced && !isMove(line);
    // Outside of a lesson the clock runs on after a line.
    this.tips = answer.tips.filter((tip) => this.isLesson || !isAboutClock(tip));
    this.said = [
      // Without the steps that were taken back or replaced.
      ...this.said.filter(({ step, from }) => step === null || (step <= frame.undoCount && !(isStep && from > at))),
      {
        id: this.#id++,
        from: isStep ? answer.from : answer.to,
        to: answer.to,
        line,
        prompt,
        text: answer.request === "load" ? t.loadHere : answer.text,
        isError: answer.exitCode !== 0,
        step: isStep ? frame.undoCount : null,
      },
    ];
    // The rest of the run changes, and is not computed yet.
    if (this.ahead && (isTraced || answer.from !== answer.to)) {
      const turningPoints = this.ahead.turningPoints.filter((one) => one.at_ns <= at);
      this.ahead = { ...this.ahead, complete: false, turningPoints };
    }
    this.log = [...this.log, { at, to: answer.to, line, undoCount: frame.undoCount }];
    this.changes += 1;
    this.#later = isStep ? this.lines.filter((one) => one.kind === "command" && one.at_ns > at) : [];
    if (!isStep) this.#show(frame, "jump");
    this.#filesTimer = setTimeout(() => void this.#askFiles(), 3 * FILES_MS);
    return { answer, isStep, now: frame.now };
  }

  /** Writes a file at the present moment, in place of what it held. False if the node refuses it. */
  write(file: Named): Promise<boolean> {
    return this.inTurn(() => (this.experiment ?? this).put(file, Math.max(this.now, this.clock.queuedUntil)));
  }

  /** Writes a file in this swarm. */
  async put({ name, text }: Named, at: number): Promise<boolean> {
    const frame = await this.#sim.ask("write", name, text, at);
    if (this.ahead) this.ahead = { ...this.ahead, complete: false };
    this.log = [...this.log, { at, to: frame.now, line: name, text, undoCount: frame.undoCount }];
    this.changes += 1;
    this.now = frame.now;
    this.#show(frame, "jump");
    await this.#askFiles();
    return frame.isWritten;
  }

  /** Types again what was typed in this run before. Returns the answers by their places in the log. */
  async repeat(log: Typed[]): Promise<Answer[]> {
    const answers: Answer[] = [];
    for (const [place, { at, line, text }] of log.entries()) {
      if (text === undefined) answers[place] = (await this.#sim.ask("type", line, at)).answer;
      else this.#show(await this.#sim.ask("write", line, text, at), "jump");
    }
    this.log = log;
    this.typed = log.filter((one) => one.text === undefined).map((one) => one.line);
    return answers;
  }

  async #askFiles() {
    clearTimeout(this.#filesTimer);
    // Files need the second half of the core, and nothing waits for them.
    await settled;
    if (this.#isClosed) return;
    const files = await this.#sim.ask("files", Math.max(this.now, this.clock.queuedUntil));
    if (files) this.files = files.map(([name, text]) => ({ name, text }));
  }

  #onAhead(found: Ahead) {
    const isShown = (line: Line) => !this.isLesson || (line.kind !== "holds" && line.kind !== "fails");
    const ahead = { ...found, lines: found.lines.filter(isShown) };
    this.ahead = ahead;
    if (!ahead.complete || this.#later.length === 0) return;
    const known = new Set(ahead.lines.map((line) => `${line.at_ns} ${line.text}`));
    this.dropped = this.#later.filter((line) => !known.has(`${line.at_ns} ${line.text}`)).map((line) => line.text);
    this.#later = [];
  }

  #show(frame: Frame, motion: Motion) {
    this.motion = motion;
    if (frame.news) this.view = renew(this.view, frame.news);
    if (frame.requests) this.#requests = frame.requests;
    if (frame.tasks) this.rows = frame.tasks;
    this.frame = frame;
    this.fadeMs = this.#fades.reduce((last, at) => (at <= frame.now / 1e6 ? Math.max(last, at) : last), 0);
    if (motion === "flow") return;
    clearTimeout(this.#filesTimer);
    this.#filesTimer = setTimeout(() => void this.#askFiles(), FILES_MS);
  }

  /** Returns how far the clock gets on its way to a moment, and stops it if that is a turning point. */
  #stopped(wanted: number, { turningPoints, complete }: Ahead): number {
    const next = turningPoints.find(({ at_ns }) => (this.#isFresh ? at_ns >= this.now : at_ns > this.now));
    const isLast = !next || next === turningPoints.at(-1);
    // The clock must not pass a turning point that is still being computed.
    if (isLast && !complete) return this.now;
    this.#isFresh = false;
    // No sentence follows the last one, so there is nothing to hold back.
    if (isLast || wanted < next.at_ns) return wanted;
    this.isPlaying = false;
    return next.at_ns;
  }

  /** Moves the clock, once in every animation frame. */
  protected turn(time: number) {
    const passed = Math.min(100, time - this.#last);
    this.#last = time;
    if (this.isPlaying && this.active.frame) {
      const ahead = this.future;
      let now = this.now + (passed / 1000) * this.speed * SECOND;
      if (ahead && !layout.playsThrough && !this.isLesson) now = this.#stopped(now, ahead);
      if (ahead?.complete && now >= ahead.end) {
        if (ahead.quiet || ahead.tooLarge) {
          now = Math.max(this.now, ahead.end);
          this.isPlaying = false;
          this.stopAt = Infinity;
        } else {
          for (const { sim } of this.experiment?.columns ?? [this]) void sim.ask("extend", ahead.end + 60 * SECOND);
        }
      }
      if (now >= this.stopAt) {
        now = Math.max(this.now, this.stopAt);
        this.stopAt = Infinity;
        this.isPlaying = false;
      }
      if (!this.isPlaying || now >= (this.#haste?.until ?? 0)) this.#slowDown();
      if (now !== this.now) {
        this.now = now;
        this.#isStale = true;
      }
    }
  }

  /**
   * Requests the frame of the present moment, unless one is on its way. A typed line or another scenario
   * brings its own frame: until then this one would belong to another run.
   */
  #look() {
    if (this.#isStale && !this.#isAsking && this.typing === 0 && this.frame && !this.experiment) void this.#ask();
  }

  async #ask() {
    this.#isStale = false;
    this.#isAsking = true;
    const motion = this.#wantsJump ? "jump" : "flow";
    this.#wantsJump = false;
    try {
      this.#show(await this.#sim.ask("frame", this.now), motion);
    } finally {
      this.#isAsking = false;
      this.#look();
    }
  }
}
