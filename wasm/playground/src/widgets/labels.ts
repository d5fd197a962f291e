/** Fits names into the room of a drawing, where CSS cannot shorten them. */

/** Texts are measured in large letters, whose widths hinting hardly changes. */
const MEASURED_SIZE = 200;

let context: CanvasRenderingContext2D | null = null;

const widths = new Map<string, number>();

/** Returns the width of a text in a font of the page, in whole pixels. */
export function textWidth(text: string, size: number, face: "plain" | "bold" | "mono" = "plain"): number {
  const key = `${face} ${text}`;
  context ??= document.createElement("canvas").getContext("2d");

  if (context && !widths.has(key)) {
    const family = getComputedStyle(document.documentElement).getPropertyValue(face === "mono" ? "--mono" : "--sans");
    context.font = `${face === "bold" ? 700 : 400} ${MEASURED_SIZE}px ${family}`;
    widths.set(key, context.measureText(text).width / MEASURED_SIZE);
  }
  return Math.ceil(size * (widths.get(key) ?? text.length));
}

/** Leaves out whole words until a name fits. Variants often begin alike, so the end of a name stays. */
export function shortened(name: string, fits: (text: string) => boolean): string {
  if (fits(name)) return name;

  const [first, ...laterWords] = name.split(" ");
  const ends = laterWords.map((_, index) => laterWords.slice(index).join(" "));
  const letters = [...name];
  const candidates = [
    ...ends.slice(1).map((end) => `${first} … ${end}`),
    ...ends.map((end) => `… ${end}`),
    ...letters.map((_, index) => `…${letters.slice(index + 1).join("")}`),
  ];
  return candidates.find(fits) ?? "";
}
