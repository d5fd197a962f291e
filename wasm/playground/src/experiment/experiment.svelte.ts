/** An open experiment: its file, and a column for each variant. The core makes every change to the file. */
import type { Component } from "svelte";
import { alert, show, withdraw } from "../frame/alerts.svelte";
import type { ExperimentEdit, ExperimentTexts, ExperimentView, StoryView, VariantNumber } from "../core";
import type { Named } from "../works/files";
import { Player } from "../simulation/player.svelte";
import type { Entered } from "../simulation/terminal.svelte";
import type { Ahead } from "../simulation/protocol";
import { settled } from "../simulation/sim";
import type { Halt } from "../simulation/clock.svelte";
import { frame } from "../frame/state.svelte";
import { first, shownTitle } from "../examples/scenarios";
import { lastStop } from "../narrator/sentences";
import { Column } from "./column.svelte";
import { combinedEntry, combinedFuture, emptyAnswer, isWorthReading } from "./combined";
import { nameWith, nounOf, shownName } from "./names";
import { Outcomes } from "./outcomes.svelte";
import { speechAt } from "./speech";
import { script } from "./steps";
import { reason, texts } from "./texts";
import { NO_TEXTS, translated, withoutTextsOf } from "./written";

export const COLUMN_COUNT_MAX = 4;
/** How long before something happens the page begins to play it. */
export const LEAD_NS = 2e9;

/** What draws an experiment. The page finds it here, so that the first picture need not load it. */
export interface Parts {
  Board: Component<{ experiment: Experiment; leave: () => Promise<void> }>;
  Script: Component<{ experiment: Experiment; onsearch: () => void }>;
  Telling: Component<{ experiment: Experiment }>;
  Details: Component<{ experiment: Experiment }>;
  Target: Component<{ experiment: Experiment; choosesLines: boolean }>;
  questionAfter: (name: string) => string | undefined;
}

/** The files that undo and redo lead to, the next one last. */
interface Revisions {
  undo: string[];
  redo: string[];
}

/** Checks a value from the browser's store, which can hold anything. */
function areRevisions(value: unknown): value is Revisions {
  const { undo, redo } = (value ?? {}) as Partial<Revisions>;
  return [undo, redo].every((files) => Array.isArray(files) && files.every((file) => typeof file === "string"));
}

export class Experiment {
  view = $state.raw<ExperimentView>({ question: null, hides_outcomes: false, variants: [] });
  /** What the author has written: the question, the measure, the notes and the conclusion. */
  written = $state.raw<ExperimentTexts>(NO_TEXTS);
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
  /** The latest moment that the clock has reached. */
  reached = $state(0);
  /** Whether the conclusion has taken the clock back to the moment at which the variants differ most. */
  isRecalling = $state(false);
  readonly outcomes = new Outcomes();

  /** The runs that the columns play, with their stops; null until they are known. */
  playback = $derived(this.outcomes.isStale ? null : this.outcomes.playback);
  /** The clock waits at the question, at each stop, and at the conclusion. */
  waits: Halt[] = $derived.by(() => {
    if (!this.playback) return [];
    const { opening_ns, stops, conclusion_ns } = this.playback;
    return [{ at_ns: opening_ns }, ...stops, { at_ns: conclusion_ns }];
  });

  /** Whether the conclusion is told. */
  isOver = $derived.by(
    () => this.playback !== null && (this.isRecalling || this.lead.now >= this.playback.conclusion_ns),
  );
  /** The stop that is told. A step that was just typed has its stop a moment later, and none until then. */
  stop = $derived.by(() => {
    const { now } = this.lead;
    const stop = this.isOver ? undefined : lastStop(this.playback?.stops ?? [], now);
    const isOld = this.steps.some(({ line }) => (stop?.at_ns ?? 0) < line.at_ns && line.at_ns <= now);
    return isOld ? undefined : stop;
  });
  /** What is said at that stop. */
  speech = $derived.by(() =>
    this.stop && !this.isHidden ? speechAt(this.stop, this.view.variants.length) : undefined,
  );
  /** Whether the answers are still held back: the run has begun at its question, and has not yet ended. */
  isAsking = $state(false);

