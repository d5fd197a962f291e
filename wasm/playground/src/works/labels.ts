/** What a work is called in a list. */
import { shownTitle } from "../examples/scenarios";
import { language } from "../messages";
import type { Work } from "./works";

/** Returns the time of a work from today, and the day of an older one. */
function when(moment: number): string {
  const date = new Date(moment);
  return date.toDateString() === new Date().toDateString()
    ? date.toLocaleTimeString(language, { hour: "2-digit", minute: "2-digit" })
    : date.toLocaleDateString(language, { month: "short", day: "numeric" });
}

const nameOf = ({ name, title }: Work) => name ?? shownTitle(title);

/** Returns the name and the time of a work. Works of the same name are numbered in the order of their beginning. */
export function labelOf(work: Work, works: Work[]): string {
  const earlierCount = works.filter((other) => other.id < work.id && nameOf(other) === nameOf(work)).length;
  return `${nameOf(work)}, ${when(work.id)}${earlierCount > 0 ? ` (${earlierCount + 1})` : ""}`;
}
