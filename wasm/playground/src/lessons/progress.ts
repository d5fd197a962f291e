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

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;

const isTyped = (value: unknown) =>
  isObject(value) &&
  typeof value["at"] === "number" &&
  typeof value["to"] === "number" &&
  typeof value["undoCount"] === "number" &&
  typeof value["line"] === "string" &&
  ["string", "undefined"].includes(typeof value["text"]);

const isAttempt = (value: unknown): value is Attempt =>
  isObject(value) &&
  Array.isArray(value["log"]) &&
  value["log"].every(isTyped) &&
  typeof value["at"] === "number" &&
  typeof value["hints"] === "number" &&
  ["number", "undefined"].includes(typeof value["revision"]);

/** Reads what was written here or on another computer; null if it is something else. */
export function read(text: string): Progress | null {
  try {
    const parsed: unknown = JSON.parse(text);
    if (!isObject(parsed) || !Array.isArray(parsed["solved"]) || !isObject(parsed["attempts"])) return null;

    const attempts = Object.entries(parsed["attempts"]).filter((entry): entry is [string, Attempt] =>
      isAttempt(entry[1]),
    );
    return {
      solved: parsed["solved"].filter((name) => typeof name === "string"),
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
export const merge = (local: Progress, other: Progress): Progress => ({
  solved: [...new Set([...local.solved, ...other.solved])],
  attempts: { ...other.attempts, ...local.attempts },
});
