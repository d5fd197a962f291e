/** The terminal of one swarm: the lines that are typed, their answers, and the files of its machine. */
import type { Clock } from "./clock.svelte";
import type { Named } from "../works/files";
import { t } from "../messages";
import { History, placesOfRun, type Returns, type Standing } from "./history";
import type { Player } from "./player.svelte";
import type { Answer, Effect, LineResult } from "./protocol";
import { settled } from "./sim";

/** How long after the last seek the files of that moment are requested. */
const FILES_MS = 150;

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
  /** Its place in the log; null if it is no step of the run. */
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
  /** Set for a line of the user, unlike one of a page or of an earlier release: see the worker's `type`. */
  isWatched?: boolean;
  /** Set in place of a line: the run is again as it was before this place of the log. See `returnTo`. */
  returnsTo?: number;
}

/** A line that a swarm has answered. */
export interface Entered {
  answer: Answer;
  /** Whether it has become a step of the run. */
  isStep: boolean;
  /** Whether it is more than a look, and so a step of undo. */
  isChange: boolean;
  /** The moment at which it has left the swarm. */
  now: number;
}

/** Tips that are true only where the clock stands between lines. */
export const isAboutClock = ({ code }: { code: string }) => ["tip.clock_stands", "tip.too_early"].includes(code);

const firstWord = (line: string) => line.split(/\s/)[0] ?? "";
const isMove = (line: string) => ["undo", "redo", "goto", "tick", "run", "seed"].includes(firstWord(line));

export class Terminal {
  /** Lines that were typed, for the arrow keys. */
  typed = $state.raw<string[]>([]);
  /** The files at the node where lines are typed. */
  files = $state.raw<Named[]>([]);
  /** The later lines that the last change has replaced. Undo brings them back. */
  dropped = $state.raw<string[]>([]);
  /** Whether a copy of the swarm has printed the answer to the last line. */
  isFromCopy = $state(false);
  /** What a newcomer is told after the last line. */
  tips = $state.raw<Answer["tips"]>([]);
  /** Everything that was typed since the run was opened, also `undo` and what it has taken back. */
  log = $state.raw<Typed[]>([]);
  /** How many lines of the log the swarm has been given, which are all but those that a rewind has taken back. */
  readonly enteredCount = $derived(placesOfRun(this.log).filter((it) => this.log[it]?.returnsTo === undefined).length);
  /** The answers to those lines, by their places in the log. */
  answers = $state<(Answer | undefined)[]>([]);
  /** The lines of the log that are in effect. */
  standing = $state.raw<Standing[]>([]);
  returns = $state.raw<Returns>({});
  readonly places = $derived(new Set(this.standing.map(({ place }) => place)));
  readonly history = $derived(this.log.filter((_, place) => this.places.has(place)));
  /** When the last of those lines has returned. */
  readonly end = $derived(this.history.reduce((end, { to }) => Math.max(end, to), 0));
  #said = $state.raw<Said[]>([]);
  /** The lines with their answers. A step is shown only while it is in effect. */
  readonly said = $derived(this.#said.filter(({ step }) => step === null || this.places.has(step)));
  /** When the last command begins. Another one can run beside it from then on, and replaces nothing. */
  lastCommandAt = 0;
  /** Answers the words of a lesson, such as `hint`; null for any other line. */
  guide: ((line: string) => string | null) | null = null;

  #player: Player;
  #clock: Clock;
  #id = 0;
  #isClosed = false;
  #filesTimer: ReturnType<typeof setTimeout> | undefined;
  #history = new History();
  #lastInputAt = 0;

  constructor(player: Player) {
    this.#player = player;
    this.#clock = player.clock;
  }

  /** Forgets the run before. The arrow keys still bring its lines back. */
  reset() {
    this.#said = [];
    this.files = [];
    this.dropped = [];
    this.tips = [];
    this.log = [];
    this.answers = [];
    this.standing = [];
    this.returns = {};
    this.isFromCopy = false;
    this.lastCommandAt = 0;
    this.#lastInputAt = 0;
    this.#history = new History();
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#filesTimer);
  }

  /** Puts a line among those that the arrow keys bring back. */
  remember(line: string) {
    if (this.typed.at(-1) !== line) this.typed = [...this.typed, line];
  }

  /** Shows a line that the page has answered itself. */
  say(line: string, text: string, isError = false) {
    const { now = 0, prompt = "" } = this.#player.frame ?? {};
    this.#said = [...this.#said, { id: this.#id++, from: now, to: now, line, prompt, text, isError, step: null }];
  }

  /**
   * Types a line, now or at another moment, and plays on to show the outcome. One that is entered at the prompt
   * begins when the line before it has returned. One of a button acts at once, as in a second terminal.
   */
  async type(line: string, wanted?: number, isAtPrompt = false): Promise<Answer | null> {
    const trimmed = line.trim();
    if (!trimmed) return null;
    this.remember(trimmed);
    return this.#player.inTurn(() => this.#type(trimmed, wanted, isAtPrompt));
  }

  async #type(line: string, wanted: number | undefined, isAtPrompt: boolean): Promise<Answer | null> {
    const player = this.#player;
    const clock = this.#clock;
    const place = line === "undo" || line === "redo" ? this.returns[line] : undefined;
    if (place !== undefined) {
      await this.returnTo(place, this.log[place - 1]?.to ?? 0);
      return null;
    }

    const wasPlaying = clock.isPlaying;
    clock.isPlaying = false;

    // Ctrl-C does not wait for what it is to end.
    if (firstWord(line) === "interrupt") clock.forgetQueue();
    const waits = isAtPrompt || (player.isLesson && wasPlaying);
    const present = waits ? Math.max(clock.now, clock.returnsAt) : clock.now;
    const at = Math.max(wanted ?? present, clock.queuedUntil);
    const hasWaited = at > clock.now && !player.experiment;
    const playsWait = hasWaited && !isMove(line);

    // Nothing is awaited between noting the line and moving the clock: a lesson must see both at once.
    const { answer, isStep, now } = player.experiment
      ? await player.experiment.enter(line, at)
      : this.#show(line, at, true, await this.#askWatched(line, at, playsWait));

    if (isMove(line)) clock.forgetQueue();
    else if (isStep) {
      clock.queuedUntil = Math.max(...(player.experiment?.columns ?? [player]).map((it) => it.terminal.lastCommandAt));
      // A lesson has its own patience with a line that does not return.
      if (!player.isLesson) clock.returnsAt = answer.to;
    }

    // A step has run to its end; the page plays it from its beginning.
    const beginsAt = (isStep && hasWaited && this.standing.at(-1)?.beganAt) || answer.from;
    if (playsWait) clock.playToLine(isStep ? beginsAt : answer.to);
    else if (isStep) clock.playFrom(beginsAt);
    else clock.now = now;
    // In an experiment a clock that stands stays, so that the next event lands at the same moment.
    if ((!isStep && !playsWait) || player.experiment) clock.isPlaying = wasPlaying && !isMove(line);
    return answer;
  }

