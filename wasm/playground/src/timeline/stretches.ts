/** The periods of a run in which something is wrong. A lane is plain outside of them. */
import type { NarratorStop, Pulse, RunPeriod } from "../core";
import { mentions } from "../narrator/halts";
import type { Ahead, Series } from "../simulation/protocol";
import { texts } from "./texts";

/** In the order in which they are painted: the worse covers the milder. */
const TOPICS = ["update", "short", "failed", "quorum", "outage"] as const;

export interface Stretch {
  topic: (typeof TOPICS)[number];
  from: number;
  until: number;
  /** How many tasks a service lacks. Where that changes, it is the number that lasts longest. */
  lack?: number;
  /** The service that is down, if it is one of several, and the only one. */
  service?: string | undefined;
}

export function wordsOf({ topic, lack = 0, service }: Stretch): string {
  if (topic === "short") return texts.short(lack);
  return service ? `${service} ${texts[topic]}` : texts[topic];
}

/** A service that is still starting lacks nothing, unless it never gets all its tasks. */
function shortages({ series }: Series): Stretch[] {
  const firstComplete = series.findIndex(({ available, desired }) => desired > 0 && available >= desired);

  return series.flatMap(({ at_ns, available, desired }, index) => {
    // Without any task, a service has an outage, or has done its work. The core knows which.
    const hasLostAll = available === 0 && firstComplete >= 0;
    if (index < firstComplete || available >= desired || hasLostAll) return [];

    return { topic: "short", from: at_ns, until: series[index + 1]?.at_ns ?? Infinity, lack: desired - available };
  });
}

const outages = (series: Series[]): Stretch[] =>
  series.flatMap(({ service, outages }) =>
    outages.map(({ from_ns, until_ns }) => ({
      topic: "outage" as const,
      from: from_ns,
      until: until_ns ?? Infinity,
      service: series.length > 1 ? service : undefined,
    })),
  );

const failures = (pulse: Pulse[]): Stretch[] =>
  pulse
    .filter(({ failed }) => failed > 0)
    .map(({ from_ns, length_ns }) => ({ topic: "failed", from: from_ns, until: from_ns + length_ns }));

function quorumLosses(stops: NarratorStop[]): Stretch[] {
  const victories = stops.filter((stop) => mentions(stop, "narration.won", "narration.elected"));
  return stops
    .filter((stop) => mentions(stop, "narration.quorum_lost"))
    .map(({ at_ns }) => ({
      topic: "quorum",
      from: at_ns,
      until: victories.find((stop) => stop.at_ns > at_ns)?.at_ns ?? Infinity,
    }));
}

/** Joins the stretches of one topic that touch each other. */
function joined(stretches: Stretch[]): Stretch[] {
  const whole: Stretch[] = [];
  let longestPart = 0;

  for (const stretch of stretches.toSorted((a, b) => a.from - b.from)) {
    const last = whole.at(-1);
    const length = stretch.until - stretch.from;

    if (last && stretch.from <= last.until) {
      last.until = Math.max(last.until, stretch.until);
      if (stretch.service !== last.service) last.service = undefined;
      if (length > longestPart) last.lack = stretch.lack ?? 0;
      longestPart = Math.max(longestPart, length);
    } else {
      whole.push({ ...stretch });
      longestPart = length;
    }
  }
  return whole;
}

/** `periods` are those that an experiment has measured. Only they tell how long an update takes. */
export function stretchesOf({ series, pulse, stops }: Ahead, periods: RunPeriod[]): Stretch[] {
  const updates = periods
    .filter(({ topic }) => topic === "update")
    .map(({ from_ns, until_ns }): Stretch => ({ topic: "update", from: from_ns, until: until_ns ?? Infinity }));

  const stretches = [
    ...series.flatMap(shortages),
    ...outages(series),
    ...failures(pulse),
    ...quorumLosses(stops),
    ...updates,
  ];
  return TOPICS.flatMap((topic) => joined(stretches.filter((stretch) => stretch.topic === topic)));
}
