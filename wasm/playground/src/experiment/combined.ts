/** The clock and the console deal with one swarm. These functions let the columns of an experiment look like one. */
import type { Ahead, Answer } from "../simulation/protocol";
import { NO_SURVEY } from "../simulation/survey";
import type { Entered } from "../simulation/terminal.svelte";

/** A line that returns sooner is not worth playing. */
const INSTANT_NS = 50e6;
/** A line begins at most this long after it is typed. */
const DELAY_NS = 1e6;

const byTime = (a: { at_ns: number }, b: { at_ns: number }) => a.at_ns - b.at_ns;

/** Returns what the clock needs to know of several runs. Each picture takes the rest from its own run. */
export const combinedFuture = (futures: Ahead[]): Ahead => ({
  end: Math.max(0, ...futures.map((future) => future.end)),
  quiet: futures.every((future) => future.quiet),
  complete: futures.every((future) => future.complete),
  tooLarge: futures.some((future) => future.tooLarge),
  lines: futures.flatMap((future) => future.lines).sort(byTime),
  stepTimes: [],
  stops: [],
  series: [],
  messages: [],
  pulse: [],
  survey: NO_SURVEY,
});

export const emptyAnswer = (at: number): Answer => ({
  text: "",
  exitCode: 0,
  hasFailed: false,
  from: at,
  to: at,
  request: null,
  path: null,
  content: null,
  tips: [],
});

export function isWorthReading({ answer, isStep }: Entered): boolean {
  if (answer.exitCode !== 0) return true;
  // An answer of one line to a step only confirms it.
  return isStep ? answer.text.trim().includes("\n") : answer.text !== "";
}

/** Joins the answers to a line that was typed `at` a moment. `yaml` is the whole experiment, which `save` writes. */
export function combinedEntry(entries: Entered[], at: number, yaml: string): Entered {
  const first = entries[0]?.answer ?? emptyAnswer(at);
  const to = Math.max(...entries.map((entry) => entry.answer.to));
  // A clock that stands still shows the outcome of a line that takes next to no time.
  const from = to - at < INSTANT_NS ? to : Math.max(first.from, at + DELAY_NS);

  return {
    answer: { ...first, from, to, content: yaml },
    isStep: entries.some((entry) => entry.isStep),
    isChange: entries.some((entry) => entry.isChange),
    now: Math.max(...entries.map((entry) => entry.now)),
  };
}
