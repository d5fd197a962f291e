/**
 * Works: edited scenarios, stored in the browser. Each one has its own entry, so opening a link or another
 * scenario never overwrites it.
 */
import type { Shared } from "./share";

export interface Work extends Shared {
  /** When it was begun, which also names it. */
  id: number;
  title: string;
}

export const KEEP = "swarmlab.works";

const isWork = (one: unknown): one is Work => {
  const { id, title, yaml, at } = (one ?? {}) as Partial<Record<keyof Work, unknown>>;
  return typeof id === "number" && typeof title === "string" && typeof yaml === "string" && typeof at === "number";
};

/** The works, the latest first. */
export function works(): Work[] {
  try {
    const kept: unknown = JSON.parse(localStorage.getItem(KEEP) ?? "[]");
    return Array.isArray(kept) ? kept.filter(isWork) : [];
  } catch {
    return [];
  }
}

const MOMENT = "swarmlab.moment";

/** Keeps the moment at which something was left, for when the page is loaded again. */
export function keepMoment(open: string, at: number) {
  try {
    sessionStorage.setItem(MOMENT, JSON.stringify([open, Math.round(at)]));
  } catch {
    // The page begins where the scenario does.
  }
}

/** The moment at which the same page was left. It is used once, by a reload. */
export function takeMoment(open: string): number | null {
  const [visit] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  if (visit?.type === "navigate") return null;
  try {
    const [was, at] = JSON.parse(sessionStorage.getItem(MOMENT) ?? "[]") as unknown[];
    sessionStorage.removeItem(MOMENT);
    return was === open && typeof at === "number" ? at : null;
  } catch {
    return null;
  }
}
