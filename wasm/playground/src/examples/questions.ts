/** The bundled experiments, in groups, in the order in which a learner meets them. */
export const QUESTIONS = {
  nodes: [
    "what-if-a-node-dies",
    "what-if-the-node-is-drained-first",
    "what-if-there-is-no-spare-worker",
    "what-if-the-database-is-pinned",
  ],
  updates: [
    "what-if-more-tasks-are-updated-at-once",
    "what-if-the-update-has-a-health-check",
    "what-if-the-image-is-bad",
    "what-if-the-new-version-answers-nobody",
    "what-if-a-worker-dies-during-the-update",
  ],
  managers: ["what-if-two-managers-fail", "what-if-a-zone-is-lost"],
  resources: [
    "what-if-traffic-grows-tenfold",
    "what-if-the-memory-limit-is-too-low",
    "what-if-nothing-reserves-memory",
    "what-if-the-registry-is-away",
  ],
};

export type QuestionGroup = keyof typeof QUESTIONS;

export const questionNames = Object.values(QUESTIONS).flat();

/** Returns the experiment that follows a bundled one; none after the last, or after any other work. */
export function questionAfter(name: string): string | undefined {
  const index = questionNames.indexOf(name);
  return index < 0 ? undefined : questionNames[index + 1];
}