  /** Gives the swarm a line of the user. If the clock has yet to play to that line, the picture must not get ahead. */
  async #askWatched(line: string, at: number, playsWait: boolean): Promise<LineResult> {
    const { sim } = this.#player;
    const result = await sim.ask("type", line, at, true);
    return playsWait && !result.isTraced ? { ...result, frame: await sim.ask("frame", this.#clock.now) } : result;
  }

  /** Gives a line to this swarm, and leaves the clock alone. */
  async enter(line: string, at: number, isWatched = false): Promise<Entered> {
    return this.#show(line, at, isWatched, await this.#player.sim.ask("type", line, at, isWatched));
  }

  #show(line: string, at: number, isWatched: boolean, result: LineResult): Entered {
    const { answer, isTraced, isFromCopy, frame } = result;
    const isChange = result.effect.revision !== this.#history.revision;
    const isStep = this.#note(line, at, this.log.length, result);
    this.#append({ at, to: answer.to, line, undoCount: frame.undoCount, ...(isWatched && { isWatched }) }, isStep);

    this.isFromCopy = isFromCopy && answer.text !== "";
    // Outside of a lesson the clock runs on after a line.
    this.tips = answer.tips.filter((tip) => this.#player.isLesson || !isAboutClock(tip));

    if (isTraced || answer.from !== answer.to) this.#player.changeAfter(at);
    if (!isStep) this.#player.show(frame, "jump");
    this.refreshFiles(3 * FILES_MS);
    return { answer, isStep, isChange, now: frame.now };
  }

  /** Notes a line for a place of the log, with its answer. Returns whether it has become a step of the run. */
  #note(line: string, at: number, place: number, { answer, isTraced, isFromCopy, effect, prompt }: LineResult) {
    const isStep = isTraced && !isMove(line);
    const startsOver = isTraced && firstWord(line) === "seed";
    if (isStep) this.#noteEffect(place, effect, at);
    else if (!isFromCopy) this.#noteEffect(place, { ...effect, beganAt: answer.to }, startsOver ? -1 : Infinity);

    const said: Said = {
      id: this.#id++,
      from: isStep ? answer.from : answer.to,
      to: answer.to,
      line,
      prompt,
      text: answer.request === "load" ? t.loadHere : answer.text,
      isError: answer.exitCode !== 0,
      step: isStep ? place : null,
    };
    this.#said = [...this.#said, said];
    this.answers[place] = answer;
    return isStep;
  }

