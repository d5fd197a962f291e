/** The lines that a fix changes in a file. */

export interface DiffLine {
  sign: "+" | "-" | " ";
  text: string;
  /** The number of the line in the new text. A removed line has that of the line which follows it there. */
  line: number;
}

/** Returns the removed and the added lines, each group after the unchanged line above it. */
export function diff(before: string, after: string): DiffLine[] {
  const [old = [], fixed = []] = [before, after].map((text) => text.split(/\r\n?|\n/));
  // A fix changes few lines, so the table below only has to cover what lies between the equal ends.
  let start = 0;
  while (start < old.length && old[start] === fixed[start]) start += 1;
  while (Math.min(old.length, fixed.length) > start && old.at(-1) === fixed.at(-1)) {
    old.pop();
    fixed.pop();
  }
  start = Math.max(0, start - 1);
  const [a, b] = [old.slice(start), fixed.slice(start)];

  const table = new Uint32Array((a.length + 1) * (b.length + 1));
  const cell = (i: number, j: number) => i * (b.length + 1) + j;
  /** Returns how many lines the texts have in common from these two on. */
  const common = (i: number, j: number) => table[cell(i, j)] ?? 0;
  for (let i = a.length - 1; i >= 0; i--)
    for (let j = b.length - 1; j >= 0; j--)
      table[cell(i, j)] = a[i] === b[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));

  const all: DiffLine[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    const sign = a[i] === b[j] ? " " : i < a.length && common(i + 1, j) === common(i, j) ? "-" : "+";
    all.push({ sign, text: (sign === "-" ? a[i] : b[j]) ?? "", line: start + j + 1 });
    if (sign !== "+") i += 1;
    if (sign !== "-") j += 1;
  }
  return all.filter(({ sign }, index) => sign !== " " || (all[index + 1]?.sign ?? " ") !== " ");
}
