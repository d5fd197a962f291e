/** How much of its height the picture can give to the console. */

/** A card can shrink to about this many pixels, and still name its tasks. */
const CARD_HEIGHT_MIN = 80;
/** More cards than this are small already. */
const LARGE_COUNT_MAX = 4;

/** Returns that height in pixels. Cards keep their places, so only the room below the lowest of them counts. */
export function spareHeight(): number {
  const stage = document.querySelector(".stage");
  const cards = [...(stage?.querySelectorAll(".card") ?? [])].map((one) => one.getBoundingClientRect());
  if (!stage || cards.length === 0) return Infinity;
  const ends = cards.map(({ top, bottom }) => (cards.length > LARGE_COUNT_MAX ? bottom : top) + CARD_HEIGHT_MIN);
  return Math.max(0, stage.getBoundingClientRect().bottom - Math.max(...ends));
}
