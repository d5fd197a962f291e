/** A Markdown page beside a swarm: which blocks have run, what they have printed, and the way back. */
import type { MarkdownPage, PageBlock, PagePane } from "../core";
import type { Player } from "../simulation/player.svelte";
import type { Typed } from "../simulation/terminal.svelte";
import type { Named } from "../works/files";
import type { Answer } from "../simulation/protocol";

/** How long a block may take on the screen. */
const SHOW_SECONDS = 13;

/** A page of the project by its name, or any other by its text. */
export type Source = { name: string } | { markdown: string };

/** Something that belongs to a block. */
export interface OfBlock {
  /** The index of the block. */
  block: number;
  /** The line of the block. Another release may count blocks differently. */
  line?: number | undefined;
}

/** The reader's own text for a block, with the name of its file. Commands have an empty name. */
export type BlockEdit = OfBlock & Named;

/** A block that has run, with its part of the player's log. */
export interface Run extends OfBlock {
  start: number;
  end: number;
  /** The ways in which the run is not what the page says, in the language in which it was read. */
  warnings?: string[];
  /** The values that its placeholders keep in later blocks. */
  values?: Record<string, string>;
}

/** What a link or the browser's store keeps of a page. */
export interface Reading {
  source: Source;
  /** The scenario that it was read on. Null for a page that is new; version 0.3 stored none. */
  scenario?: string | null;
  log: Typed[];
  runs: Run[];
  edits?: BlockEdit[];
}

/** Types the lines of a block, one after the other. */
export interface Keyboard {
  /** When the next line is typed. */
  now(): number;
  /** Lets time pass before the next line. */
  wait(ns: number): void;
  enter(line: string): Promise<Answer>;
  /** What is kept with the run. */
  notes: Required<Pick<Run, "warnings" | "values">>;
}

/** A step that the page leaves out, and that the main button takes before the next block. */
export interface Repair {
  label: string;
  act: () => unknown;
}

/** The name of the page that is shown step by step, with only the panes that it needs. */
export const TOUR = "first-minute";

export const isTourSource = (source: Source) => "name" in source && source.name === TOUR;

/** The commands of a block, with values for its placeholders. */
export const linesOf = (block: PageBlock, values = block.values) =>
  block.commands.map((pieces) => pieces.map(({ text, placeholder }) => (placeholder && values[text]) || text).join(""));

export class Reader {
  /** The panes that the user has asked for or put away. */
  panes = $state<Partial<Record<PagePane, boolean>>>({});
  edits = $state.raw<BlockEdit[]>([]);
  isBusy = $state(false);
  /** The block that has stopped, whether a placeholder is open in it, and the first value that is offered for that. */
  asking = $state.raw<{ block: number; choice: string | undefined; isOpen: boolean } | null>(null);
  /** What cures the block that has just failed. */
  repair = $state.raw<Repair | null>(null);
  /** What brings back a machine that the next block needs. */
  join = $state.raw<Repair | null>(null);
  /** What the narrator's button does for each block, by the index of the block. */
  readonly starters = new Map<number, () => void>();
  /** The runs whose lines are all in effect, in their order. */
  readonly runs: Run[];
  /** The scenario that the page is read on. */
  readonly yaml: string;
  readonly isTour: boolean;

  /** All runs, since undo and redo can bring one back. */
  #runs = $state.raw<Run[]>([]);
  /** How many paragraphs the first minute has said before a block. */
  #said = $state.raw({ block: 0, count: 0 });

  constructor(
    readonly player: Player,
    readonly page: MarkdownPage,
    readonly source: Source,
  ) {
    this.yaml = player.yaml;
    this.isTour = isTourSource(source);

    const isInEffect = ({ start, end }: Run) => {
      const { log, places } = player.terminal;
      return end <= log.length && log.slice(start, end).every((_, index) => places.has(start + index));
    };
    this.runs = $derived(this.#runs.filter(isInEffect));
  }

  /** The index of the block that is to run next. */
  get next(): number {
    return (this.runs.at(-1)?.block ?? -1) + 1;
  }

  /** Which of the paragraphs before the next block the first minute says. */
  get paragraph(): number {
    return this.#said.block === this.next ? this.#said.count : 0;
  }

  set paragraph(count: number) {
    this.#said = { block: this.next, count };
  }

  /** The index of the block whose effects the picture shows. It is an earlier one while the run is watched again. */
  get present(): number {
    const { terminal, now } = this.player;
    const begun = this.runs.findLast(({ start }) => (terminal.log[start]?.at ?? 0) <= now);
    return this.asking?.block ?? begun?.block ?? 0;
  }

  /** When the last block began that has begun by now. */
  get beganAt(): number {
    const { terminal, now } = this.player;
    const starts = this.runs.map(({ start }) => terminal.log[start]?.at ?? 0);
    return starts.findLast((at) => at <= now) ?? 0;
  }

  get last(): PageBlock | undefined {
    return this.page.blocks[this.next - 1];
  }

  /** When the last block and its pause are over. */
  get #restsAt(): number {
    const end = this.runs.at(-1)?.end ?? 0;
    const returnedAt = this.player.terminal.log[end - 1]?.to ?? 0;
    return returnedAt + (this.last?.pause_ns ?? 0);
  }

