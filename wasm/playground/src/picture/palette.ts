/**
 * Colours of services. The first are Okabe and Ito's, which people with any colour vision can tell apart; their first
 * blue is lighter here, so that it is seen on dark paper, too. Each further one is as far as possible from those before.
 */
const COLOURS = ["#1680c4", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#b8a800"];
/** Of a task without a service. */
const GREY = "#888888";

const channels = (hex: string) =>
  [1, 3, 5].map((at) => parseInt(hex.slice(at, at + 2), 16)) as [number, number, number];

/** Roughly how different two colours look. */
export function distance(one: string, other: string): number {
  const [a, b] = [channels(one), channels(other)];
  return Math.hypot(1.5 * (a[0] - b[0]), 2 * (a[1] - b[1]), 1.5 * (a[2] - b[2]));
}

const STEPS = ["10", "38", "60", "88", "b0", "d8", "f8"];
/** Those that are seen on both papers, each with its distance from the nearest that is taken. */
let spare: Map<string, number> | undefined;

function candidates(): Map<string, number> {
  const all = STEPS.flatMap((r) => STEPS.flatMap((g) => STEPS.map((b) => `#${r}${g}${b}`))).filter((one) => {
    const [r, g, b] = channels(one);
    return Math.abs(0.25 * r + 0.65 * g + 0.1 * b - 125) < 45;
  });
  return new Map(all.map((one) => [one, Math.min(...[GREY, ...COLOURS].map((taken) => distance(one, taken)))]));
}

export function colour(service: number | null): string {
  if (service === null) return GREY;
  while (service >= COLOURS.length && (spare ??= candidates()).size > 0) {
    const [next] = [...spare].reduce((best, one) => (one[1] > best[1] ? one : best));
    COLOURS.push(next);
    spare.delete(next);
    for (const [one, gap] of spare) spare.set(one, Math.min(gap, distance(one, next)));
  }
  return COLOURS[service % COLOURS.length] ?? GREY;
}
