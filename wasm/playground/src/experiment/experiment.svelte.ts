/** An open experiment: its file, and a column for each variant. The core makes every change to the file. */
import type { Component } from "svelte";
import { alert, withdraw } from "../frame/alerts.svelte";
import type { ExperimentEdit, ExperimentView, StoryView, VariantNumber } from "../core";
import type { Named } from "../works/files";
import { Player } from "../simulation/player.svelte";
import type { Entered } from "../simulation/terminal.svelte";
import type { Ahead } from "../simulation/protocol";
import { NO_SURVEY } from "../simulation/survey";
import { settled } from "../simulation/sim";
import { exampleWith, hasAddedExpectations, withoutExpectations } from "../examples/expectations";
import { load, shownTitle } from "../examples/scenarios";
import { frame } from "../frame/state.svelte";
import { premise } from "./premises";
import { classroom } from "./classroom.svelte";
import { Column } from "./column.svelte";
import { nameWith, nounOf, shownName } from "./names";
import { Outcomes } from "./outcomes.svelte";
import { script } from "./steps";
import { reason, texts } from "./texts";

export const COLUMN_COUNT_MAX = 4;
/** How long before something happens the page begins to play it. */
export const LEAD_NS = 2e9;
const INSTANT_NS = 50e6;
/** A line begins at most this long after it is typed. */
const DELAY_NS = 1e6;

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

  steps = $derived(script(this.columns.map((one) => one.lines)));
  isHidden = $derived(this.columns.some((one) => one.isHidden));
  /** What lies ahead of all columns together. */
  ahead: Ahead | null = $derived.by(() => {
    const all = this.columns.flatMap((one) => one.ahead ?? []);
    if (all.length < this.columns.length) return null;
    return {
      end: Math.max(0, ...all.map((one) => one.end)),
      quiet: all.every((one) => one.quiet),
      complete: all.every((one) => one.complete),
      tooLarge: all.some((one) => one.tooLarge),
      lines: all.flatMap((one) => one.lines).sort((a, b) => a.at_ns - b.at_ns),
      series: [],

      stops: all
        .flatMap((one) => one.stops)

        .sort((a, b) => a.at_ns - b.at_ns),
      messages: [],
      pulse: [],
      survey: NO_SURVEY,
    };
  });

  /** The files that undo and redo lead to. */
  #files = $state({ undo: [] as string[], redo: [] as string[] });
  /** The file from which the columns were opened. */
  #opened = "";
  /** The sessions of the variants that have no column. */
  #unseen: string[] = [];
  /** The text that the lead's own swarm was opened with. */
  #leadYaml: string;
  /** Whether a column was opened anew by a click on an outcome, and so no longer stems from `#opened`. */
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
      ({ series }) => series[0]?.series.find((one) => one.available > 0)?.at_ns ?? [],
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
    const isNew = columns.length > this.columns.length;
    const isAsked = view.hides_outcomes !== this.view.hides_outcomes || columns.length !== this.columns.length;
    for (const column of columns) {
      column.name = shownName(view.variants[column.index]?.name ?? "");
      if (isAsked) column.isHidden = view.hides_outcomes || (isNew && classroom.guessesFirst);
    }
    for (const gone of this.columns.slice(columns.length)) gone.close();
    if (columns.length !== this.columns.length) [this.chosen, this.active] = [null, columns[0] ?? null];
    [this.view, this.columns, this.numbers] = [view, columns, numbers];
    this.#unseen = view.variants.slice(COLUMN_COUNT_MAX).map((one) => one.yaml);
    if (lead.experiment !== this) lead.experiment?.end();
    lead.experiment = this;
    lead.clock.stopAt = Infinity;
    this.#opened = yaml;
    void this.#take(yaml).then(() => this.#playHeadlines(yaml));
  }

  /** A column for each variant. Those that are there keep their workers. */
  async #load({ variants }: ExperimentView, at: number): Promise<Column[]> {
    const loads = variants.slice(0, COLUMN_COUNT_MAX).map(async ({ yaml }, index) => {
      const column = this.columns[index] ?? new Column(this.lead, index);
      column.terminal.typed = this.lead.terminal.typed;
      column.seed = null;
      return { column, isLoaded: await column.load(yaml, at) };
    });
    const all = await Promise.all(loads);
    const wrong = all.find(({ isLoaded }) => !isLoaded);
    if (!wrong) return all.map(({ column }) => column);
    for (const { column } of all.slice(this.columns.length)) column.close();
    throw new Error(wrong.column.diagnostics[0]?.message);
  }

  #take(yaml: string) {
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
    const edited = await this.lead.sim.ask("edit", yaml, edits);

    const name = exampleWith(this.lead.title);
    const example = changesRuns && name ? await load(name) : null;
    if (example === null) return edited;

    // A user's file can keep the title of an example. An empty edit lets the core write the example in the same style.
    const rewritten = await this.lead.sim.ask("edit", example, [{ share: [] }]);
    return hasAddedExpectations(edited, rewritten) ? edited : withoutExpectations(edited);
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
    this.#changed(before);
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
      this.#changed((goesOn && this.#files.undo.pop()) || yaml);
    });
  }

  #changed(before: string) {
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
    this.chosen &&= column;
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
    this.#unseen = view.variants.slice(COLUMN_COUNT_MAX).map((one) => one.yaml);
    this.#opened = yaml;
  }

  /** Gives a line to the chosen column, or to all at the same moment. It has returned when it has in all. */
  async enter(line: string, at: number): Promise<Entered> {
    for (const column of this.columns) column.terminal.remember(line);
    const answer = {
      text: "",
      exitCode: 0,
      hasFailed: false,
      from: at,
      to: at,
      request: null,
      path: null,
      content: null,
      tips: [],
    };
    if (line === "undo" || line === "redo") {
      await this.#turn(line);
      return { answer, isStep: false, now: this.lead.now };
    }
    const all = await this.#each(
      (swarm) => swarm.terminal.enter(line, at),
      ({ isStep }) => isStep || /^seed\s/.test(line),
    );
    // An answer of one line to a step only confirms it.
    if (
      all.some(
        ({ answer: { text, exitCode }, isStep }) => exitCode !== 0 || (isStep ? text.trim().includes("\n") : text),
      )
    )
      frame.openConsole();
    const to = Math.max(...all.map((one) => one.answer.to));
    const first = all[0]?.answer ?? answer;
    // A clock that stands still shows the outcome of a line that takes next to no time.
    const from = to - at < INSTANT_NS ? to : Math.max(first.from, at + DELAY_NS);
    return {
      // `save` writes the whole experiment.
      answer: { ...first, from, to, content: this.lead.yaml },
      isStep: all.some((one) => one.isStep),
      now: Math.max(...all.map((one) => one.now)),
    };
  }

  /** Writes a file where lines go. */
  async put(file: Named, at: number): Promise<boolean> {
    return (await this.#each((swarm) => swarm.terminal.put(file, at), Boolean)).every(Boolean);
  }

  async #turn(word: "undo" | "redo") {
    const file = this.#files[word].pop();
    if (file === undefined) return this.active?.terminal.say(word, texts.nothingTo[word], true);
    this.#files[word === "undo" ? "redo" : "undo"].push(this.lead.yaml);
    await this.show(file);
    this.lead.changes += 1;
  }

  /** Does the same in each swarm that lines go to, and puts what that has changed into the file. */
  async #each<T>(act: (swarm: Player) => Promise<T>, isChange: (result: T) => boolean): Promise<T[]> {
    const { lead, chosen } = this;
    await this.#endReplays();
    const results = await Promise.all((chosen ? [chosen] : this.columns).map(act));
    if (!results.some(isChange)) return results;
    const sessions = await Promise.all(this.columns.map((one) => one.file()));
    if (!chosen) await this.#eachUnseen(act);
    try {
      const before = lead.yaml;
      void this.#take(await this.#edited(this.#opened, [{ sessions: [...sessions, ...this.#unseen] }]));
      this.#changed(before);
    } catch (why) {
      // The columns never show what the file does not hold.
      alert("experiment", texts.refused(reason(why)));
      await this.show(lead.yaml);
    }
    return results;
  }

  async #eachUnseen(act: (swarm: Player) => Promise<unknown>) {
    if (this.#unseen.length === 0) return;
    const spare = new Player();
    const node = /(\S+)\$\s*$/.exec(this.active?.frame?.prompt ?? "")?.[1];
    for (const [index, yaml] of this.#unseen.entries()) {
      if (!(await spare.load(yaml, this.lead.now))) continue;
      if (node) await spare.terminal.enter(`on ${node}`, this.lead.now);
      await act(spare);
      this.#unseen[index] = await spare.file();
    }
    spare.close();
  }
}