  steps = $derived(script(this.columns.map((column) => column.ahead)));
  isHidden = $derived(this.columns.some((column) => column.isHidden));
  /** What lies ahead of all columns together. */
  ahead: Ahead | null = $derived.by(() => {
    const futures = this.columns.flatMap((column) => column.ahead ?? []);
    if (futures.length < this.columns.length) return null;

    const future = combinedFuture(futures);
    const knowsStops = this.playback !== null || this.outcomes.failure !== "";
    const end = Math.max(future.end, this.playback?.conclusion_ns ?? 0);
    return { ...future, end, complete: future.complete && knowsStops };
  });

  #files = $state<Revisions>({ undo: [], redo: [] });
  /** The file from which the columns were opened. */
  #openedYaml = "";
  /** The sessions of the variants that have no column. */
  #unseenSessions: string[] = [];
  /** The text that the lead's own swarm was opened with. */
  #leadYaml: string;
  /** Whether the columns were opened anew for another seed, and so no longer stem from `#openedYaml`. */
  #hasReplayed = false;
  /** Where the page has put the clock. A learner who moves it from there has started. */
  #restsAt = 0;
  #openedAt = 0;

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

  /** The file's question, or else its title. */
  get question() {
    const { question, is_outdated } = this.written;
    return question && !is_outdated ? translated(question) : shownTitle(this.title ?? "");
  }

  /** Whether the columns play another ending than that of the file's run, or of the one that the core has chosen. */
  get playsOtherEnding() {
    const seed = this.playback?.seed ?? null;
    return seed !== null && seed !== this.outcomes.chosenSeed;
  }

