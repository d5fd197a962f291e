import { t } from "../messages";
import type { Player } from "../simulation/player.svelte";

/** Says how many tasks each service has at a moment, and what becomes of the requests. */
export function numbersAt({ series, pulse }: Player, moment: number): string {
  const parts = series.flatMap(({ service, series: points }) => {
    const point = points.findLast(({ at_ns }) => at_ns <= moment);
    // A service that was removed has nothing to say any more.
    return point && point.available + point.desired > 0 ? `${service} ${point.available}/${point.desired}` : [];
  });

  const interval = pulse.find(({ from_ns, length_ns }) => from_ns <= moment && moment < from_ns + length_ns);
  if (interval) {
    const perSecond = (count: number) => Math.round(count / (interval.length_ns / 1e9));
    parts.push(t.requestsAt(perSecond(interval.ok), perSecond(interval.failed)));
  }
  return parts.join(", ");
}