  /** When the next block would run. A reader who is faster than the clock skips ahead. */
  get moment(): number {
    return Math.max(this.player.now, this.#restsAt, this.player.terminal.end);
  }

  get reading(): Reading {
    const { source, page, player, edits } = this;
    return { source, scenario: page.scenario, log: player.terminal.log, runs: this.#runs, edits };
  }

  editOf(block: number): BlockEdit | undefined {
    return this.edits.find((edit) => edit.block === block);
  }

  /** Gives a block another text, or with null that of the page again. */
  edit(block: number, edited: Named | null) {
    const others = this.edits.filter((edit) => edit.block !== block);
    this.edits = edited ? [...others, { block, line: this.page.blocks[block]?.line, ...edited }] : others;
    this.player.changes += 1;
  }

  /** The values that placeholders have had in other blocks. A block that runs again asks for its own again. */
  valuesBefore(block: number): Record<string, string> {
    const others = this.runs.filter((run) => run.block !== block);
    return Object.fromEntries(others.flatMap(({ values }) => Object.entries(values ?? {})));
  }

  shows(pane: PagePane): boolean {
    const isNeeded = this.runs.some(({ block }) => this.page.blocks[block]?.show.includes(pane));
    return this.panes[pane] ?? (isNeeded || (!this.isTour && pane !== "console"));
  }

  /** Runs commands for a block, after writing a file. False if that cannot be written. */
  async run(block: number, machine: string | null, lines: string[], file?: { name: string; text: string }) {
    const { player } = this;
    const home = player.machine;
    const isAway = !!machine && machine !== home;

    let isWritten = true;
    await this.record(block, async ({ now, enter }) => {
      if (isAway) await enter(`on ${machine}`);
      isWritten = !file || (await player.terminal.put(file, now()));
      for (const line of isWritten ? lines : []) {
        await enter(line);
        player.terminal.remember(line);
      }
      if (isAway && home) await enter(`on ${home}`);
      return isWritten;
    });
    return isWritten;
  }

  /** Keeps what a function types as a run of a block, unless it returns false. */
  async record(block: number, type: (keyboard: Keyboard) => Promise<boolean>) {
    if (this.isBusy) return;

    const { player, moment } = this;
    const start = player.terminal.log.length;
    const line = this.page.blocks[block]?.line;

    let earliest = moment;
    const now = () => Math.max(earliest, player.terminal.log.at(-1)?.to ?? 0);
    const wait = (ns: number) => {
      earliest = now() + ns;
    };
    const notes: Keyboard["notes"] = { warnings: [], values: {} };
    const enter = async (typed: string) => (await player.terminal.enter(typed, now())).answer;

    this.isBusy = true;
    return player.inTurn(async () => {
      try {
        player.clock.pause();
        const isRun = (await type({ now, wait, enter, notes })) && player.terminal.log.length > start;
        if (isRun) this.#runs = [...this.#runs, { block, line, start, end: player.terminal.log.length, ...notes }];

        // What the reader types or presses meanwhile must not replace the rest of the block.
        player.clock.queuedUntil = player.isLesson ? now() : player.terminal.lastCommandAt;
        player.clock.returnsAt = player.terminal.end;
        player.clock.hurry(moment, this.#restsAt, SHOW_SECONDS);
        // In a lesson, time stands still while the learner reads.
        if (player.isLesson) player.clock.stopAt = this.#restsAt;
      } finally {
        this.isBusy = false;
      }
    });
  }

  /** Takes back a block and all that came after it. Undo brings that back. */
  rewind(block: number) {
    const { player } = this;
    const { terminal } = player;
    return player.inTurn(async () => {
      const start = this.runs.find((run) => run.block === block)?.start;
      if (start === undefined) return;

      await terminal.returnTo(start, terminal.log[start]?.at ?? 0);
      if (!this.isTour) return;

      // The first minute returns to the question that the block has answered, and has no console to warn in.
      this.paragraph = Infinity;
      terminal.dropped = [];
      player.isPlaying = true;
    });
  }

  /** Types again what was typed, in a swarm that has just been opened. */
  async resume({ log, runs }: Omit<Reading, "source">, at: number) {
    this.#runs = runs;
    await this.player.terminal.repeat(log);
    this.player.clock.seek(at);
  }
}
