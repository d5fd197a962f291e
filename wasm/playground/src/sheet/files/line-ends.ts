/** The editor knows only one kind of line end. A file keeps its own. */

export const withPlainEnds = (text: string) => text.replace(/\r\n?/g, "\n");

const linesOf = (text: string) => text.match(/[^\r\n]*(\r\n?|\n)|[^\r\n]+/g) ?? [];

/** Returns the editor's text with the line ends of the file. A changed line gets the file's first kind. */
export function withEndsOf(original: string, edited: string): string {
  if (!original.includes("\r")) return edited;

  const before: string[] = linesOf(original);
  const after: string[] = linesOf(edited);
  const isSame = (index: number) => withPlainEnds(before.at(index) ?? "") === after.at(index);
  const sharedCountMax = Math.min(before.length, after.length);

  let headCount = 0;
  while (headCount < sharedCountMax && isSame(headCount)) headCount += 1;
  let tailCount = 0;
  while (headCount + tailCount < sharedCountMax && isSame(-1 - tailCount)) tailCount += 1;

  const end = /\r\n?|\n/.exec(original)?.[0] ?? "\n";
  const changed = after.slice(headCount, after.length - tailCount).map((line) => line.replace("\n", end));
  return [...before.slice(0, headCount), ...changed, ...before.slice(before.length - tailCount)].join("");
}
