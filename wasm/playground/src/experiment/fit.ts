/** How large an experiment is drawn: all columns alike, and as large as lets everything be seen. */
import { claimHeight, releaseHeight } from "../height";

/** From the largest on: the scale of the tiles and of everything, and what is left out. */
const SIZES = [
  [1.3, 1, ""],
  [1.15, 1, ""],
  [1, 1, ""],
  [0.9, 1, ""],
  [1, 1, "names"],
  [0.87, 1, "names"],
  [0.8, 1, "names"],
  [0.87, 0.93, "names"],
  [0.87, 1, "names causes"],
  [0.87, 0.93, "names causes"],
  [0.87, 0.93, "names causes large"],
  [0.87, 0.85, "names causes large"],
  [0.87, 0.85, "names causes large rows"],
  [0.87, 0.85, "names causes large rows cause"],
  [0.87, 0.78, "names causes large rows cause"],
] as const;
/** The size on narrow pages, which grow downwards. */
const NARROW = 5;

/** Keeps a board fitted until the result is called. While its room stays, it only shrinks, so that it stays calm. */
export function fit(board: HTMLElement): () => void {
  let [size, room, turn] = [0, "", 0];
  const take = (wanted: number) => {
    const [tiles, all, without] = SIZES[(size = wanted)] ?? SIZES[0];
    board.style.setProperty("--tiles", String(tiles));
    board.style.setProperty("--all", String(all));
    board.dataset["without"] = without;
  };
  const measure = () => {
    if (matchMedia("(max-width: 1000px)").matches) return take(NARROW);
    claimHeight(() => {
      const present = `${board.offsetWidth} ${board.offsetHeight}`;
      if (room !== present) take(0);
      room = present;
      while (board.scrollHeight > board.clientHeight && size < SIZES.length - 1) take(size + 1);
      return board.scrollHeight - board.clientHeight;
    });
  };
  // An observer must not change what it observes.
  const observer = new ResizeObserver(() => {
    cancelAnimationFrame(turn);
    turn = requestAnimationFrame(measure);
  });
  for (const one of [board, ...board.children]) observer.observe(one);
  measure();
  return () => {
    cancelAnimationFrame(turn);
    observer.disconnect();
    releaseHeight();
  };
}
