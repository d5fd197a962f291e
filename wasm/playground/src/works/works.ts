/**
 * Works: edited scenarios, stored in the browser. Each one has its own entry, so opening a link or another
 * scenario never overwrites it.
 */
import { digest } from "./digest";
import { isLocalFile } from "./local-file";
import type { Typed } from "../simulation/terminal.svelte";
import type { Shared } from "./share";

/** A scenario as it was opened, and everything that was typed in it. */
export interface Session {
  yaml: string;
  log: Typed[];
}

export interface Work extends Shared {
  /** When it was begun, which also names it. */
  id: number;
  title: string;
  /** What the user has called it, in place of its title. */
  name?: string | undefined;
  /** How `yaml` came about: a `Session`, or the revisions of an experiment. No link has it, since it holds what was undone. */
  session?: unknown;
  /** Whether it is a question that the user has gone back from. A new visit does not begin with it. */
  isAbandoned?: boolean;
}

export const WORKS_KEY = "swarmlab.works";

/** The works that a local file must not store, by their IDs. They last until the page is left. */
export const tabWorks = new Map<number, Work>();

function isWork(value: unknown): value is Work {
  const { id, title, yaml, at } = (value ?? {}) as Partial<Record<keyof Work, unknown>>;
  return typeof id === "number" && typeof title === "string" && typeof yaml === "string" && typeof at === "number";
}

/** The works in the browser's storage, the latest first. */
export function storedWorks(): Work[] {
  try {
    const stored: unknown = JSON.parse(localStorage.getItem(WORKS_KEY) ?? "[]");
    return Array.isArray(stored) ? stored.filter(isWork) : [];
  } catch {
    return [];
  }
}

/** The works that can be opened. A work of this tab hides its earlier state in the storage. */
export function works(): Work[] {
  const stored = storedWorks().filter(({ id }) => !tabWorks.has(id));
  return [...tabWorks.values()].reverse().concat(stored);
}

export function setAbandoned(id: number, isAbandoned: boolean) {
  const marked = storedWorks().map((work) => (work.id === id ? { ...work, isAbandoned } : work));
  try {
    localStorage.setItem(WORKS_KEY, JSON.stringify(marked));
  } catch {
    // No work is lost. The next visit may only begin with another one.
  }
}

const MOMENT_KEY = "swarmlab.moment";

/** The name of an entry can hold a whole link, whose values a local file must not store. */
const storedName = (entryName: string) => (isLocalFile ? digest(entryName) : entryName);

/** Keeps the moment at which something was left, for when the page is loaded again. */
export function keepMoment(entryName: string, at: number) {
  try {
    sessionStorage.setItem(MOMENT_KEY, JSON.stringify([storedName(entryName), Math.round(at)]));
  } catch {
    // The page begins where the scenario does.
  }
}

/** The moment at which the same page was left. It is used once, by a reload. */
export function takeMoment(entryName: string): number | null {
  const [visit] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  if (visit?.type === "navigate") return null;

  try {
    const [leftEntryName, at] = JSON.parse(sessionStorage.getItem(MOMENT_KEY) ?? "[]") as unknown[];
    sessionStorage.removeItem(MOMENT_KEY);
    return leftEntryName === storedName(entryName) && typeof at === "number" ? at : null;
  } catch {
    return null;
  }
}
