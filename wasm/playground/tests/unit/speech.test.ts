/** What an experiment says at a stop. */
import { expect, test } from "vitest";
import type { Message, PlaybackStop, StopComment, StopEvent } from "../../src/core";
import { speechAt, type Remark } from "../../src/experiment/speech";

const event = (variants: number[], text: string, code = "timetable.reboot", args = {}): StopEvent => ({
  variants,
  message: { code, args, text } as Message,
  scene: null,
});
const command = (variants: number[], line: string) => event(variants, line, "timetable.runs", { command: line });
const note = (variants: number[], text: string): StopComment => ({ variants, text: { note: text } });

function textOf(remark: Remark | undefined) {
  if (remark && "note" in remark.text) return remark.text.note;
  return remark && "event" in remark.text ? remark.text.event.text : undefined;
}

/** Returns the sentence of a stop of two variants, followed by their lines. */
function said(events: StopEvent[], comments: StopComment[] = []) {
  const stop: PlaybackStop = { at_ns: 0, events, comments };
  const { sentence, lines } = speechAt(stop, 2);
  return [sentence, ...lines].map(textOf);
}

test("a note is the sentence, and variants that do not differ get no lines", () => {
  expect(said([event([0, 1], "crash")], [note([0, 1], "lesson")])).toEqual(["lesson", undefined, undefined]);
});

test("what the variants share is the sentence, and each gets its last consequence", () => {
  const events = [event([0, 1], "crash"), event([0], "fails"), event([0], "down")];
  expect(said(events)).toEqual(["crash", "down", undefined]);
});

test("notes for different variants stand above their pictures", () => {
  expect(said([event([0, 1], "crash")], [note([0], "a"), note([1], "b")])).toEqual(["crash", "a", "b"]);
});

test("a command is never the sentence", () => {
  expect(said([command([0, 1], "docker ps")])).toEqual([undefined, undefined, undefined]);
  expect(said([command([0], "docker a"), command([1], "docker b")])).toEqual([undefined, "docker a", "docker b"]);
});
