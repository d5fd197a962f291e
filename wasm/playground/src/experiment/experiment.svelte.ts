/** An open experiment: its file, and a column for each variant. The core makes every change to the file. */
import type { Component } from "svelte";
import { alert, withdraw } from "../frame/alerts.svelte";
import type { ExperimentEdit, ExperimentView, StoryView, VariantNumber } from "../core";
import type { Named } from "../works/files";
import { Player } from "../simulation/player.svelte";
import type { Entered } from "../simulation/terminal.svelte";
import type { Ahead } from "../simulation/protocol";
import { settled } from "../simulation/sim";
import { exampleWith } from "../examples/expectations.svelte";
import { load, shownTitle } from "../examples/scenarios";
import { frame } from "../frame/state.svelte";
import { premise } from "./premises";
import { classroom } from "./classroom.svelte";
import { Column } from "./column.svelte";
import { combinedEntry, combinedFuture, emptyAnswer, isWorthReading } from "./combined";
import { nameWith, nounOf, shownName } from "./names";
import { Outcomes } from "./outcomes.svelte";
import { script } from "./steps";
import { reason, texts } from "./texts";

export const COLUMN_COUNT_MAX = 4;
/** How long before something happens the page begins to play it. */
export const LEAD_NS = 2e9;

/** What draws an experiment. The page finds it here, so that the first picture need not load it. */
export interface Parts {
  Board: Component<{ experiment: Experiment; leave: () => Promise<void> }>;
  Script: Component<{ experiment: Experiment; onsearch: () => void }>;
  Details: Component<{ experiment: Experiment }>;
  Target: Component<{ experiment: Experiment; choosesLines: boolean }>;
}

export class Experiment {
  view = $state.raw<ExperimentView>({ question: null, hides_outcomes: false, variants: [] });
  columns = $state.raw<Column[]>([]);
  /** The numbers that can be dragged. */
  numbers = $state.raw<VariantNumber[]>([]);
  /** The only column that lines go to; null for all. */
  chosen = $state.raw<Column | null>(null);
  /** The column whose console and events are shown. */
  active = $state.raw<Column | null>(null);
  /** Set while it shows what "Break it" has found, and the user has changed nothing. */
  watched = $state.raw<{ story: StoryView | undefined } | null>(null);

  /** Whether it goes to its opening as soon as that is known. */
  isCued = $state(false);
  readonly outcomes = new Outcomes();

  steps = $derived(script(this.columns.map((column) => column.lines)));
  isHidden = $derived(this.columns.some((column) => column.isHidden));
  /** What lies ahead of all columns together. */
  ahead: Ahead | null = $derived.by(() => {
    const futures = this.columns.flatMap((column) => column.ahead ?? []);
    return futures.length < this.columns.length ? null : combinedFuture(futures);
  });

  /** The files that undo and redo lead to. */
  #files = $state({ undo: [] as string[], redo: [] as string[] });
  /** The file from which the columns were opened. */
  #openedYaml = "";
  /** The sessions of the variants that have no column. */
  #unseenSessions: string[] = [];
  /** The text that the lead's own swarm was opened with. */
  #leadYaml: string;
  /** Whether a column was opened anew by a click on an outcome, and so no longer stems from `#openedYaml`. */
  #hasReplayed = false;

  /** `origin` is the file of the lead's own swarm, if the experiment is made from that. It waits there unchanged. */
  constructor(
    readonly lead: Player,
    readonly parts: Parts,
    readonly origin = "",
  ) {
    this.#leadYaml = lead.yaml;
  }

  get title() {
    return this.view.question;
  }

  /** What one has to know before guessing the outcome. For a question of the user's, that is the question. */
  get premise() {
    return premise(this.title) ?? shownTitle(this.title ?? "");
  }

  get consoleHint() {
    return this.chosen ? texts.runsIn(this.chosen.name) : texts.runsInAll;
  }

