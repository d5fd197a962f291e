/** The terminal of one swarm: the lines that are typed, their answers, and the files of its machine. */
import type { Clock } from "./clock.svelte";
import type { Line } from "../core";
import type { Named } from "../works/files";
import { t } from "../messages";
import type { Player } from "./player.svelte";
import type { Answer, Questions } from "./protocol";
import { settled } from "./sim";

/** How long after the last seek the files of that moment are requested. */
const FILES_MS = 150;
/** The core can begin a line up to so long after it was typed, and the next one must not overtake it. */
const START_NS = 2e6;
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

/** Tips that are true only where the clock stands between lines. */
export const isAboutClock = ({ code }: { code: string }) => ["tip.clock_stands", "tip.too_early"].includes(code);

const firstWord = (line: string) => line.split(/\s/)[0] ?? "";
const isMove = (line: string) => ["undo", "redo", "goto", "tick", "run", "seed"].includes(firstWord(line));

export class Terminal {
  said = $state.raw<Said[]>([]);
  /** Lines that were typed, for the arrow keys. */
  typed = $state.raw<string[]>([]);
  /** The files at the node where lines are typed. */
  files = $state.raw<Named[]>([]);
  /** Later lines that were dropped, because another one was typed before them. */
  dropped = $state.raw<string[]>([]);
  /** What a newcomer is told after the last line. */
  tips = $state.raw<Answer["tips"]>([]);
  /** Everything that was typed since the run was opened. */
  log = $state.raw<Typed[]>([]);
  /** Called after a line has become a step at a moment, which discards the lines that were to follow. */
  onstep: ((at: number) => Promise<void>) | null = null;
  /** Answers the words of a lesson, such as `hint`; null for any other line. */
  guide: ((line: string) => string | null) | null = null;

  #player: Player;
  #clock: Clock;
  #id = 0;
  #isClosed = false;
  #filesTimer: ReturnType<typeof setTimeout> | undefined;
  /** The lines that were later than the one typed last. */
  #later: Line[] = [];

  constructor(player: Player) {
    this.#player = player;
    this.#clock = player.clock;
  }

  /** Forgets the run before. The arrow keys still bring its lines back. */
  reset() {
    this.said = [];
    this.files = [];
    this.dropped = [];
    this.tips = [];
    this.log = [];
    this.#later = [];
    this.onstep = null;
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
    this.said = [...this.said, { id: this.#id++, from: now, to: now, line, prompt, text, isError, step: null }];
  }

  /** Types a line, now or at another moment, and plays on to show the outcome. The next one waits for a pasted one. */
  async type(line: string, wanted?: number, isPasted = false): Promise<Answer | null> {
    const trimmed = line.trim();
    if (!trimmed) return null;
    this.remember(trimmed);
    return this.#player.inTurn(() => this.#type(trimmed, wanted, isPasted));
  }

  async #type(line: string, wanted: number | undefined, isPasted: boolean): Promise<Answer> {
    const wasPlaying = this.#clock.isPlaying;
    this.#clock.isPlaying = false;

    // Ctrl-C does not wait for what it is to end.
    if (firstWord(line) === "interrupt") this.#clock.queuedUntil = 0;
    const present = wasPlaying ? Math.max(this.#clock.now, this.#clock.returnsAt) : this.#clock.now;
    const at = Math.max(wanted ?? present, this.#clock.queuedUntil);

    // Nothing is awaited between noting the line and moving the clock: a lesson must see both at once.
    const { answer, isStep, now } = this.#player.experiment
      ? await this.#player.experiment.enter(line, at)
      : this.#note(line, at, await this.#player.sim.ask("type", line, at));
    if (isStep && !this.#player.isLesson && !this.#player.experiment) await this.onstep?.(at);

    // A lesson has its own patience with a line that does not return.
    const letsNextBegin = this.#player.isLesson || (!isPasted && ONLY_WAITS.test(line));
    const waits = answer.to - at > START_NS;
    if (isMove(line)) this.#clock.queuedUntil = 0;
    else this.#clock.queuedUntil = waits && letsNextBegin ? at : answer.to;

    // A step has run to its end; the page plays it from its beginning.
    if (isStep) this.#clock.playFrom(answer.from);
    else this.#clock.now = now;
    // In an experiment a clock that stands stays, so that the next line lands at the same moment.
    if (!isStep || this.#player.experiment) this.#clock.isPlaying = wasPlaying && !isMove(line);
    return answer;
  }

  /** Gives a line to this swarm, and leaves the clock alone. */
  async enter(line: string, at: number): Promise<Entered> {
    return this.#note(line, at, await this.#player.sim.ask("type", line, at));
  }

  #note(line: string, at: number, { answer, isTraced, prompt, frame }: ReturnType<Questions["type"]>): Entered {
    this.dropped = [];
    const isStep = isTraced && !isMove(line);
    // Outside of a lesson the clock runs on after a line.
    this.tips = answer.tips.filter((tip) => this.#player.isLesson || !isAboutClock(tip));

    // A step leaves the console when it is taken back, or replaced by an earlier one.
    const stays = ({ step, from }: Said) => step === null || (step <= frame.undoCount && !(isStep && from > at));
    this.said = [
      ...this.said.filter(stays),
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

    if (isTraced || answer.from !== answer.to) this.#player.changeAfter(at);
    this.log = [...this.log, { at, to: answer.to, line, undoCount: frame.undoCount }];
    this.#player.changes += 1;
    this.#later = isStep ? this.#player.lines.filter((event) => event.kind === "command" && event.at_ns > at) : [];

    if (!isStep) this.#player.show(frame, "jump");
    this.refreshFiles(3 * FILES_MS);
    return { answer, isStep, now: frame.now };
  }

  /** Writes a file at the present moment, in place of what it held. False if the node refuses it. */
  write(file: Named): Promise<boolean> {
    return this.#player.inTurn(() =>
      (this.#player.experiment ?? this).put(file, Math.max(this.#clock.now, this.#clock.queuedUntil)),
    );
  }

  /** Writes a file in this swarm. */
  async put({ name, text }: Named, at: number): Promise<boolean> {
    const frame = await this.#player.sim.ask("write", name, text, at);
    this.#player.changeAfter(Infinity);
    this.log = [...this.log, { at, to: frame.now, line: name, text, undoCount: frame.undoCount }];
    this.#player.changes += 1;

    this.#clock.now = frame.now;
    this.#player.show(frame, "jump");
    await this.#askFiles();
    return frame.isWritten;
  }

  /** Types again what was typed in this run before. Returns the answers by their places in the log. */
  async repeat(log: Typed[]): Promise<Answer[]> {
    const answers: Answer[] = [];
    for (const [place, { at, line, text }] of log.entries()) {
      if (text === undefined) {
        const { answer } = await this.#player.sim.ask("type", line, at);
        answers[place] = answer;
      } else {
        const frame = await this.#player.sim.ask("write", line, text, at);
        this.#player.show(frame, "jump");
      }
    }

    this.log = log;
    this.typed = log.filter((entry) => entry.text === undefined).map((entry) => entry.line);
    return answers;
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

  /** Finds the later lines that the complete run no longer has. */
  noteDropped(lines: Line[]) {
    if (this.#later.length === 0) return;

    const known = new Set(lines.map((line) => `${line.at_ns} ${line.text}`));
    this.dropped = this.#later.filter((line) => !known.has(`${line.at_ns} ${line.text}`)).map((line) => line.text);
    this.#later = [];
  }
}
