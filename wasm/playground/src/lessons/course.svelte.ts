/**
 * The course: its lessons, what the learner has solved, and the lesson that is open. The core judges: after each
 * line, a copy of the swarm is played to the end of the lesson.
 */
import type { AccountEntry, Goal, LessonView, Prediction } from "../core";
import { language } from "../messages";
import { Reader } from "../pages/reader.svelte";
import type { Player } from "../simulation/player.svelte";
import { saveText } from "../works/save";
import { digest } from "../works/digest";
import { storeProgress } from "./store-progress";
import { texts as common } from "../works/texts";
import { demonstration } from "./demonstration";
import { files } from "./files";
import { kept, merge, type Attempt, type Help, type Progress } from "./progress";
import { texts } from "./texts";

/** How long the swarm is watched after a line that changed it, and after any other. Then the clock stands. */
const WATCH_NS = 5e9;
const REST_NS = 0.5e9;
/** How long a line is awaited: one that never returns must not use up the time of the lesson. */
const PATIENCE_NS = 15e9;
/** How long the rest of a lesson, or the run that answers a question, may take on the page. */
const SHOW_SECONDS = 10;

export interface Lesson extends LessonView {
  /** Its name in the address; empty for one that is not of the project. */
  name: string;
  yaml: string;
}

/** The question before a lesson: the answer that was chosen, and the run that shows which one is right. */
interface Guess extends Prediction {
  chosen: number;
}

/** The key under which the attempt at a lesson is stored. A teacher's lesson has no name, so its text is hashed. */
const keyOf = ({ name, yaml }: Lesson) => name || `own:${digest(yaml)}`;

export class Course {
  lessons = $state.raw<Lesson[]>([]);
  progress = $state.raw<Progress>(kept());
  isListed = $state(false);
  /** Whether the page for teachers is shown. */
  isForTeachers = $state(false);
  /** Whether a lesson is being made. */
  isMaking = $state(false);
  current = $state.raw<Lesson | null>(null);
  /** Whether the question before the lesson has to be answered first. */
  isAsking = $state(false);
  /** The demonstration, while it is shown. Nothing of it is judged or kept. */
  demo = $state.raw<Reader | null>(null);
  guess = $state.raw<Guess | null>(null);
  /** How the goals end if nothing more is typed; null before the first line. */
  goals = $state.raw<Goal[] | null>(null);
  /** Whether the lines that are in effect reach all goals. A later line can end that. */
  isSolved = $state(false);
  /** Whether no solution of the lesson works any more, although no goal is lost. */
  isAstray = $state(false);
  /** What has happened in the lesson, once that is solved. */
  account = $state.raw<AccountEntry[]>([]);
  hintCount = $state(0);
  /** Whether the solution is shown. */
  hasSolution = $state(false);
  /** A game against the clock, which runs while the learner types; `over` once it is won or lost. */
  race = $state<"off" | "running" | "over">("off");
  /** When the line that solved the lesson was typed. */
  solvedAt = $state(0);

  #player: () => Player;
  /** The last moment at which the goals could still be reached. */
  #reachableAt = 0;
  #judgedAt = 0;
  /** Counts the judgements, so that the result of an outdated one is dropped. */
  #judgement = 0;
  #help: Help = { hints: 0, solution: false };
  /** The attempts that the store has not taken yet. */
  #unstored: Record<string, Attempt> = {};
  /** The player's count of changes when the attempt was opened or last saved. */
  #changes = 0;

  constructor(
    player: () => Player,
    private onopen: (name: string) => void,
  ) {
    this.#player = player;
    addEventListener("pagehide", () => this.save());
    addEventListener("storage", () => {
      this.#refresh();
      this.#followOtherTab();
    });
  }

  /** Reads the lessons, once. */
  async prepare() {
    if (this.lessons.length > 0) return;

    const { sim } = this.#player();
    await sim.complete();
    const views = await Promise.all(files.map(({ yaml }) => sim.ask("lesson", yaml, language)));
    this.lessons = files.map((file, index) => ({ ...file, ...(views[index] as LessonView) }));
  }

  get next(): Lesson | null {
    const place = this.lessons.findIndex((lesson) => lesson.name === this.current?.name);
    return place < 0 ? null : (this.lessons[place + 1] ?? null);
  }

  /** The moment at which the learner is: now, or when the last line has returned. */
  get moment(): number {
    const player = this.#player();
    const ends = player.terminal.history.map(({ at, to }) => Math.min(to, at + PATIENCE_NS));
    return Math.max(player.now, player.terminal.lastCommandAt, ...ends);
  }