  get undoCount() {
    return this.#files.undo.length;
  }

  get redoCount() {
    return this.#files.redo.length;
  }

  /** Shortly before the first step that meets running tasks: the scene is set, and nothing is given away. */
  get opening(): number {
    const starts = this.columns.flatMap(
      ({ series }) => series[0]?.series.find((point) => point.available > 0)?.at_ns ?? [],
    );
    const step = this.steps.find(({ line }) => line.at_ns > Math.max(0, ...starts));
    return Math.max(0, (step?.line.at_ns ?? 0) - LEAD_NS);
  }

  cue() {
    this.isCued = true;
  }

  /** Plays from the opening, unless the user has moved the clock. It waits there while the outcomes are hidden. */
  start() {
    this.isCued = false;
    if (this.lead.now > 0) return;
    this.lead.clock.seek(this.opening);
    this.lead.isPlaying = !this.isHidden;
  }

  /** Says in the file whether the outcomes are hidden. The pictures would show them too, and go back to the opening. */
  hide(hide: boolean) {
    if (hide) {
      this.lead.clock.pause();
      this.lead.clock.seek(this.opening);
    }
    return this.edit({ hide });
  }

  /** Shows the outcomes here, and plays how they come about. The file still hides them. */
  reveal() {
    for (const column of this.columns) column.isHidden = false;
    this.lead.isPlaying = true;
  }

  /** Puts a file on the page. One without variants ends the experiment. Throws if it has errors. */
  async show(yaml: string, at = this.lead.now) {
    const { lead } = this;
    if (this.origin && yaml === this.origin) return this.back();

    const view = await lead.sim.ask("variants", yaml);
    if (view.variants.length === 0) {
      if (!(await lead.load(yaml, at))) throw new Error(lead.diagnostics[0]?.message);
      return lead.experiment?.end();
    }

    await settled;
    const numbers = await lead.sim.ask("numbers", yaml);
    const columns = await this.#load(view, at);

    this.#setColumns(columns, view);
    this.view = view;
    this.numbers = numbers;
    this.#noteOpened(yaml, view);

    if (lead.experiment !== this) lead.experiment?.end();
    lead.experiment = this;
    lead.clock.stopAt = Infinity;
    void this.#adopt(yaml).then(() => this.#playHeadlines(yaml));
  }

  /** Replaces the columns with those of a new view. What was revealed stays so, unless the class has to guess anew. */
  #setColumns(columns: Column[], view: ExperimentView) {
    const hasGrown = columns.length > this.columns.length;
    const hasOtherCount = columns.length !== this.columns.length;
    const asksAnew = hasOtherCount || view.hides_outcomes !== this.view.hides_outcomes;

    for (const column of columns) {
      column.name = shownName(view.variants[column.index]?.name ?? "");
      if (asksAnew) column.isHidden = view.hides_outcomes || (hasGrown && classroom.guessesFirst);
    }

