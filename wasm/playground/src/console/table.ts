/** Finds the columns of a table that docker has printed, so that its cells can wrap where the line would be cut. */
const HEADING = /^[A-Z][A-Z /%]*(\t[A-Z][A-Z /%]*){2,}$/;
/** A longer table stays plain text, which a browser lays out much faster. */
const ROW_COUNT_MAX = 200;

/** Returns the cells of each line with their padding, or null if the text is not one table. */
export function cells(text: string): string[][] | null {
  const lines = text.split("\n");
  const heading = lines[0] ?? "";
  if (lines.length > ROW_COUNT_MAX || !HEADING.test(heading.replace(/ {3,}/g, "\t"))) return null;

  const starts = [...heading.matchAll(/^| {3,}(?=\S)/g)].map((gap) => gap.index + gap[0].length);
  const isAligned = (line: string) => starts.slice(1).every((start) => !line.slice(start - 2, start).trim());
  if (!lines.every(isAligned)) return null;

  return lines.map((line) => starts.map((start, index) => line.slice(start, starts[index + 1])));
}