  /** The file's conclusion; empty if it has none, or if that need not be true of the runs that are played. */
  get conclusion() {
    const { conclusion, is_outdated } = this.written;
    return conclusion && !is_outdated && !this.playsOtherEnding ? translated(conclusion) : "";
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

  /** What a work stores, so that undo and redo go on after a reload. */
  get session(): Revisions {
    return $state.snapshot(this.#files);
  }

  resume(session: unknown) {
    if (areRevisions(session)) this.#files = structuredClone(session);
  }

  /** When the question is asked: the scene is set, and nothing is given away. */
  get opening(): number {
    return this.outcomes.playback?.opening_ns ?? 0;
  }

  /** Is called when the clock has moved, or the stops have become known. */
  follow() {
    const { lead, playback } = this;
    this.reached = Math.max(this.reached, lead.now);
    if (!playback) return;

    const { stops, conclusion_ns, contrast_ns } = playback;
    // Who opens an experiment in the middle of its run has come for what it shows there.
    const hasBegunLater = this.#openedAt >= (stops[0]?.at_ns ?? Infinity);
    if (hasBegunLater || lead.now >= conclusion_ns) this.isAsking = false;

    if (lead.isPlaying || lead.now !== contrast_ns) this.isRecalling = false;
    // The next line is meant to follow those that were typed.
    const hasLaterLines = this.columns.some(({ terminal }) => terminal.log.some(({ at }) => at > contrast_ns));
    if (!lead.isPlaying && lead.now === conclusion_ns && contrast_ns < conclusion_ns && !hasLaterLines) {
      this.isRecalling = true;
      lead.clock.seek(contrast_ns);
    }
  }

  /** Goes to the stop before. From the conclusion, that is the last one. */
  goBack() {
    const { lead, isRecalling, playback } = this;
    this.isRecalling = false;
    if (isRecalling) lead.clock.seek(playback?.stops.at(-1)?.at_ns ?? this.opening);
    else if (lead.now > this.opening) lead.clock.goBack();
  }

  cue() {
    this.isCued = true;
  }

  /** Goes to the opening and waits there, unless the user has moved the clock. */
  start() {
    this.isCued = false;
    if (this.lead.now === 0) this.#restAtOpening();
  }

  #restAtOpening() {
    this.#restsAt = this.opening;
    this.lead.clock.seek(this.opening);
  }

  /** Says in the file whether the outcomes are hidden. The pictures would show them too, and go back to the opening. */
  hide(hide: boolean) {
    if (hide) {
      this.lead.clock.pause();
      this.#restAtOpening();
    }
    return this.edit({ hide });
  }

  /** Shows the outcomes here, and plays how they come about. The file still hides them. */
  reveal() {
    for (const column of this.columns) column.reveal();
    this.lead.isPlaying = true;
  }

  /** Shows a file for the first time. It asks its question before it answers. */
  open(yaml: string, at: number) {
    this.#openedAt = at;
    this.isAsking = true;
    return this.show(yaml, at);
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
    const written = await lead.sim.ask("texts", yaml);
    const columns = await this.#load(view, at);

    this.#setColumns(columns, view);
    this.view = view;
    this.numbers = numbers;
    this.written = written;
    this.#restsAt = at;
    this.#hasReplayed = false;
    this.#noteOpened(yaml, view);

    if (lead.experiment !== this) lead.experiment?.end();
    lead.experiment = this;
    lead.clock.stopAt = Infinity;
    void this.#adopt(yaml).then(() => this.#playChosenRun(yaml));
  }

  /** Replaces the columns with those of a new view. What was revealed stays so, unless the class has to guess anew. */
  #setColumns(columns: Column[], view: ExperimentView) {
    const hasOtherCount = columns.length !== this.columns.length;
    const asksAnew = hasOtherCount || view.hides_outcomes !== this.view.hides_outcomes;

    for (const column of columns) {
      column.name = shownName(view.variants[column.index]?.name ?? "");
      if (asksAnew) column.isHidden = view.hides_outcomes;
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
   * Lets the columns play the run that the core has chosen. A run that the user has started to watch or has typed
   * into, or that "Break it" has found, stays.
   */
  #playChosenRun(yaml: string) {
    return this.lead.inTurn(async () => {
      const { lead, outcomes, columns } = this;
      const isCurrent = lead.experiment === this && lead.yaml === yaml && outcomes.isFinal;
      const hasStarted = lead.isPlaying || lead.now !== this.#restsAt;
      const isTypedInto = columns.some((column) => column.terminal.log.length > 0);
      if (!isCurrent || hasStarted || isTypedInto || this.watched) return;

      if (outcomes.chosenSeed !== null) await this.#playSeed(outcomes.chosenSeed);
    });
  }

  /** Gives all columns their runs with one seed, or else those of the file. The clock stays as it is. */
  async #playSeed(seed: number | null) {
    const { lead, outcomes } = this;
    const { variants } = await lead.sim.ask("variants", lead.yaml);
    this.#hasReplayed = true;

    const loads = this.columns.map(async (column) => {
      const yaml = seed === null ? variants[column.index]?.yaml : await outcomes.replay(column.index, seed);
      if (yaml) await column.load(yaml, null);
    });
    await Promise.all([...loads, outcomes.follow(seed)]);
  }

