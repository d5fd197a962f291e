/** Writes the learner's progress to the browser's storage. */
import { alert, type Choice } from "../frame/alerts.svelte";
import { isLocalFile } from "../works/local-file";
import { guard, store } from "../works/storage";
import { texts } from "../works/texts";
import { textsIn, valuesIn } from "../works/values";
import { KEEP, kept, type Attempt, type Progress } from "./progress";

interface Check {
  /** The texts of the attempt, as JSON. */
  content: string;
  /** The names of the values in them; null until the core has answered. */
  values: string[] | null;
}

/** The latest check of each lesson. It is remembered because a page that is being left cannot wait for the core. */
const checks = new Map<string, Check>();
guard(() => [...checks.values()].some(({ values }) => values === null));

/** The lessons of which the learner has been told that their lines are not stored. */
const announced = new Set<string>();

/** Returns the values that keep an attempt out of the storage, or null if `onchecked` will be called first. */
function unstorableValues(lesson: string, attempt: Attempt, onchecked: () => void): string[] | null {
  if (!isLocalFile) return [];

  const content = JSON.stringify(textsIn(attempt));
  const latest = checks.get(lesson);
  if (latest?.content === content) return latest.values;

  const check: Check = { content, values: null };
  checks.set(lesson, check);
  void valuesIn(attempt).then((values) => {
    check.values = values;
    onchecked();
  });
  return null;
}

/**
 * Stores the progress without the lines that a local file must keep to itself, or has not checked yet. Returns whether
 * all is stored. `tryAgain` is called when a check has ended.
 */
export function storeProgress(progress: Progress, choices: () => Choice[], tryAgain: () => void): boolean {
  const attempts = { ...kept().attempts };
  let isComplete = true;

  for (const [lesson, attempt] of Object.entries(progress.attempts)) {
    const values = unstorableValues(lesson, attempt, tryAgain);
    if (values?.length === 0) {
      attempts[lesson] = attempt;
      continue;
    }

    isComplete = false;
    // Until the check ends, the storage keeps the earlier state of the attempt.
    if (values === null) continue;

    attempts[lesson] = { ...attempt, log: [] };
    if (!announced.has(lesson)) alert("tab-lesson", texts.onlyInTab(values), choices());
    announced.add(lesson);
  }

  return store(KEEP, { ...progress, attempts }, choices) && isComplete;
}
