/** Shortens docker's progress display, because the picture shows the state of each task. */

/** The row of a slot or a node with a state and perhaps a bar. A row with an error has more words, and stays. */
const TASK_ROW = /\n(\d+\/\d+|[a-z\d]{12}): *([a-z]+ *)?(\[[=> ]*\] *)?(?=\n|$)/g;

export const withoutTaskRows = (text: string) =>
  text.includes("overall progress: ") ? text.replace(TASK_ROW, "") : text;
