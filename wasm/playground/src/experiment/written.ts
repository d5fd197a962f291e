/** The texts that the author of an experiment has written, perhaps in several languages. */
import type { ExperimentTexts, Translated } from "../core";
import { language } from "../messages";

export const NO_TEXTS: ExperimentTexts = {
  question: null,
  measure: [],
  notes: [],
  conclusion: null,
  is_outdated: false,
};

/** Returns some texts without the notes and the conclusion that `others` has, too. */
export function withoutTextsOf(texts: ExperimentTexts, others: ExperimentTexts): ExperimentTexts {
  const foreign = new Set([others.conclusion, ...others.notes.map(({ text }) => text)].map((it) => JSON.stringify(it)));
  const isOwn = (text: Translated | null) => !foreign.has(JSON.stringify(text));

  return {
    ...texts,
    notes: texts.notes.filter(({ text }) => isOwn(text)),
    conclusion: isOwn(texts.conclusion) ? texts.conclusion : null,
  };
}

/** Returns a text in the language of the page, or else in English, or else in any language that it has. */
export function translated(text: Translated): string {
  const chosen = typeof text === "string" ? text : (text[language] ?? text["en"] ?? Object.values(text)[0] ?? "");
  // A single line break only wraps the file.
  return chosen.trim().replace(/(?<!\n)\n(?!\n)/g, " ");
}

/** Returns a text after it was edited in the language of the page, with its other languages. Null if it is empty. */
export function retyped(old: Translated | null, typed: string): Translated | null {
  const text = typed.trim();
  if (text === "") return null;
  if (old === null) return text;
  if (translated(old) === text) return old;
  return typeof old === "string" ? text : { ...old, [language]: text };
}
