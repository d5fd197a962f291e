/** A run on the page. The player connects it with its worker, the clock and a terminal. */
import { Sim } from "./sim";
import { Clock, type Halt } from "./clock.svelte";
import type { Experiment } from "../experiment/experiment.svelte";
import type { LessonView, Line, NarratorStop } from "../core";
import type { Ahead, Diagnostic, Frame } from "./protocol";
import type { Named } from "../works/files";
import { t } from "../messages";
import { haltsAmong } from "../narrator/halts";
import { lastStop } from "../narrator/sentences";
import { Overview } from "../picture/overview/overview.svelte";
import { Scene } from "../picture/scene.svelte";
import { Sight } from "../picture/sight.svelte";
import { Run, type Motion } from "./run.svelte";
import { Terminal } from "./terminal.svelte";

export const hasVariants = (yaml: string) => /\bvariants["']?\s*:/.test(yaml);

export class Player extends Run {
  readonly clock: Clock;
  readonly terminal: Terminal;
  readonly sight: Sight = new Sight(this);
  readonly overview: Overview = new Overview(this, this.sight);
  readonly scene: Scene = new Scene(this);

  /** What the browser pane is asked for; null while it is closed. */
  visit = $state.raw<{ address: string } | null>(null);
  /** While one is open, its columns are shown. This player then keeps the time, and hands lines on to them. */
  experiment = $state.raw<Experiment | null>(null);
  /** The narrator's stops at which the clock waits. */
  halts: NarratorStop[] = $derived(this.findHalts());
  /** The stop while the picture marks its nodes and tasks. */
  marked = $derived.by(() => (this.isStopRecent && this.pointsOut ? this.stop : undefined));
  /** Whether a learner is at work: nothing that is judged or proposed is shown. */
  isLesson = $state(false);
  /** The tasks that the exercise asks for. */
  wanted = $state.raw<LessonView["wanted"]>([]);
  diagnostics = $state.raw<Diagnostic[]>([]);
  /** The text that is played. */
  yaml = $state("");
  /** The file of the project's scenario that was opened last, unless another file has been opened since. */
  example = $state<string | null>(null);
  /** The task or the node that the sheet explains. */
  selected = $state<number | null>(null);
  selectedNode = $state<number | null>(null);
  crash = $state("");
  /** Incremented by every change that should be saved. */
  changes = $state(0);
  /** Called before the run becomes an experiment. What it returns is called if that succeeds. */
  onquestion: (() => Promise<() => void>) | null = null;

  #sim: Sim;
  #isAsking = false;
  #isStale = false;
  #wantsJump = true;
  #isClosed = false;
  #hasTurn = false;
  #stopWaking: () => void;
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

    this.#stopWaking = $effect.root(() => {
      $effect(() => {
        void [this.clock.isPlaying, this.clock.now, this.clock.typing];
        this.#wake();
      });
    });
  }

  /** Asks for an animation frame. They follow each other only while the clock runs, so a paused page does no work. */
  #wake() {
    if (this.#hasTurn) return;
    this.#hasTurn = true;

    requestAnimationFrame((time) => {
      this.#hasTurn = false;
      if (this.#isClosed) return;

      this.turn(time);
      this.#look();
      if (this.isPlaying) this.#wake();
    });
  }

  /** The machines of a lesson and of an experiment's column are given. */
  get canAddNodes() {
    return !this.isLesson;
  }

  /** Selects a task, or none if it is the selected one. */
  selectTask(task: number) {
    this.selected = this.selected === task ? null : task;
    this.selectedNode = null;
  }

  /** Selects a node, or none if it is the selected one. */
  selectNode(node: number) {
    this.selectedNode = this.selectedNode === node ? null : node;
    this.selected = null;
  }

  get hasSelection() {
    return this.selected !== null || this.selectedNode !== null;
  }

  deselect() {
    this.selected = null;
    this.selectedNode = null;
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

  /**
   * Whether the pictures have caught up with the clock. Frames come from a worker, and so always trail a running clock:
   * then it is enough that they show its last stop.
   */
  get isDrawn(): boolean {
    if (this.experiment) return this.experiment.columns.every((column) => column.isDrawn);
    if (this.isPlaying) return this.stop === lastStop(this.stops, this.now);
    return this.frame?.now === Math.round(this.now);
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
    const { experiment, frame, terminal } = this;
    if (experiment || !frame) return experiment;
    return {
      undoCount: frame.undoCount + Number(terminal.returns.undo !== undefined),
      redoCount: frame.redoCount + Number(terminal.returns.redo !== undefined),
    };
  }

  /** What is open as a file, with everything that was typed. */
  async file(): Promise<string> {
    return this.experiment ? this.yaml : this.#sim.ask("scenario");
  }

  get stops(): NarratorStop[] {
    return this.future?.stops ?? [];
  }

  protected findHalts(): NarratorStop[] {
    return haltsAmong(this.stops, this.lines);
  }

  /** Whether the picture marks what the last stop is about. A lesson points nothing out. */
  protected get pointsOut(): boolean {
    return !this.isLesson;
  }

  get waits(): Halt[] {
    return this.experiment?.waits ?? this.halts;
  }

  /** No sentence follows the last one, so the clock runs on. But verdicts and votes would fade before they are read. */
  get passedWait(): Halt | undefined {
    const last = this.halts.at(-1);
    return last?.scene ? undefined : last;
  }

  /** Whether the run comes from a scenario of the project. */
  get isExample() {
    return this.yaml === this.example;
  }

  /** What is said about the scenario above its events. */
  get description() {
    return this.view?.description ?? "";
  }

  /** Whether the notes among its events were written for this run. */
  get tellsNotes() {
    return true;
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
    this.example = null;
    if (!this.experiment && !hasVariants(yaml)) return this.load(yaml, at);

    const experiments = await import("../experiment");
    return experiments.open(this, yaml, at);
  }

  /** Begins to play what was opened. */
  begin() {
    this.isPlaying = !this.experiment;
    this.experiment?.cue();
  }

  /** Gives this swarm a scenario. False if it has errors. Without a moment, the clock goes on as it is. */
  async load(yaml: string, at: number | null): Promise<boolean> {
    const { diagnostics, frame } = await this.#sim.ask("open", yaml, at ?? this.now);
    this.diagnostics = diagnostics;
    if (!frame) return false;

    this.yaml = yaml;
    this.visit = null;
    this.deselect();
    // A search that was meant for one scenario would hide the services of the next.
    this.overview.search("");
    this.terminal.reset();

    if (at === null) {
      // The script and the timeline stay until the new run is known, or a menu that is open there would close.
      this.changeAfter(Infinity);
      this.refresh();
    } else {
      this.ahead = null;
      this.clock.reset(at);
    }
    this.show(frame, "jump");
    return true;
  }

  /** Types a line of the user. A column hands it to the experiment instead. */
  type(line: string, wanted?: number, isAtPrompt?: boolean) {
    return this.terminal.type(line, wanted, isAtPrompt);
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
    this.#wake();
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
    this.#stopWaking();
    this.terminal.close();
    this.#sim.close();
  }

  #onAhead(computed: Ahead) {
    const isShown = (line: Line) => !this.isLesson || (line.kind !== "holds" && line.kind !== "fails");
    const ahead = { ...computed, lines: computed.lines.filter(isShown) };
    this.ahead = ahead;

    // A clock that stands brings no frame with what the second half of the core knows.
    if (this.frame?.mechanism === null) this.refresh();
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
    if (!this.#isStale || this.#isAsking || this.clock.typing > 0) return;

    const hasPicture = this.frame !== null && !this.experiment;
    if (hasPicture) void this.#ask();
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
