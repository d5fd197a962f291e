/** Chooses what is said at a stop: one sentence, and at most one line for each variant that differs. */
import type { Message, PlaybackStop, StatedRule, Translated } from "../core";
import { hasCode } from "../messages/code";

/** Something that a stop has to say about some variants. */
export interface Remark {
  variants: number[];
  text: { note: Translated } | { rule: StatedRule } | { cause: Message } | { event: Message };
}

export interface Speech {
  /** Absent if all that there is to say differs between the variants, or is a command. */
  sentence: Remark | undefined;
  /** By the indexes of the variants. */
  lines: (Remark | undefined)[];
}

/** Returns the command that an event consists of, if it does. */
export function commandOf(event: Message): string | undefined {
  if (hasCode(event, "timetable.and_fails")) return commandOf(event.args.step);
  return hasCode(event, "timetable.runs") || hasCode(event, "timetable.run_on") ? event.args.command : undefined;
}

export const isCommand = ({ text }: Remark) => "event" in text && commandOf(text.event) !== undefined;

/** Returns the remarks of a stop, those that teach most first. Of two events, the later is the consequence. */
function ranked({ events, comments }: PlaybackStop): Remark[] {
  const ofKind = (kind: string) => comments.filter(({ text }) => kind in text);
  const happenings = events
    .map(({ variants, message }) => ({ variants, text: { event: message } }))
    .reverse()
    .sort((a, b) => a.variants.length - b.variants.length);

  return [...ofKind("note"), ...ofKind("rule"), ...ofKind("cause"), ...happenings];
}

export function speechAt(stop: PlaybackStop, variantCount: number): Speech {
  const remarks = ranked(stop);
  const isShared = ({ variants }: Remark) => variants.length >= variantCount;

  // Notes for different variants are written to be compared, so each stands above its picture.
  const ownNotes = remarks.filter((remark) => "note" in remark.text && !isShared(remark));
  const candidates = remarks.filter(
    (remark) => !isCommand(remark) && (ownNotes.length < 2 || !ownNotes.includes(remark)),
  );
  const sentence =
    candidates.find(({ text }) => "note" in text || "rule" in text) ??
    candidates.find(isShared) ??
    (candidates.length === 1 ? candidates[0] : undefined);

  const rest = remarks.filter((remark) => remark !== sentence);
  const differs = rest.some((remark) => !isShared(remark));
  const lines = Array.from({ length: variantCount }, (_, variant) => {
    const own = differs ? rest.filter(({ variants }) => variants.includes(variant)) : [];
    return own.find((remark) => !isShared(remark)) ?? own.find((remark) => !isCommand(remark));
  });

  return { sentence, lines };
}
