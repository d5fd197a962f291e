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

export class Input {
  /** The completions that are offered, and the one that is marked. */
  words = $state.raw<string[]>([]);
  chosen = $state(0);
  /** What the page says about the last line or paste. */
  note = $state("");

  #player: Player;
  #field: Field;
  #range = { start: 0, end: 0 };
  /** Where the arrows are in what was typed; -1 for the line that is being written. */
  #place = -1;
  #draft = "";
  /** What a paste has left to be finished; empty once that is entered or deleted. */
  #left = "";
  /** How many entered lines wait to be looked at, and the unfinished command that the next of them continues. */
  #enterCount = 0;
  #open = "";
  /** Lines run one after the other; the next one can be typed at once. */
  #before: Promise<unknown> = Promise.resolve();

  constructor(player: Player, field: Field) {
    this.#player = player;
    this.#field = field;
  }

  #inTurn(work: () => Promise<unknown>) {
    this.#player.clock.typing += 1;
    this.#before = this.#before
      .then(work)
      .catch((why: unknown) => (this.note = String(why)))
      .finally(() => (this.#player.clock.typing -= 1));
  }

  #run(lines: string[], isPasted: boolean) {
    return run(this.#player, lines, isPasted, { edit: this.#field.onedit, note: (text) => (this.note = text) });
  }

  close() {
    this.words = [];
  }

  edited() {
    this.close();
    this.#place = -1;
    if (this.#field.text() === "") this.#left = this.note = "";
  }

  /** Runs what was in the field, or gives it back if the command goes on in the next line. */
  enter(typed: string) {
    const wasPasted = this.#left !== "";
    this.edited();
    // It is about the line that a dropped stack file has left here.
    withdraw("plan");
    if (!typed.trim() && this.#enterCount === 0) return;
    this.#enterCount += 1;
    this.#inTurn(async () => {
      const text = this.#open + typed;
      this.note = this.#open = "";
      const goesOn = await isOpen(this.#player, text).finally(() => (this.#enterCount -= 1));
      if (goesOn && this.#enterCount > 0) this.#open = `${text}\n`;
      else if (goesOn) this.#field.fill(`${text}\n${this.#field.text()}`);
      else if (wasPasted) await this.#split(`${text}\n`);
      else await this.#run([text], false);
    });
  }

  /** Takes what was copied from a page or a terminal: commands, a file, or a word for the line that is there. */
  paste(pasted: string) {
    const text = pasted.replaceAll("\r\n", "\n");
    this.close();
    this.#inTurn(async () => {
      const line = this.#field.text();
      const { selectionStart: start = line.length, selectionEnd: end = start } = this.#field.field() ?? {};
      const [head, tail] = [line.slice(0, start), line.slice(end)];
      const isDocument = head.includes("<<") && (await isOpen(this.#player, head));
      const isNew = !isDocument && line !== "" && line === this.#left && isCommands(text);
      if (!isDocument && isFile(text)) return this.#field.onfile(text);
      if (isNew && placeholder(line)) {
        // It cannot run as it is, and must not keep the next commands from running.
        this.#player.terminal.remember(line);
        this.note = texts.skipped(line.split("\n")[0] ?? "");
        await this.#split(text, true);
      } else if (isNew) await this.#split(`${line}\n${text}`, true);
      else if (head + tail === "" || (!isDocument && tail === "" && /\S\s+\S.*\n/.test(text))) {
        this.note = "";
        await this.#split(head + text, true);
      } else {
        // A word that is copied from a table often brings the end of its line.
        const word = isDocument || isCommands(text) ? text : text.trim();
        this.#field.fill(head + word + tail, head.length + word.length);
      }
    });
  }

  /**
   * Runs the whole commands of a text, without the prompts that stood before them. The last one is left to be
   * finished if its line has no end; so is everything from the first placeholder on.
   */
  async #split(text: string, replaces = false) {
    if (replaces) this.#field.fill("");
    const { commands, rest } = await this.#player.sim.ask("paste", text);
    const isWhole = /\n\s*$/.test(text);
    let left = rest || (isWhole ? "" : (commands.pop() ?? ""));
    const found = placeholder(left);
    if (rest && !found && isWhole) {
      if (await isOpen(this.#player, rest)) left += "\n";
      else if (!replaces) {
        // Entered with a mistake in it: the shell says which.
        commands.push(rest);
        left = "";
      }
    }
    this.#left = left;
    // What was typed meanwhile is a line of its own.
    const since = this.#field.text();
    const whole = found && since ? `${left}\n${since}` : left + since;
    if (found) {
      this.#field.fill(whole, found.at, found.at + found.text.length);
      this.note = `${this.note} ${texts.placeholder(found.text)}`.trim();
    } else if (left) this.#field.fill(whole);
    await this.#run(commands, true);
  }

  async complete() {
    const asked = this.#field.text();
    const found = await this.#player.sim.ask("complete", asked, this.#field.field()?.selectionStart ?? asked.length);
    if (asked !== this.#field.text()) return;
    this.#range = { start: found.start, end: found.end };
    if (found.words.length === 1) return this.take(found.words[0] ?? "");
    const common = found.words.reduce((a, b) => {
      let length = 0;
      while (length < a.length && a[length] === b[length]) length += 1;
      return a.slice(0, length);
    }, found.words[0] ?? "");
    if (common.length > found.end - found.start) this.take(common, true);
    this.words = found.words;
    this.chosen = 0;
  }

  /** Puts a completion into the line, or the part that all of them share. */
  take(word: string, isPart = false) {
    const [line, { start, end }] = [this.#field.text(), this.#range];
    const head = line.slice(0, start) + word + (isPart || word.endsWith("=") ? "" : " ");
    this.#field.fill(head + line.slice(end), head.length);
    this.#range = { start, end: start + word.length };
    if (!isPart) this.close();
  }

  /** False if the key is left to the browser. */
  press({ key, code, shiftKey, ctrlKey }: KeyboardEvent): boolean {
    const count = this.words.length;
    if (code === "KeyL" && ctrlKey) this.#player.terminal.say("", CLEAR_SCREEN);
    else if (count === 0) return (key === "ArrowUp" || key === "ArrowDown") && this.#recall(key === "ArrowUp" ? -1 : 1);
    else if (key === "Escape") this.close();
    else if (key === "ArrowDown" || (key === "Tab" && !shiftKey)) this.chosen = (this.chosen + 1) % count;
    else if (key === "ArrowUp") this.chosen = (this.chosen + count - 1) % count;
    else if (key === "Enter") this.take(this.words[this.chosen] ?? "");
    else return false;
    return true;
  }

  /** An earlier or a later line. In a text of several lines that is being edited, the arrows move the cursor. */
  #recall(direction: 1 | -1): boolean {
    const [line, all] = [this.#field.text(), this.#player.terminal.typed];
    if (this.#place < 0 && line.includes("\n")) return false;
    if (this.#place < 0) this.#draft = line;
    const to = Math.min(all.length, Math.max(0, (this.#place < 0 ? all.length : this.#place) + direction));
    this.#place = to === all.length ? -1 : to;
    this.#field.fill(all[to] ?? this.#draft);
    return true;
  }
}
