/** Writes the learner's progress to the browser's storage. */
import { alert, type Choice } from "../frame/alerts.svelte";
import { store } from "../works/storage";
import { texts } from "../works/texts";
import { mayStore, valuesInData } from "../works/values";
import type { Progress } from "./progress";

/** The lessons of which the learner has been told that their lines are not stored. */
const announced = new Set<string>();

/** Stores the progress without the lines that a local file must keep to itself. Returns whether all is stored. */
export function storeProgress(key: string, progress: Progress, choices: () => Choice[]): boolean {
  const attempts = { ...progress.attempts };
  const withheld = Object.entries(attempts).filter(([, attempt]) => !mayStore(attempt));

  for (const [lesson, attempt] of withheld) {
    attempts[lesson] = { ...attempt, log: [] };
    if (!announced.has(lesson)) alert("tab-lesson", texts.onlyInTab(valuesInData(attempt)), choices());
    announced.add(lesson);
  }

  const isStored = store(key, { ...progress, attempts }, choices);
  return isStored && withheld.length === 0;
}
