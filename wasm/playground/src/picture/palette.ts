import { cheapest } from "./layout/blocks";

/**
 * Colours of services. The first are Okabe and Ito's, which people with any colour vision can tell apart; their first
 * blue is lighter here, so that it is seen on dark paper, too. Each further one is as far as possible from those before.
 */
const COLOURS = ["#1680c4", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#b8a800"];
/** The colour of a task without a service. */
const GREY = "#888888";

const channels = (hex: string) => ({
  red: parseInt(hex.slice(1, 3), 16),
  green: parseInt(hex.slice(3, 5), 16),
  blue: parseInt(hex.slice(5, 7), 16),
});

/** Returns roughly how different two colours look. */
export function distance(first: string, second: string): number {
  const a = channels(first);
  const b = channels(second);
  return Math.hypot(1.5 * (a.red - b.red), 2 * (a.green - b.green), 1.5 * (a.blue - b.blue));
}

const STEPS = ["10", "38", "60", "88", "b0", "d8", "f8"];
/** The colours that are still free, each with its distance from the nearest that is taken. */
let spare: Map<string, number> | undefined;

function isSeenOnBothPapers(hex: string): boolean {
  const { red, green, blue } = channels(hex);
  const brightness = 0.25 * red + 0.65 * green + 0.1 * blue;
  return Math.abs(brightness - 125) < 45;
}

function candidates(): Map<string, number> {
  const mixtures = STEPS.flatMap((red) => STEPS.flatMap((green) => STEPS.map((blue) => `#${red}${green}${blue}`)));
  const gapOf = (hex: string) => Math.min(...[GREY, ...COLOURS].map((taken) => distance(hex, taken)));
  return new Map(mixtures.filter(isSeenOnBothPapers).map((hex) => [hex, gapOf(hex)]));
}

export function colour(service: number | null): string {
  if (service === null) return GREY;

  while (service >= COLOURS.length) {
    spare ??= candidates();
    const [farthest] = cheapest([...spare], ([, gap]) => -gap) ?? [];
    if (!farthest) break;

    COLOURS.push(farthest);
    spare.delete(farthest);
    for (const [hex, gap] of spare) spare.set(hex, Math.min(gap, distance(hex, farthest)));
  }

  return COLOURS[service % COLOURS.length] ?? GREY;
}
