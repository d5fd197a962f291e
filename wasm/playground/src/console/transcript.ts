/**
 * The lines of the console, each with its output below it, however late that arrives: while a line waits,
 * others can be typed, as in a second terminal.
 */
import type { Line } from "../core";
import type { Said } from "../simulation/terminal.svelte";

export interface Entry {
  key: string;
  at: number;
  prompt: string;
  line: string;
  said: { at: number; kind: "output" | "error" | "code"; text: string }[];
  /** The number of its terminal in the swarm; null for a line about the simulation itself. */
  terminal: number | null;
}

/** A line that writes a file holds all of it: only the beginning of the line and the name are worth reading. */
export const brief = (line: string) => line.replace(/(printf %s )(.{40,}|.*\n.*)( > \S+)$/s, "$1'…'$3");

/** An exit code is no word of the command. */
export const isExitCode = (line: Line) => line.terminal != null && /^exit code \d+$/.test(line.text);

/** Whether what a line has written to standard error is an error. Docker also writes routine notices there. */
export const hasFailed = ({ terminal, said }: Entry) => terminal === null || said.some(({ kind }) => kind === "code");

/** What `clear` prints. */
export const CLEAR_SCREEN = "\u001b[H\u001b[2J\u001b[3J";

/** All lines that are typed at nodes during a run, with their output. */
export function entries(lines: Line[]): Entry[] {
  const found = new Map<number, Entry>();
  for (const line of lines) {
    const { at_ns: at, kind, text, terminal } = line;
    if (terminal == null) continue;
    if (kind === "command") {
      const cut = text.indexOf("$ ");
      const [prompt, typed] = [text.slice(0, cut + 1), text.slice(cut + 2)];
      found.set(terminal, { key: `l${terminal}`, at, prompt, line: brief(typed), said: [], terminal });
    } else {
      const how = isExitCode(line) ? "code" : kind === "error" ? "error" : "output";
      found.get(terminal)?.said.push({ at, kind: how, text });
    }
  }
  return [...found.values()];
}

/** Of a prompt only where it is: the moment stands elsewhere. */
export const host = (prompt: string) => prompt.replace(/^\[[^\]]*\]\s*/, "").trim();

const squeeze = (line: string) => line.replace(/\\\n|\s/g, "");

/**
 * The lines of the trace and those that were typed, each once and in their order. Where the trace has a line in the
 * same words, it shows the output as it comes. Other lines (`ssh NODE …`, `docker compose`, those inside a
 * container) are shown as typed, in place of the commands that they stand for.
 */
export function transcript(traced: Entry[], typed: Said[]): Entry[] {
  const left = new Set(traced);
  const during = ({ from, to, step }: Said) =>
    step !== null ? [...left].filter(({ at }) => from <= at && at <= to) : [];
  const told = typed.map((one) => {
    let rest = squeeze(brief(one.line).replace(/^@\S+/, ""));
    const own = during(one).filter(({ line }) => rest !== (rest = rest.replace(squeeze(line), "")));
    if (!/^[;&|]*(#.*)?$/.test(rest) || own.length === 0) return null;
    for (const entry of own) left.delete(entry);
    return own;
  });
  const all = typed.flatMap((one, index): Entry[] => {
    const { id, from, to, line, prompt, text, isError } = one;
    // Before a line, the core may hand the variables of the shell to the node.
    for (const entry of during(one)) if (!told[index] || /^(export )?\w+=/.test(entry.line)) left.delete(entry);
    if (told[index]) return told[index];
    const said: Entry["said"] = text ? [{ at: to, kind: isError ? "error" : "output", text: text.trimEnd() }] : [];
    return [{ key: `s${id}`, at: from, line, prompt: host(prompt), said, terminal: null }];
  });
  return [...left, ...all].sort((a, b) => a.at - b.at);
}

/** What is left of some entries after the last `clear` up to a moment. */
export function cleared(all: Entry[], now: number): Entry[] {
  const clears = ({ at, text }: Entry["said"][number]) => at <= now && text.includes(CLEAR_SCREEN);
  const place = all.findLastIndex(({ said }) => said.some(clears));
  const entry = all[place];
  if (!entry) return all;
  const said = entry.said
    .slice(entry.said.findLastIndex(clears))
    .map((part) => ({ ...part, text: part.text.split(CLEAR_SCREEN).at(-1) ?? "" }))
    .filter(({ text }) => text);
  return [...(said.length > 0 ? [{ ...entry, said }] : []), ...all.slice(place + 1)];
}
