/** How much of its height the picture can give to the console. */

/** For the console's sake, the letters on the cards shrink to this many pixels. */
const LETTER_MIN = 14;
/** The room below the lowest card, for the new task of an update and for a verdict. */
const RESERVE = 40;

/**
 * Returns that height in pixels, which is negative if the tasks lack room. Cards keep their places, so only the room below
 * the lowest of them counts.
 */
export function spareHeight(): number {
  const stage = document.querySelector(".stage");
  if (!stage) return Infinity;
  const ends = [...stage.querySelectorAll(".card, canvas[role=img]")].map((one) => {
    const { top, height } = one.getBoundingClientRect();
    return top + height * Math.min(1, LETTER_MIN / parseFloat(getComputedStyle(one).fontSize));
  });
  return stage.getBoundingClientRect().bottom - stage.scrollTop - Math.max(...ends) - RESERVE;
}
