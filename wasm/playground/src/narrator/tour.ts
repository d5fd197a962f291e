/** The first minute says one paragraph at each press: the answer to its last question, and then the next question. */
import type { PageNode } from "../core";
import type { Reader } from "../pages/reader.svelte";

/** The marks of the picture that the opening paragraphs explain, in their order. */
const MARKS = ["tasks", "slots"] as const;

/** Returns the paragraphs between the last block and the next. */
export function paragraphsOf({ page, next, runs, player }: Reader): PageNode[] {
  const { content, blocks } = page;
  const placeOf = (block: number) => content.findIndex(({ tag, number }) => tag === "block" && number === block);
  const paragraphs = content.slice(placeOf(next - 1) + 1, next < blocks.length ? placeOf(next) : undefined);

  // An answer need not be true of a swarm that the user has changed.
  const ownLineCount = runs.reduce((sum, { start, end }) => sum + end - start, 0);
  return player.terminal.enteredCount > ownLineCount ? paragraphs.slice(-1) : paragraphs;
}

/** Returns the marks that the picture points at. */
export const marksOf = (reader: Reader) =>
  reader.isTour && reader.next === 0 && reader.player.terminal.enteredCount === 0 ? MARKS[reader.paragraph] : undefined;
