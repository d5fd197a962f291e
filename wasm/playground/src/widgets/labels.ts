/** Fits names into the room of a drawing, where CSS cannot shorten them. */

let context: CanvasRenderingContext2D | null = null;

/** Returns the width of a text in the font of the page, in pixels. */
export function textWidth(text: string, size: number): number {
  context ??= document.createElement("canvas").getContext("2d");
  if (!context) return text.length * size;
  context.font = `${size}px ${getComputedStyle(document.body).fontFamily}`;
  return context.measureText(text).width;
}

/** Leaves out whole words until a name fits. Variants often begin alike, so the end of a name stays. */
export function shortened(name: string, fits: (text: string) => boolean): string {
  if (fits(name)) return name;
  const [first, ...rest] = name.split(" ");
  const ends = rest.map((_, index) => rest.slice(index).join(" "));
  const letters = [...name];
  const candidates = [
    ...ends.slice(1).map((end) => `${first} … ${end}`),
    ...ends.map((end) => `… ${end}`),
    ...letters.map((_, index) => `…${letters.slice(index + 1).join("")}`),
  ];
  return candidates.find(fits) ?? "";
}
