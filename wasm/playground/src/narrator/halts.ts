/** Chooses the stops at which the clock waits for the learner. The narrator says the others in passing. */
import type { Line, Message, NarratorStop } from "../core";
import { clausesOf } from "./sentences";

/** What every start of a task brings. */
const ROUTINE: Message["code"][] = [
  "narration.assigned",
  "narration.assigned_many",
  "narration.started",
  "narration.listening",
];
const SETUP: Message["code"][] = [...ROUTINE, "narration.created"];
const BATCH: Message["code"][] = [...ROUTINE, "narration.replaced", "narration.told_to_stop"];

const saysOnly = (stop: NarratorStop, codes: Message["code"][]) =>
  clausesOf(stop.headline).every(({ code }) => codes.includes(code));

export const mentions = (stop: NarratorStop, ...codes: Message["code"][]) =>
  [...clausesOf(stop.headline), ...stop.details].some(({ code }) => codes.includes(code));

/** A run that is about a failure waits only once before it, when its services are up. */
function withoutSetup(stops: NarratorStop[], lines: Line[]): NarratorStop[] {
  const failure = lines.find(({ kind }) => kind === "fault");
  if (!failure) return stops;

  const setupCount = stops.findIndex((stop) => stop.at_ns >= failure.at_ns || !saysOnly(stop, SETUP));
  return stops.slice(Math.max(0, setupCount - 1));
}

/** An update waits at its first placement. Its later batches say the same again, until something else happens. */
function withoutRepeatedBatches(stops: NarratorStop[]): NarratorStop[] {
  const kept: NarratorStop[] = [];
  let isUpdating = false;
  let hasShownBatch = false;

  for (const stop of stops) {
    if (!saysOnly(stop, BATCH)) {
      const ends = mentions(
        stop,
        "narration.update_completed",
        "narration.rollback_completed",
        "narration.update_paused",
      );
      isUpdating = mentions(stop, "narration.update_began", "narration.rollback_began") || (isUpdating && !ends);
      hasShownBatch = false;
    }

    if (!isUpdating || !hasShownBatch || stop === stops.at(-1)) kept.push(stop);
    hasShownBatch ||= stop.scene === "placement";
  }
  return kept;
}

export const haltsAmong = (stops: NarratorStop[], lines: Line[]) => withoutRepeatedBatches(withoutSetup(stops, lines));