  /** The first goal that is missed: one that is lost before one that is only open. */
  get missed(): Goal | null {
    const firstGoal = (state: Goal["state"]) => this.goals?.find((goal) => goal.state === state);
    return firstGoal("lost") ?? firstGoal("open") ?? null;
  }

  /** Opens a lesson where it was left. False if there is none with this name. */
  async open(name: string): Promise<boolean> {
    const newest = this.lessons.find((lesson) => lesson.name === name);
    if (!newest) return false;

    const attempt = this.progress.attempts[name];
    const lesson = attempt?.log.length ? await this.#revision(newest, attempt.revision ?? 1) : newest;
    if (!(await this.#begin(lesson))) return false;

    this.isAsking = lesson.question !== "" && !attempt?.isAnswered;
    this.hintCount = attempt?.hints ?? 0;
    await this.#showQuestion(lesson);
    if (attempt?.log.length) await this.#resume(attempt);
    return true;
  }

  /** Turns the clock back to before the event that the question is about. */
  async #showQuestion({ yaml }: Lesson) {
    if (this.isAsking) this.#player().clock.seek(await this.#player().sim.ask("questionAt", yaml));
  }

  /** Types an attempt again, and goes to where it was left. */
  async #resume({ log, at }: Attempt) {
    await this.#player().terminal.repeat(log);
    this.#player().clock.seek(at);
    // A lesson panel that was there already has judged the log before the clock was set.
    await this.#judge(this.moment);
  }

  /** Work goes on in the revision in which it was begun. */
  async #revision(newest: Lesson, revision: number): Promise<Lesson> {
    if (revision === newest.revision) return newest;

    const { earlier } = await import("./earlier");
    const yaml = earlier(newest.name, revision);
    if (!yaml) return newest;

