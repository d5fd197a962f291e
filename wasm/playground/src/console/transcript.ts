/**
 * The lines of the console, each with its output below it, however late that arrives: while a line waits,
 * others can be typed, as in a second terminal.
 */
import type { Line } from "../core";
import type { Said } from "../simulation/terminal.svelte";

/** A piece of what a line has printed. */
interface Part {
  at: number;
  kind: "output" | "error" | "code";
  text: string;
}

export interface Entry {
  key: string;
  at: number;
  prompt: string;
  line: string;
  said: Part[];
  /** The number of its terminal in the swarm; null for a line about the simulation itself. */
  terminal: number | null;
}

/** A line that writes a file holds all of it: only the beginning of the line and the name are worth reading. */
export const brief = (line: string) => line.replace(/(printf %s )(.{40,}|.*\n.*)( > \S+)$/s, "$1'…'$3");

/** Whether a line of the trace is an exit code, which the command itself has not printed. */
export const isExitCode = (line: Line) => line.terminal != null && /^exit code \d+$/.test(line.text);

/** Whether what a line has written to standard error is an error. Docker also writes routine notices there. */
export const hasFailed = ({ terminal, said }: Entry) => terminal === null || said.some(({ kind }) => kind === "code");

/** What `clear` prints. */
export const CLEAR_SCREEN = "\u001b[H\u001b[2J\u001b[3J";

function partKind(line: Line): Part["kind"] {
  if (isExitCode(line)) return "code";
  return line.kind === "error" ? "error" : "output";
}

/** All lines that are typed at nodes during a run, with their output. */
export function entries(lines: Line[]): Entry[] {
  const byTerminal = new Map<number, Entry>();
  for (const line of lines) {
    const { at_ns: at, kind, text, terminal } = line;
    if (terminal == null) continue;

    if (kind === "command") {
      const cut = text.indexOf("$ ");
      const prompt = text.slice(0, cut + 1);
      const typed = text.slice(cut + 2);
      byTerminal.set(terminal, { key: `l${terminal}`, at, prompt, line: brief(typed), said: [], terminal });
    } else {
      byTerminal.get(terminal)?.said.push({ at, kind: partKind(line), text });
    }
  }
  return [...byTerminal.values()];
}

/** Returns a prompt without the time in brackets that it begins with. */
export const host = (prompt: string) => prompt.replace(/^\[[^\]]*\]\s*/, "").trim();

const squeeze = (line: string) => line.replace(/\\\n|\s/g, "");

/** Returns the entries whose commands make up a typed line, or null if the trace has it in other words. */
function matchEntries(line: string, candidates: Entry[]): Entry[] | null {
  let remainder = squeeze(brief(line).replace(/^@\S+/, ""));
  const matches: Entry[] = [];
  for (const entry of candidates) {
    const shortened = remainder.replace(squeeze(entry.line), "");
    if (shortened !== remainder) matches.push(entry);
    remainder = shortened;
  }

  // Only separators and a comment may remain.
  const isCovered = /^[;&|]*(#.*)?$/.test(remainder);
  return isCovered && matches.length > 0 ? matches : null;
}

function entryAsTyped({ id, from, to, line, prompt, text, isError }: Said): Entry {
  const kind = isError ? "error" : "output";
  const said: Part[] = text ? [{ at: to, kind, text: text.trimEnd() }] : [];
  return { key: `s${id}`, at: from, line, prompt: host(prompt), said, terminal: null };
}

const isAssignment = ({ line }: Entry) => /^(export )?\w+=/.test(line);

/**
 * The lines of the trace and those that were typed, each once and in their order. Where the trace has a line in the
 * same words, it shows the output as it comes. Other lines (`ssh NODE …`, `docker compose`, those inside a
 * container) are shown as typed, in place of the commands that they stand for.
 */
export function transcript(traced: Entry[], typed: Said[]): Entry[] {
  const unclaimed = new Set(traced);
  const unclaimedDuring = ({ from, to, step }: Said) =>
    step !== null ? [...unclaimed].filter(({ at }) => from <= at && at <= to) : [];

  const matchesByLine = typed.map((command) => {
    const matches = matchEntries(command.line, unclaimedDuring(command));
    for (const entry of matches ?? []) unclaimed.delete(entry);
    return matches;
  });

  const typedEntries = typed.flatMap((command, index) => {
    const matches = matchesByLine[index];
    for (const entry of unclaimedDuring(command)) {
      // Before a line, the core may hand the variables of the shell to the node.
      if (!matches || isAssignment(entry)) unclaimed.delete(entry);
    }
    return matches ?? [entryAsTyped(command)];
  });

  return [...unclaimed, ...typedEntries].sort((a, b) => a.at - b.at);
}

/** What is left of some entries after the last `clear` up to a moment. */
export function cleared(log: Entry[], now: number): Entry[] {
  const clears = ({ at, text }: Part) => at <= now && text.includes(CLEAR_SCREEN);
  const place = log.findLastIndex(({ said }) => said.some(clears));
  const entry = log[place];
  if (!entry) return log;

  const said = entry.said
    .slice(entry.said.findLastIndex(clears))
    .map((part) => ({ ...part, text: part.text.split(CLEAR_SCREEN).at(-1) ?? "" }))
    .filter(({ text }) => text);
  const laterEntries = log.slice(place + 1);
  return said.length > 0 ? [{ ...entry, said }, ...laterEntries] : laterEntries;
}
