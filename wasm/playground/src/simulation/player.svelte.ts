/** A run on the page. The player connects it with its worker, the clock and a terminal. */
import { Sim } from "./sim";
import { Clock } from "./clock.svelte";
import type { Experiment } from "../experiment/experiment.svelte";
import type { LessonView, Line, NarratorStop } from "../core";
import type { Ahead, Diagnostic, Frame } from "./protocol";
import type { Named } from "../work/files";
import { t } from "../messages";
import { Run, type Motion } from "./run.svelte";
import { Terminal } from "./terminal.svelte";

/** The picture marks what a stop names for this long. */
const MARKED_NS = 2.5e9;

export const hasVariants = (yaml: string) => /\bvariants["']?\s*:/.test(yaml);

export class Player extends Run {
  readonly clock: Clock;
  readonly terminal: Terminal;
  /** What the browser pane is asked for; null while it is closed. */
  visit = $state.raw<{ address: string } | null>(null);
  /** While one is open, its columns are shown. This player then keeps the time, and hands lines on to them. */
  experiment = $state.raw<Experiment | null>(null);
  /** The stop while the picture marks its nodes and tasks. A lesson points nothing out. */
  marked = $derived.by(() => {
    const point = this.stop;
    return point && !this.isLesson && (this.frame?.now ?? 0) < point.at_ns + MARKED_NS ? point : undefined;
  });
  /** Whether a learner is at work: nothing that is judged or proposed is shown. */
  isLesson = $state(false);
  /** The tasks that the exercise asks for. */
  wanted = $state.raw<LessonView["wanted"]>([]);
  diagnostics = $state.raw<Diagnostic[]>([]);
  /** The text that is played. */
  yaml = $state("");
  selected = $state<number | null>(null);
  crash = $state("");
  /** Incremented by every change that should be saved. */
  changes = $state(0);

  #sim: Sim;
  #isAsking = false;
  #isStale = false;
  #wantsJump = true;
  #isClosed = false;
  /** Typed lines wait for this: another scenario is being opened, or another line runs. */
  #change: Promise<unknown> = Promise.resolve();

  constructor(clock?: Clock) {
    super();
    this.clock = clock ?? new Clock(this);
    this.terminal = new Terminal(this);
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

  get stops(): NarratorStop[] {
    return this.future?.stops ?? [];
  }

  /** Opens another scenario: lines that are typed meanwhile wait for it. */
  async change<T>(work: () => Promise<T>): Promise<T> {
    this.clock.typing += 1;
    const done = work().finally(() => (this.clock.typing -= 1));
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
    return isPlain ? this.load(yaml, at) : (await import("../experiment")).open(this, yaml, at);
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
    this.selected = this.visit = this.ahead = null;
    this.terminal.reset();
    this.clock.reset(at);
    this.show(frame, "jump");
    return true;
  }

  /** Types a line of the user. A column hands it to the experiment instead. */
  type(line: string, wanted?: number, isPasted?: boolean) {
    return this.terminal.type(line, wanted, isPasted);
  }

  /** Writes a file of the user. A column hands it to the experiment instead. */
  write(file: Named) {
    return this.terminal.write(file);
  }

  /** Asks for a new frame. A jump does not wait for the next animation frame. */
  refresh(motion?: Motion) {
    this.#isStale = true;
    if (motion) this.#wantsJump = motion === "jump";
    if (motion === "jump") this.#look();
  }

  /** Computes all swarms on the page up to a later moment. */
  extend(until: number) {
    for (const { sim } of this.experiment?.columns ?? [this]) void sim.ask("extend", until);
  }

  override show(frame: Frame, motion: Motion) {
    super.show(frame, motion);
    if (motion === "jump") this.terminal.refreshFiles();
  }

  /** Ends the simulation. */
  close() {
    this.#isClosed = true;
    this.terminal.close();
    this.#sim.close();
  }

  #onAhead(found: Ahead) {
    const isShown = (line: Line) => !this.isLesson || (line.kind !== "holds" && line.kind !== "fails");
    const ahead = { ...found, lines: found.lines.filter(isShown) };
    this.ahead = ahead;
    if (ahead.complete) this.terminal.noteDropped(ahead.lines);
  }

  /** Runs once in every animation frame. */
  protected turn(time: number) {
    if (this.active.frame) this.clock.turn(time);
  }

  /**
   * Requests the frame of the present moment, unless one is on its way. A typed line or another scenario
   * brings its own frame: until then this one would belong to another run.
   */
  #look() {
    if (this.#isStale && !this.#isAsking && this.clock.typing === 0 && this.frame && !this.experiment) void this.#ask();
  }

  async #ask() {
    this.#isStale = false;
    this.#isAsking = true;
    const motion = this.#wantsJump ? "jump" : "flow";
    this.#wantsJump = false;
    try {
      this.show(await this.#sim.ask("frame", this.now), motion);
    } finally {
      this.#isAsking = false;
      this.#look();
    }
  }
}