  #noteEffect(place: number, { revision, beganAt, lastCommandAt, lastInputAt }: Effect, keepsUntil: number) {
    this.#history.note({ place, beganAt }, revision, Math.round(keepsUntil));
    this.lastCommandAt = lastCommandAt;
    this.#lastInputAt = lastInputAt;
  }

  /** Adds what was just noted to the log. A step may have replaced later ones. */
  #append(typed: Typed, isStep: boolean) {
    const saidBefore = this.said;
    this.log = [...this.log, typed];
    this.standing = this.#history.lines;
    this.returns = this.#history.returns;
    this.#player.changes += 1;

    const replaced = saidBefore.filter(({ step }) => isStep && step !== null && !this.places.has(step));
    this.dropped = replaced.map(({ line }) => line);
  }

  /** Writes a file, in place of what it held. That is done after all lines, and replaces none. False if it is refused. */
  write(file: Named): Promise<boolean> {
    const player = this.#player;
    return player.inTurn(() => (player.experiment ?? this).put(file, Math.max(this.#clock.now, this.#lastInputAt)));
  }

  /** Writes a file in this swarm. */
  async put({ name, text }: Named, at: number): Promise<boolean> {
    const { isWritten, effect, frame } = await this.#player.sim.ask("write", name, text, at);
    this.#player.changeAfter(Infinity);
    this.#noteEffect(this.log.length, effect, isWritten ? at : Infinity);
    this.#append({ at, to: frame.now, line: name, text, undoCount: frame.undoCount }, isWritten);

    this.#clock.now = frame.now;
    this.#player.show(frame, "jump");
    await this.#askFiles();
    return isWritten;
  }

  /**
   * Makes the run what it was before a place of the log, with the machine and the variables of the console, and shows
   * a moment of it. The log keeps the later lines, so this is a rewind that can be undone by returning to its own place.
   */
  async returnTo(place: number, at: number) {
    const player = this.#player;
    const { log, said } = this;
    const undoCount = log[place - 1]?.undoCount ?? 0;

    this.#clock.pause();
    await player.load(player.yaml, at);
    await this.repeat([...log, { at, to: at, line: "", undoCount, returnsTo: place }]);
    this.#clock.seek(at);
    player.changes += 1;

    const isRewind = this.returns.undo === log.length;
    const gone = said.filter(({ step }) => isRewind && step !== null && !this.places.has(step));
    this.dropped = gone.map(({ line }) => line);
  }

  /** Types again what was typed before, in a run that has just been opened. */
  async repeat(log: Typed[]) {
    const { sim } = this.#player;

    for (const place of placesOfRun(log)) {
      const { at, line, text, isWatched, returnsTo } = log[place] as Typed;
      if (returnsTo !== undefined) {
        this.#history.noteReturn(log, place);
      } else if (text === undefined) {
        this.#note(line, at, place, await sim.ask("type", line, at, isWatched === true));
      } else {
        const { isWritten, effect, frame } = await sim.ask("write", line, text, at);
        this.#noteEffect(place, effect, isWritten ? at : Infinity);
        this.#player.show(frame, "jump");
      }
    }

    this.log = log;
    this.standing = this.#history.lines;
    this.returns = this.#history.returns;
    this.typed = log.filter(({ line, text }) => line !== "" && text === undefined).map(({ line }) => line);
  }

  async #askFiles() {
    clearTimeout(this.#filesTimer);
    // Files need the second half of the core, and nothing waits for them.
    await settled;
    if (this.#isClosed) return;

    const files = await this.#player.sim.ask("files", Math.max(this.#clock.now, this.#clock.queuedUntil));
    if (files) this.files = files.map(([name, text]) => ({ name, text }));
  }

  /** Requests the files of the present moment, once the user has stopped seeking. */
  refreshFiles(delayMs = FILES_MS) {
    clearTimeout(this.#filesTimer);
    this.#filesTimer = setTimeout(() => void this.#askFiles(), delayMs);
  }
}
