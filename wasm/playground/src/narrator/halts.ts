/** Chooses the stops at which the clock waits for the learner. The narrator says the others in passing. */
import type { Line, Message, NarratorStop } from "../core";
import { clausesOf, lastStop } from "./sentences";

/** What every start of a task brings. */
const ROUTINE: Message["code"][] = [
  "narration.assigned",
  "narration.assigned_many",
  "narration.started",
  "narration.listening",
];
const SETUP: Message["code"][] = [...ROUTINE, "narration.created"];
const BATCH: Message["code"][] = [...ROUTINE, "narration.replaced", "narration.told_to_stop"];
/** What the loss of each node brings. */
const LOSS: Message["code"][] = [
  ...ROUTINE,
  "narration.timed_out",
  "narration.given_up",
  "narration.unplaced",
  "narration.replaced",
];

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

/**
 * The nodes of one failure are marked as down one by one, and the tasks of each are then replaced. From the second node
 * on, the clock waits only for a kind of event that is new since the last step.
 */
function withoutRepeatedLosses(stops: NarratorStop[], lines: Line[]): NarratorStop[] {
  const steps = lines.filter(({ kind }) => kind === "fault" || kind === "command");
  const toldKinds = new Set<Message["code"]>();
  let lossCount = 0;
  let stepAt: number | undefined;

  return stops.filter((stop) => {
    const lastStepAt = lastStop(steps, stop.at_ns)?.at_ns;
    if (lastStepAt !== stepAt) {
      stepAt = lastStepAt;
      lossCount = 0;
      toldKinds.clear();
    }
    if (mentions(stop, "narration.timed_out")) lossCount += 1;

    const kinds = clausesOf(stop.headline).map(({ code }) =>
      code === "narration.assigned_many" ? "narration.assigned" : code,
    );
    const isRepeated = lossCount > 1 && saysOnly(stop, LOSS) && kinds.every((kind) => toldKinds.has(kind));
    for (const kind of kinds) toldKinds.add(kind);
    return !isRepeated || stop === stops.at(-1);
  });
}

export const haltsAmong = (stops: NarratorStop[], lines: Line[]) =>
  withoutRepeatedLosses(withoutRepeatedBatches(withoutSetup(stops, lines)), lines);