    const view = await this.#player().sim.ask("lesson", yaml, language);
    return { name: newest.name, yaml, ...view };
  }

  /** Opens a lesson of a teacher. */
  async openText(yaml: string): Promise<boolean> {
    const view = await this.#player().sim.ask("lesson", yaml, language);

    const lesson = { name: "", yaml, ...view };
    const attempt = this.progress.attempts[keyOf(lesson)];
    if (!(await this.#begin(lesson))) return false;

    this.isAsking = view.question !== "" && !attempt?.isAnswered;
    this.hintCount = attempt?.hints ?? 0;
    await this.#showQuestion(lesson);
    if (attempt?.log.length) await this.#resume(attempt);
    return true;
  }

  async #begin(lesson: Lesson): Promise<boolean> {
    const player = this.#player();
    player.isPlaying = false;
    player.isLesson = true;
    if (!(await player.open(lesson.yaml, lesson.begins_ns))) return false;

    player.clock.speed = 1;
    player.terminal.guide = (line) => this.#guide(line);
    this.#changes = player.changes;

    this.current = lesson;
    this.guess = null;
    this.goals = null;
    this.isAstray = false;
    this.isSolved = false;
    this.demo = null;
    this.hintCount = 0;
    this.hasSolution = false;
    this.account = [];

    const { help, hints = 0 } = this.progress.attempts[keyOf(lesson)] ?? {};
    this.#help = { hints: Math.max(hints, Number(help?.hints) || 0), solution: help?.solution === true };
    void player.sim.ask("noteHelp", this.#help.hints, this.#help.solution);

    this.race = "off";
    this.#judgedAt = lesson.begins_ns;
    this.#reachableAt = lesson.begins_ns;
    this.#judgement += 1;
    return true;
  }

  /** Answers the words that `swarmlab learn` has, too. */
  #guide(line: string): string | null {
    const lesson = this.current;
    if (!lesson) return null;

    switch (line) {
      case "exercise":
      case "task":
      case "goal":
        return lesson.task;
      case "hint":
        return this.#nextHint(lesson);
      case "solution":
        this.showSolution();
        return lesson.solution.join("\n");
      case "next":
        if (this.next) this.onopen(this.next.name);
        else this.isListed = true;
        return "";
      case "lessons":
        this.isListed = true;
        return "";
      case "reset":
        this.restart();
        return "";
      default:
        return null;
    }
  }

  #nextHint(lesson: Lesson): string {
    const hint = lesson.hints[this.hintCount];
    if (hint === undefined) return texts.noMoreHints;

    this.showHint();
    return `${texts.hintOf(this.hintCount, lesson.hints.length)}: ${hint}`;
  }

  showHint() {
    this.hintCount += 1;
    this.#noteHelp();
  }

  showSolution() {
    this.hasSolution = true;
    this.#noteHelp();
  }

  #noteHelp() {
    this.#help = {
      hints: Math.max(this.#help.hints, this.hintCount),
      solution: this.#help.solution || this.hasSolution,
    };
    void this.#player().sim.ask("noteHelp", this.#help.hints, this.#help.solution);
    this.save();
  }

  /** The swarm of the page becomes the start of a new lesson. */
  make() {
    this.leave();
    this.isListed = false;
    this.isMaking = true;
  }

  /** Closes the lesson, as when another scenario is opened. */
  leave() {
    this.#player().isLesson = false;
    this.current = null;
    this.race = "off";
    this.isAsking = false;
    this.demo = null;
  }

  /** Whether the question waits for its answer. */
  get isPredicting(): boolean {
    return this.isAsking && !this.guess && !this.demo;
  }

  get isShowing(): boolean {
    return this.demo !== null;
  }

  /** Opens the demonstration, and runs its first step. */
  async show() {
    const lesson = this.current;
    const player = this.#player();
    if (!lesson) return;

    const markdown = demonstration(lesson.demo, lesson.captions, language);
    const page = await player.inTurn(() => player.sim.ask("page", markdown));
    if (this.current !== lesson || this.demo) return;

    // The demonstration needs the cluster as the lesson gives it. The learner's work comes back afterwards.
    this.save();
    if (player.terminal.log.length > 0) await player.change(() => this.#begin(lesson));

    this.demo = new Reader(player, page, { markdown });
    await this.demo.run(0, null, lesson.demo.slice(0, 1));
  }

  /** Ends the demonstration, and returns to what the learner had typed. */
  endShow() {
    this.#reopen();
  }

  /** Opens the lesson again with its stored attempt. */
  #reopen() {
    const lesson = this.current;
    if (lesson) void this.#player().change(() => (lesson.name ? this.open(lesson.name) : this.openText(lesson.yaml)));
  }

  /** Takes over what another tab has typed in this lesson. The next line here would otherwise replace that. */
  #followOtherTab() {
    const { changes, terminal } = this.#player();
    const hasUnsaved = changes !== this.#changes;
    if (!this.current || this.isShowing || this.race === "running" || hasUnsaved) return;

    const stored = this.progress.attempts[keyOf(this.current)]?.log ?? terminal.log;
    if (JSON.stringify(stored) !== JSON.stringify(terminal.log)) this.#reopen();
  }

  /** Begins the lesson again in its newest revision, without what was typed. */
  restart() {
    const lesson = this.lessons.find(({ name }) => name === this.current?.name) ?? this.current;
    if (lesson) void this.#player().change(() => this.#begin(lesson).then(() => this.save(true)));
  }

  /** Begins the lesson again, against the clock. */
  startRace() {
    const lesson = this.current;
    if (!lesson) return;
    void this.#player().change(async () => {
      if (await this.#begin(lesson)) this.race = "running";
    });
  }

  /** The lesson goes on from here with a clock that waits. */
  stopRace() {
    this.race = "off";
    this.#player().clock.pause();
  }

  /** Called when the clock stands and no line is on its way. In a race it may only stand when the time is up. */
  async keepRacing() {
    const player = this.#player();
    const deadline = this.current?.countdown_ns ?? 0;
    if (this.race !== "running") return;
    if (player.now < deadline) return player.clock.playUntil(deadline, Infinity);

    this.race = "over";
    player.clock.playUntil(deadline + WATCH_NS, Infinity);
    await this.#judge(this.moment);
  }

  /** Plays what the question is about. */
  async answer(chosen: number) {
    const lesson = this.current;
    const player = this.#player();
    if (!lesson) return;

    const prediction = await player.sim.ask("prediction", lesson.yaml);
    if (!prediction || this.current !== lesson) return;

    await player.change(() => player.open(prediction.yaml, player.now));
    this.guess = { ...prediction, chosen };
    player.clock.playUntil(prediction.ends_ns, SHOW_SECONDS);
  }

  /** The question is answered: the lesson begins. */
  learn() {
    this.isAsking = false;
    this.restart();
  }

  /** Called when a line was typed: judges it. */
  async judgeLine() {
    const player = this.#player();
    const [last, before] = player.terminal.log.toReversed();
    if (!this.current || !last || this.isAsking || this.isShowing) return;

    const hasChanged = last.undoCount !== (before?.undoCount ?? 0);
    if (player.isPlaying) player.clock.returnsAt = this.moment;
    if (player.isPlaying && this.race !== "running") {
      const watchedUntil = hasChanged ? last.at + WATCH_NS : 0;
      player.clock.playUntil(Math.max(this.moment + REST_NS, watchedUntil), SHOW_SECONDS);
    }

    await this.#judge(this.moment);
  }

  /** Called when the clock stands: if the learner let it run, something may have been decided. */
  async judgeMoment() {
    const { now } = this.#player();
    if (!this.current || this.isAsking || this.isSolved || this.race === "running") return;
    if (now > this.#judgedAt + WATCH_NS) await this.#judge(this.moment);
  }

  async #judge(at: number) {
    if (this.isShowing || !this.current) return;

    const judgement = ++this.#judgement;
    const goals = await this.#player().sim.ask("goals", language, at);
    if (judgement !== this.#judgement) return;

    this.goals = goals;
    this.#judgedAt = at;
    if (this.missed?.state !== "lost") this.#reachableAt = at;
    this.isAstray = false;

    if (this.missed === null) {
      if (!this.isSolved) this.#solve(at);
      const account = await this.#player().sim.ask("account", language, at);
      if (judgement === this.#judgement) this.account = account;
      return;
    }

    this.isSolved = false;

    // In a race, the next line must not wait for the search for a repair.
    if (this.missed.state === "lost" || this.race === "running") return;
    const changeCount = this.#player().terminal.log.at(-1)?.undoCount;
    if (!changeCount) return;

    const isRepairable = await this.#player().sim.ask("isRepairable", at);
    if (judgement === this.#judgement) this.isAstray = !isRepairable;
  }

  #solve(at: number) {
    const { name, ends_ns } = this.current as Lesson;
    this.isSolved = true;
    this.solvedAt = this.#player().terminal.log.at(-1)?.at ?? at;
    this.race = this.race === "running" ? "over" : "off";

    if (name && !this.progress.solved.includes(name)) {
      this.progress = { ...this.progress, solved: [...this.progress.solved, name] };
    }
    this.save();

    // Playing the rest of the lesson shows that the solution holds.
    this.#player().clock.playUntil(Math.max(ends_ns, at + WATCH_NS), SHOW_SECONDS);
  }

  /** Back to where the goals can still be reached: takes back a line, or else turns back the clock. */
  async undo() {
    if (this.race === "over") this.race = "off";

    const player = this.#player();
    const last = player.terminal.history.at(-1);
    const isLineToBlame = last && last.at >= this.#reachableAt && last.undoCount > 0;
    if (isLineToBlame) {
      await player.type("undo");
      return;
    }

    player.isPlaying = false;
    player.clock.seek(this.#reachableAt);
    await this.#judge(this.#reachableAt);
  }

  /** Keeps the progress in the browser. `isNew` if the lesson was begun again. */
  save(isNew = false) {
    const lesson = this.current;
    const { changes } = this.#player();
    const { log } = this.#player().terminal;

    if (lesson && !this.isAsking && !this.isShowing) {
      const key = keyOf(lesson);
      const stored = kept().attempts[key]?.log ?? log;
      // A tab in which nothing was typed must not take back what another one has done.
      if (isNew || changes !== this.#changes || JSON.stringify(stored) === JSON.stringify(log)) {
        this.#unstored[key] = {
          log,
          at: this.moment,
          hints: this.hintCount,
          help: this.#help,
          isAnswered: true,
          revision: lesson.revision,
        };
      }
      this.#changes = changes;
    }

    this.#keep();
  }

  /** Adds what other tabs have stored. */
  #refresh() {
    this.progress = merge({ solved: this.progress.solved, attempts: this.#unstored }, kept());
  }

  #keep() {
    this.#refresh();
    const choices = () => [{ label: common.saveToFile, act: () => this.download() }];
    if (storeProgress(this.progress, choices, () => this.#keep())) this.#unstored = {};
  }

  download() {
    saveText("swarmlab-progress.json", JSON.stringify(this.progress));
  }

  /** Adds the progress of another browser. */
  take(other: Progress) {
    const solved = other.solved.filter((name) => this.lessons.some((lesson) => lesson.name === name));
    this.#refresh();
    this.progress = merge(this.progress, { ...other, solved });
    this.#unstored = { ...this.progress.attempts };
    this.#keep();
  }
}
