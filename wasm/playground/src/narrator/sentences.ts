/** Turns messages of the core into the sentences that the narrator shows. */
import type { Message, TurningPoint } from "../core";
import { words } from "../messages";

/** Returns the names and other texts among the arguments of a message, at any depth. */
function argumentTexts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(argumentTexts);
  return value && typeof value === "object" ? argumentTexts(Object.values((value as Message).args)) : [];
}

/** Returns a message as a sentence. A name at its start keeps its small letter, since commands need that. */
export function sentence(message: Message): string {
  const text = words(message.text, message);
  const isName = argumentTexts(message).includes(/^[^\s,:]*/.exec(text)?.[0] ?? "") || /[가-힣]/.test(text);
  return `${isName ? text : text.charAt(0).toUpperCase() + text.slice(1)}.`;
}

export const sentences = (messages: Message[]) => messages.map(sentence).join(" ");

/** Returns the last turning point up to a moment. */
export const pointAt = (points: TurningPoint[], now: number) => points.findLast((one) => one.at_ns <= now);
