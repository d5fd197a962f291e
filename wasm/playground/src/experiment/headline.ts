/** Splits the answer of a variant into parts, so that each can be marked as good or bad. */
import type { Message } from "../core";

export interface Part {
  /** The title of the part's row. Null for another outcome of the row before, and for an answer without a row. */
  what: Message | null;
  value: Message;
  /** In how many runs it happens, unless that is all of them. */
  odds: { count: number; runs: number } | null;
  isBad: boolean;
}

/** The core appends only bad outcomes: with "or" and "but" to a good one, and with "and" to a bad one. */
export function headline(answer: Message, isBad: boolean, odds: Part["odds"] = null): Part[] {
  const { code, args } = answer;
  switch (code) {
    case "experiment.and":
    case "experiment.but":
    case "experiment.or":
      return [...headline(args.answer, code === "experiment.and"), ...headline(args.other, true)];
    case "experiment.by_chance":
      return headline(args.answer, isBad, args);
    case "experiment.answer":
      return [{ what: args.what, value: args.value, odds, isBad }];
    default:
      return [{ what: null, value: answer, odds, isBad }];
  }
}
