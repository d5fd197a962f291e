/** The lines that a fix changes in a file. The package `diff` finds them. */
import { diffArrays } from "diff";

export interface DiffLine {
  sign: "+" | "-" | " ";
  text: string;
  /** The number of the line in the new text. A removed line has that of the line which follows it there. */
  line: number;
}

const splitLines = (text: string) => text.split(/\r\n?|\n/);

const isChange = (line: DiffLine | undefined) => line !== undefined && line.sign !== " ";

/** Returns the removed and the added lines, each group after the unchanged line above it. */
export function diff(before: string, after: string): DiffLine[] {
  const lines: DiffLine[] = [];
  let line = 1;
  for (const { value, added, removed } of diffArrays(splitLines(before), splitLines(after))) {
    for (const text of value) {
      if (removed) {
        lines.push({ sign: "-", text, line });
      } else {
        lines.push({ sign: added ? "+" : " ", text, line });
        line += 1;
      }
    }
  }

  return lines.filter((current, index) => isChange(current) || isChange(lines[index + 1]));
}