    for (const removed of this.columns.slice(columns.length)) removed.close();
    if (hasOtherCount) {
      this.chosen = null;
      this.active = columns[0] ?? null;
    }
    this.columns = columns;
  }

  #noteOpened(yaml: string, { variants }: ExperimentView) {
    this.#openedYaml = yaml;
    this.#unseenSessions = variants.slice(COLUMN_COUNT_MAX).map((variant) => variant.yaml);
  }

  /** Returns a loaded column for each variant. Those that are there keep their workers. */
  async #load({ variants }: ExperimentView, at: number): Promise<Column[]> {
    const loads = variants.slice(0, COLUMN_COUNT_MAX).map(async ({ yaml }, index) => {
      const column = this.columns[index] ?? new Column(this.lead, index);
      column.terminal.typed = this.lead.terminal.typed;
      column.seed = null;
      return { column, isLoaded: await column.load(yaml, at) };
    });

    const results = await Promise.all(loads);
    const failed = results.find(({ isLoaded }) => !isLoaded);
    if (!failed) return results.map(({ column }) => column);

    for (const { column } of results.slice(this.columns.length)) column.close();
    throw new Error(failed.column.diagnostics[0]?.message);
  }

  /** Makes a file the present one, and computes its outcomes. */
  #adopt(yaml: string) {
    this.lead.yaml = yaml;
    return this.outcomes.find(yaml, this.view.variants.length);
  }

  /**
   * Lets each column play the outcome that its answer names first. A run that the user has typed into, or that
   * "Break it" has found, is the one that they want to see, and stays.
   */
  #playHeadlines(yaml: string) {
    return this.lead.inTurn(async () => {
      const { lead, outcomes, columns } = this;
      const isCurrent = () => lead.experiment === this && lead.yaml === yaml && outcomes.isFinal;
      if (this.watched || columns.some((column) => column.terminal.log.length > 0)) return;

      for (const column of columns) {
        const seed = outcomes.headlineSeed(column.index);
        if (seed === null || !isCurrent()) continue;

        const run = await outcomes.replay(column.index, seed);
        if (run && isCurrent() && (await column.load(run, null))) column.seed = seed;
      }
    });
  }

  /** Returns a file after some edits. An example loses its expectations as soon as its runs change. */
  async #edited(yaml: string, edits: ExperimentEdit[]): Promise<string> {
    const changesRuns = edits.some((edit) => "add" in edit || "share" in edit || "sessions" in edit);
    const name = exampleWith(this.lead.title);
    const example = changesRuns && name ? await load(name) : null;

    const allEdits = example === null ? edits : [{ drop_expectations_of: example }, ...edits];
    return this.lead.sim.ask("edit", yaml, allEdits);
  }

  end() {
    for (const column of this.columns) column.close();
    this.outcomes.close();
    this.lead.experiment = null;
  }

  /** Back to the swarm that it was made from. */
  back() {
    this.end();
    this.lead.yaml = this.#leadYaml;
    this.lead.clock.seek(this.lead.now);
  }

  /** Does something after the lines that were typed before, and tells the user if it fails. */
  attempt(work: () => Promise<void>): Promise<void> {
    withdraw("experiment");
    return this.lead.inTurn(work).catch((why: unknown) => alert("experiment", texts.refused(reason(why))));
  }

  edit(edit: ExperimentEdit) {
    return this.attempt(() => this.apply([edit]));
  }

  /** Changes the file, as one step of undo. */
  async apply(edits: ExperimentEdit[]) {
    const before = this.lead.experiment ? this.lead.yaml : this.origin;
    await this.show(await this.#edited(before, edits));
    this.#recordChange(before);
  }

  /** Gives a number another value, and names its variant after that. A drag that `goesOn` is one step of undo. */
  setNumber(number: VariantNumber, value: number, goesOn: boolean) {
    return this.attempt(async () => {
      const { sim, yaml } = this.lead;
      const { name = "", changes = [] } = this.view.variants[number.variant] ?? {};

      const edits: ExperimentEdit[] = [
        { rename: [number.variant, nameWith({ ...number, value }, this.numbers, changes)] },
      ];
      // A question that only repeats the name of the variant would keep the old number.
      if (this.title === texts.question(name)) edits.push({ question: texts.otherNumber(nounOf(number)) });

      const changed = await sim.ask("setNumber", yaml, number.variant, number.changes[0] ?? 0, value);
      await this.show(await sim.ask("edit", changed, edits));

      const beforeDrag = goesOn ? this.#files.undo.pop() : undefined;
      this.#recordChange(beforeDrag ?? yaml);
    });
  }

  #recordChange(before: string) {
    this.#files = { undo: [...this.#files.undo, before], redo: [] };
    this.watched = null;
    this.lead.changes += 1;
  }

  choose(column: Column | null) {
    this.chosen = column;
    this.look(column);
  }

  /** Shows the console and the events of a column. Lines never go only to one whose console is not shown. */
  look(column: Column | null) {
    if (!column) return;
    for (const other of this.columns) if (other !== column) other.deselect();
    this.active = column;
    if (this.chosen) this.chosen = column;
  }

  /** Plays a run with some outcome in its column. Without a seed, that is the run of the file. */
  replay(column: Column, seed: number | null) {
    return this.attempt(async () => {
      const { lead, opening } = this;
      lead.clock.pause();

      const { variants } = await lead.sim.ask("variants", lead.yaml);
      const yaml = seed === null ? variants[column.index]?.yaml : await this.outcomes.replay(column.index, seed);
      this.#hasReplayed = true;
      if (yaml && (await column.load(yaml, opening))) column.seed = seed;
      lead.clock.seek(opening);
      lead.isPlaying = true;
    });
  }

  /** Returns all columns to the runs of the file, which are the only ones that lines may change. */
  async #endReplays() {
    if (!this.#hasReplayed && this.columns.every((column) => column.seed === null)) return;
    this.#hasReplayed = false;

    const { yaml, sim, now } = this.lead;
    const view = await sim.ask("variants", yaml);
    await this.#load(view, now);
    this.#noteOpened(yaml, view);
  }

  /** Gives a line to the chosen column, or to all at the same moment. It has returned when it has in all. */
  async enter(line: string, at: number): Promise<Entered> {
    for (const column of this.columns) column.terminal.remember(line);

    if (line === "undo" || line === "redo") {
      await this.#undoOrRedo(line);
      return { answer: emptyAnswer(at), isStep: false, now: this.lead.now };
    }

    const entries = await this.#inEachSwarm(
      (swarm) => swarm.terminal.enter(line, at),
      ({ isStep }) => isStep || /^seed\s/.test(line),
    );
    if (entries.some(isWorthReading)) frame.openConsole();

    return combinedEntry(entries, at, this.lead.yaml);
  }

  /** Writes a file where lines go. */
  async put(file: Named, at: number): Promise<boolean> {
    const written = await this.#inEachSwarm((swarm) => swarm.terminal.put(file, at), Boolean);
    return written.every(Boolean);
  }

  async #undoOrRedo(word: "undo" | "redo") {
    const file = this.#files[word].pop();
    if (file === undefined) return this.active?.terminal.say(word, texts.nothingTo[word], true);

    this.#files[word === "undo" ? "redo" : "undo"].push(this.lead.yaml);
    await this.show(file);
    this.lead.changes += 1;
  }

  /** Does the same in each swarm that lines go to, and puts what that has changed into the file. */
  async #inEachSwarm<T>(act: (swarm: Player) => Promise<T>, isChange: (result: T) => boolean): Promise<T[]> {
    const { lead, chosen } = this;
    await this.#endReplays();

    const results = await Promise.all((chosen ? [chosen] : this.columns).map(act));
    if (!results.some(isChange)) return results;

    const sessions = await Promise.all(this.columns.map((column) => column.file()));
    if (!chosen) await this.#inEachUnseen(act);

    try {
      const before = lead.yaml;
      void this.#adopt(await this.#edited(this.#openedYaml, [{ sessions: [...sessions, ...this.#unseenSessions] }]));
      this.#recordChange(before);
    } catch (why) {
      // The columns never show what the file does not hold.
      alert("experiment", texts.refused(reason(why)));
      await this.show(lead.yaml);
    }
    return results;
  }

  async #inEachUnseen(act: (swarm: Player) => Promise<unknown>) {
    if (this.#unseenSessions.length === 0) return;

    const spare = new Player();
    const node = this.active?.machine;

    for (const [index, yaml] of this.#unseenSessions.entries()) {
      if (!(await spare.load(yaml, this.lead.now))) continue;
      if (node) await spare.terminal.enter(`on ${node}`, this.lead.now);
      await act(spare);
      this.#unseenSessions[index] = await spare.file();
    }

    spare.close();
  }
}
