/** Puts the cause of a row under the columns that it is about. */
import type { Message } from "../core";

export interface Placed {
  cause: Message;
  /** Its first column, and how many it covers. */
  from: number;
  count: number;
}

const parts = (cause: Message): Message[] =>
  cause.code === "experiment.causes" ? [cause.args.first, cause.args.rest].flatMap(parts) : [cause];

/** Neighbours with the same cause share it. One that names no variant is about all. */
export function place(whole: Message, names: string[]): Placed[] {
  const all = parts(whole).flatMap((part) => {
    if (part.code !== "experiment.in_variants") return { cause: part, from: 0, count: names.length };
    const placed: Placed[] = [];
    names.forEach((name, from) => {
      if (!part.args.variants.includes(name)) return;
      const last = placed.at(-1);
      if (last && last.from + last.count === from) last.count += 1;
      else placed.push({ cause: part.args.cause, from, count: 1 });
    });
    return placed;
  });
  return all.sort((a, b) => a.from - b.from);
}