  /** Free play goes on after the first minute and after a reload, where it is no longer known as an example. */
  get #example() {
    return this.lead.example ?? first.yaml;
  }

  /** Returns a file after some edits. An example loses its expectations as soon as its runs change. */
  #edited(yaml: string, edits: ExperimentEdit[]): Promise<string> {
    const { sim } = this.lead;
    const changesRuns = edits.some((edit) => "add" in edit || "share" in edit || "sessions" in edit);
    return sim.ask("edit", yaml, changesRuns ? [{ drop_expectations_of: this.#example }, ...edits] : edits);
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
    const edited = await this.#edited(before, edits);
    await this.show(this.lead.experiment ? edited : await this.#withoutExampleTexts(edited));
    this.#recordChange(before);
  }

  /** The texts of an example are about its own story, and no part of a question that is asked on its swarm. */
  async #withoutExampleTexts(yaml: string): Promise<string> {
    const { sim } = this.lead;
    const written = await sim.ask("texts", yaml);
    const own = withoutTextsOf(written, await sim.ask("texts", this.#example));

    const isSame = own.notes.length === written.notes.length && own.conclusion === written.conclusion;
    return isSame ? yaml : sim.ask("setTexts", yaml, own);
  }

  /** Replaces the title and the texts, as one step of undo. Throws what the core has against them. */
  rewrite(title: string | null, written: ExperimentTexts) {
    return this.lead.inTurn(async () => {
      const { sim, yaml } = this.lead;
      const titled = title === null ? yaml : await sim.ask("edit", yaml, [{ question: title }]);
      await this.show(await sim.ask("setTexts", titled, written));
      this.#recordChange(yaml);
    });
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

  /** Plays the runs with a seed from their opening. Without one, those are the runs of the file. */
  replay(seed: number | null) {
    return this.attempt(async () => {
      this.lead.clock.pause();
      await this.#playSeed(seed);
      this.lead.clock.seek(this.opening);
      this.lead.isPlaying = true;
    });
  }

  /** Returns all columns to the runs of the file, which are the only ones that lines may change. */
  async #endReplays() {
    if (!this.#hasReplayed) return;
    this.#hasReplayed = false;

    // The tasks may move to other nodes now, which would look like an effect of the line.
    const playsOtherRun = (this.outcomes.playback?.seed ?? null) !== null;
    if (playsOtherRun) show({ about: "experiment", text: texts.backToOwn, choices: [], isNews: true, details: [] });

    await Promise.all([this.#reopenColumns(), this.outcomes.follow(null)]);
  }

  /** Whether a line, or else a written file, changes a column before something that was typed in it. */
  async #wouldReplaceLines(at: number, line?: string): Promise<boolean> {
    for (const { terminal, sim } of this.columns) {
      const hasLaterLines = terminal.lastCommandAt > at;
      if (hasLaterLines && (line === undefined || (await sim.ask("isChange", line, at)))) return true;
    }
    return false;
  }

  /** Opens the columns from the file. What was typed in them is then a step, which an earlier event leaves in place. */
  async #reopenColumns() {
    const { yaml, sim, now } = this.lead;
    const machines = this.columns.map(({ machine }) => machine);
    const view = await sim.ask("variants", yaml);
    await this.#load(view, now);
    this.#noteOpened(yaml, view);

    for (const [index, column] of this.columns.entries()) {
      const machine = machines[index];
      if (machine && machine !== column.machine) await column.terminal.enter(`on ${machine}`, now);
    }
  }

  /** Gives a line to the chosen column, or to all at the same moment. It has returned when it has in all. */
  async enter(line: string, at: number): Promise<Entered> {
    for (const column of this.columns) column.terminal.remember(line);

    if (line === "undo" || line === "redo") {
      await this.#undoOrRedo(line);
      return { answer: emptyAnswer(at), isStep: false, isChange: false, now: this.lead.now };
    }

    if (await this.#wouldReplaceLines(at, line)) await this.#reopenColumns();
    const entries = await this.#inEachSwarm(
      (swarm) => swarm.terminal.enter(line, at, true),
      ({ isStep, isChange }) => (isStep && isChange) || /^seed\s/.test(line),
    );
    if (entries.some(isWorthReading)) frame.openConsole();

    return combinedEntry(entries, at, this.lead.yaml);
  }

  /** Writes a file where lines go. */
  async put(file: Named, at: number): Promise<boolean> {
    if (await this.#wouldReplaceLines(at)) await this.#reopenColumns();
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
      const yaml = await this.#edited(this.#openedYaml, [{ sessions: [...sessions, ...this.#unseenSessions] }]);
      this.written = await lead.sim.ask("texts", yaml);
      void this.#adopt(yaml);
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
