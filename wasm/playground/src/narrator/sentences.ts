/** Turns messages of the core into the sentences that the narrator shows. */
import type { Line, Message, NarratorStop } from "../core";
import { words } from "../messages";
import { hasCode } from "../messages/code";

/** Returns the names and other texts among the arguments of a message, at any depth. */
export function argumentTexts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(argumentTexts);
  return value && typeof value === "object" ? argumentTexts(Object.values((value as Message).args)) : [];
}

/** Returns the parts of a headline that joins two events. */
export const clausesOf = (message: Message): Message[] =>
  hasCode(message, "narration.both") ? [message.args.first, message.args.second].flatMap(clausesOf) : [message];

/** Capitalizes the text of a message. A name at its start keeps its small letter, since commands need that. */
export function capitalized(text: string, message: Message): string {
  const isName = argumentTexts(message).includes(/^[^\s,:]*/.exec(text)?.[0] ?? "") || /[가-힣]/.test(text);
  return isName ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns a message as a sentence. */
export const sentence = (message: Message) => `${capitalized(words(message.text, message), message)}.`;

export const sentences = (messages: Message[]) => messages.map(sentence).join(" ");

/** Returns the last stop up to a moment. */
export const lastStop = <Stop extends { at_ns: number }>(stops: Stop[], now: number) =>
  stops.findLast((stop) => stop.at_ns <= now);

/** A note stays for this long after its step. A later stop is not taken for the effect of that step. */
const NOTE_NS = 2e9;

/** Returns the author's note for a moment: just after its step, or under the stop that the step sets off. */
export function noteAt(lines: Line[], stops: NarratorStop[], now: number): Line | undefined {
  const note = lines.findLast(({ kind, at_ns }) => kind === "note" && at_ns <= now);
  if (!note) return undefined;

  // The scheduler's choice follows the step that calls for it at once.
  const [stop, later] = stops.filter(
    ({ at_ns, scene }) => scene !== "placement" && note.at_ns <= at_ns && at_ns <= now,
  );
  const until = stop?.at_ns ?? now;
  const hasNextStep = lines.some(
    ({ kind, at_ns }) => (kind === "command" || kind === "fault") && note.at_ns < at_ns && at_ns <= until,
  );

  return later || hasNextStep || until - note.at_ns >= NOTE_NS ? undefined : note;
}
