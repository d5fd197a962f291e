/** The line of the console: what Enter, Tab, the arrows and a paste do to it. */
import { withdraw } from "../frame/alerts.svelte";
import { isFile } from "../works/files";
import type { Player } from "../simulation/player.svelte";
import { CLEAR_SCREEN } from "./transcript";
import { texts } from "../works/texts";
import { isOpen, isCommands, placeholder } from "./lines";
import { run } from "./run";

/** The field on the page. */
export interface Field {
  text(): string;
  /** Replaces the text, and selects a part of it. The cursor goes to its end otherwise. */
  fill(text: string, start?: number, end?: number): void;
  field(): HTMLTextAreaElement | undefined;
  onedit(name: string): void;
  onfile(text: string): void;
}

function commonPrefix(words: string[]): string {
  let prefix = words[0] ?? "";
  for (const word of words) {
    while (!word.startsWith(prefix)) prefix = prefix.slice(0, -1);
  }
  return prefix;
}

export class Input {
  /** The completions that are offered, and the one that is marked. */
  words = $state.raw<string[]>([]);
  chosen = $state(0);
  /** What the page says about the last line or paste. */
  note = $state("");

  #player: Player;
  #field: Field;
  /** The part of the line that a completion replaces. */
  #range = { start: 0, end: 0 };
  /** Which earlier line the arrows have recalled; -1 for the line that is being written. */
  #historyIndex = -1;
  /** The line that was being written before an earlier one was recalled. */
  #draft = "";
  /** What a paste has left to be finished; empty once that is entered or deleted. */
  #leftover = "";
  /** How many entered lines wait to be looked at. */
  #enterCount = 0;
  /** The unfinished command that the next waiting line continues. */
  #unfinished = "";
  /** Lines run one after the other; the next one can be typed at once. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(player: Player, field: Field) {
    this.#player = player;
    this.#field = field;
  }

  #inTurn(work: () => Promise<unknown>) {
    this.#player.clock.typing += 1;
    this.#queue = this.#queue
      .then(work)
      .catch((error: unknown) => (this.note = String(error)))
      .finally(() => (this.#player.clock.typing -= 1));
  }

  #run(lines: string[]) {
    return run(this.#player, lines, { edit: this.#field.onedit, note: (text) => (this.note = text) });
  }

  close() {
    this.words = [];
  }

  edited() {
    this.close();
    this.#historyIndex = -1;
    if (this.#field.text() === "") {
      this.note = "";
      this.#leftover = "";
    }
  }

  /** Runs what was in the field, or gives it back if the command goes on in the next line. */
  enter(typed: string) {
    const wasPasted = this.#leftover !== "";
    this.edited();
    // The offer of a plan is about the line that a dropped stack file has left in the field.
    withdraw("plan");
    if (!typed.trim() && this.#enterCount === 0) return;

    this.#enterCount += 1;
    this.#inTurn(async () => {
      const text = this.#unfinished + typed;
      this.#unfinished = "";
      this.note = "";

      const goesOn = await isOpen(this.#player, text).finally(() => (this.#enterCount -= 1));
      if (goesOn && this.#enterCount > 0) this.#unfinished = `${text}\n`;
      else if (goesOn) this.#field.fill(`${text}\n${this.#field.text()}`);
      else if (wasPasted) await this.#runText(`${text}\n`);
      else await this.#run([text]);
    });
  }

  /** Takes what was copied from a page or a terminal: commands, a file, or a word for the line that is there. */
  paste(pasted: string) {
    this.close();
    this.#inTurn(() => this.#takePaste(pasted));
  }

  async #takePaste(pasted: string) {
    const text = pasted.replaceAll("\r\n", "\n");
    const line = this.#field.text();
    const { selectionStart: start = line.length, selectionEnd: end = start } = this.#field.field() ?? {};
    const head = line.slice(0, start);
    const tail = line.slice(end);

    const isInHereDocument = head.includes("<<") && (await isOpen(this.#player, head));
    if (!isInHereDocument && isFile(text)) return this.#field.onfile(pasted);

    const followsLeftover = !isInHereDocument && line !== "" && line === this.#leftover && isCommands(text);
    const replacesLine = head + tail === "";
    const finishesLine = () => !isInHereDocument && tail === "" && /\S\s+\S.*\n/.test(text);

    if (followsLeftover && placeholder(line)) {
      // A line with a placeholder cannot run, and must not keep the next commands from running.
      this.#player.terminal.remember(line);
      this.note = texts.skipped(line.split("\n")[0] ?? "");
      await this.#runText(text, { replacesField: true });
    } else if (followsLeftover) {
      await this.#runText(`${line}\n${text}`, { replacesField: true });
    } else if (replacesLine || finishesLine()) {
      this.note = "";
      await this.#runText(head + text, { replacesField: true });
    } else {
      // A word that is copied from a table often brings the end of its line.
      const word = isInHereDocument || isCommands(text) ? text : text.trim();
      this.#field.fill(head + word + tail, head.length + word.length);
    }
  }

  /**
   * Runs the whole commands of a text, without the prompts that stood before them. The last one is left to be
   * finished if its line has no end; so is everything from the first placeholder on.
   */
  async #runText(text: string, { replacesField = false } = {}) {
    if (replacesField) this.#field.fill("");

    const { commands, rest } = await this.#player.sim.ask("paste", text);
    const endsWithNewline = /\n\s*$/.test(text);
    let leftover = rest || (endsWithNewline ? "" : (commands.pop() ?? ""));
    const gap = placeholder(leftover);
    if (rest && !gap && endsWithNewline) {
      if (await isOpen(this.#player, rest)) leftover += "\n";
      else if (!replacesField) {
        // The command was entered with a mistake in it, which the shell will report.
        commands.push(rest);
        leftover = "";
      }
    }
    this.#leftover = leftover;

    // What was typed meanwhile is a line of its own.
    const typedMeanwhile = this.#field.text();
    const fieldText = gap && typedMeanwhile ? `${leftover}\n${typedMeanwhile}` : leftover + typedMeanwhile;
    if (gap) {
      this.#field.fill(fieldText, gap.at, gap.at + gap.text.length);
      this.note = `${this.note} ${texts.placeholder(gap.text)}`.trim();
    } else if (leftover) this.#field.fill(fieldText);

    await this.#run(commands);
  }

  async complete() {
    const line = this.#field.text();
    const completion = await this.#player.sim.ask("complete", line, this.#field.field()?.selectionStart ?? line.length);
    if (line !== this.#field.text()) return;

    this.#range = { start: completion.start, end: completion.end };
    if (completion.words.length === 1) return this.take(completion.words[0] ?? "");

    const common = commonPrefix(completion.words);
    if (common.length > completion.end - completion.start) this.take(common, true);
    this.words = completion.words;
    this.chosen = 0;
  }

  /** Puts a completion into the line, or the part that all of them share. */
  take(word: string, isPart = false) {
    const line = this.#field.text();
    const { start, end } = this.#range;
    const separator = isPart || word.endsWith("=") ? "" : " ";
    const head = line.slice(0, start) + word + separator;
    this.#field.fill(head + line.slice(end), head.length);

    this.#range = { start, end: start + word.length };
    if (!isPart) this.close();
  }

  /** Handles a key. Returns false if the key is left to the browser. */
  press({ key, code, shiftKey, ctrlKey }: KeyboardEvent): boolean {
    if (code === "KeyL" && ctrlKey) {
      this.#player.terminal.say("", CLEAR_SCREEN);
      return true;
    }

    if (this.words.length > 0) return this.#pressInCompletions(key, shiftKey);
    if (key === "ArrowUp") return this.#recall(-1);
    if (key === "ArrowDown") return this.#recall(1);
    return false;
  }

  #pressInCompletions(key: string, shiftKey: boolean): boolean {
    const count = this.words.length;
    if (key === "Escape") this.close();
    else if (key === "ArrowDown" || (key === "Tab" && !shiftKey)) this.chosen = (this.chosen + 1) % count;
    else if (key === "ArrowUp") this.chosen = (this.chosen + count - 1) % count;
    else if (key === "Enter") this.take(this.words[this.chosen] ?? "");
    else return false;
    return true;
  }

  /** Recalls an earlier or a later line. In a draft of several lines, the arrows move the cursor instead. */
  #recall(direction: 1 | -1): boolean {
    const line = this.#field.text();
    const history = this.#player.terminal.typed;
    const isAtDraft = this.#historyIndex < 0;
    if (isAtDraft) {
      if (line.includes("\n")) return false;
      this.#draft = line;
    }

    const from = isAtDraft ? history.length : this.#historyIndex;
    const to = Math.min(history.length, Math.max(0, from + direction));
    this.#historyIndex = to === history.length ? -1 : to;
    this.#field.fill(history[to] ?? this.#draft);
    return true;
  }
}
