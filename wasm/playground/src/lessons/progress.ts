/** What a learner has solved, and where each lesson was left. It is kept in the browser, and can be carried on. */
import type { Typed } from "../simulation/terminal.svelte";

export interface Help {
  hints: number;
  solution: boolean;
}

/** A lesson that was begun. */
export interface Attempt {
  /** What was typed. */
  log: Typed[];
  /** The moment at which it was left. */
  at: number;
  /** How many hints were read. */
  hints: number;
  /** The most help that was read, also before the lesson was begun again. */
  help?: Help;
  /** Whether the question before it was answered. */
  isAnswered: boolean;
  /** The revision of the lesson in which it was typed; absent for the first. */
  revision?: number;
}

export interface Progress {
  /** The names of the lessons. */
  solved: string[];
  attempts: Record<string, Attempt>;
}

export const KEEP = "swarmlab.lessons";

const isObject = (one: unknown): one is Record<string, unknown> => typeof one === "object" && one !== null;

const isTyped = (one: unknown) =>
  isObject(one) &&
  typeof one["at"] === "number" &&
  typeof one["to"] === "number" &&
  typeof one["undoCount"] === "number" &&
  typeof one["line"] === "string" &&
  ["string", "undefined"].includes(typeof one["text"]);

const isAttempt = (one: unknown): one is Attempt =>
  isObject(one) &&
  Array.isArray(one["log"]) &&
  one["log"].every(isTyped) &&
  typeof one["at"] === "number" &&
  typeof one["hints"] === "number" &&
  ["number", "undefined"].includes(typeof one["revision"]);

/** Reads what was written here or on another computer; null if it is something else. */
export function read(text: string): Progress | null {
  try {
    const found: unknown = JSON.parse(text);
    if (!isObject(found) || !Array.isArray(found["solved"]) || !isObject(found["attempts"])) return null;
    const attempts = Object.entries(found["attempts"]).filter((entry): entry is [string, Attempt] =>
      isAttempt(entry[1]),
    );
    return {
      solved: found["solved"].filter((one) => typeof one === "string"),
      attempts: Object.fromEntries(attempts),
    };
  } catch {
    return null;
  }
}

export function kept(): Progress {
  try {
    return read(localStorage.getItem(KEEP) ?? "") ?? { solved: [], attempts: {} };
  } catch {
    return { solved: [], attempts: {} };
  }
}

/** Adds what was solved elsewhere. A lesson that was begun here stays as it is. */
export const merge = (own: Progress, other: Progress): Progress => ({
  solved: [...new Set([...own.solved, ...other.solved])],
  attempts: { ...other.attempts, ...own.attempts },
});
