/** Turns messages of the core into the sentences that the narrator shows. */
import type { Message, TurningPoint } from "../core";
import { words } from "../messages";

/** Returns the names and other texts among the arguments of a message, at any depth. */
function argumentTexts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(argumentTexts);
  return value && typeof value === "object" ? argumentTexts(Object.values((value as Message).args)) : [];
}

/** Capitalizes the text of a message. A name at its start keeps its small letter, since commands need that. */
export function capitalized(text: string, message: Message): string {
  const isName = argumentTexts(message).includes(/^[^\s,:]*/.exec(text)?.[0] ?? "") || /[가-힣]/.test(text);
  return isName ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns a message as a sentence. */
export const sentence = (message: Message) => `${capitalized(words(message.text, message), message)}.`;

export const sentences = (messages: Message[]) => messages.map(sentence).join(" ");

/** Returns the last turning point up to a moment. */
export const pointAt = (points: TurningPoint[], now: number) => points.findLast((one) => one.at_ns <= now);
