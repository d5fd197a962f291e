/** The lines that a fix changes in a file. The package `diff` finds them. */
import { diffArrays } from "diff";

export interface DiffLine {
  sign: "+" | "-" | " ";
  text: string;
  /** The number of the line in the new text. A removed line has that of the line which follows it there. */
  line: number;
}

/** Returns the removed and the added lines, each group after the unchanged line above it. */
export function diff(before: string, after: string): DiffLine[] {
  const [old = [], fixed = []] = [before, after].map((text) => text.split(/\r\n?|\n/));
  let line = 1;
  const all = diffArrays(old, fixed).flatMap(({ value, added, removed }) =>
    value.map((text): DiffLine =>
      removed ? { sign: "-", text, line } : { sign: added ? "+" : " ", text, line: line++ },
    ),
  );
  return all.filter(({ sign }, index) => sign !== " " || (all[index + 1]?.sign ?? " ") !== " ");
}
