/** Gives a picture the height that it needs: the console shrinks first, and then the folded page grows and scrolls. */

/** The page grows by at most this many pixels, which push the console and a part of the timeline out of the window. */
const GROWTH_MAX = 130;

/** Makes room for as many pixels as `lack` measures, and gives back what is no longer needed. */
export function claimHeight(lack: () => number) {
  const top = scrollY;
  releaseHeight();
  if (lack() <= 0) return;
  document.querySelector<HTMLElement>(".folded main")?.style.removeProperty("--output");
  document.body.style.setProperty("--growth", `${Math.max(0, Math.min(lack(), GROWTH_MAX))}px`);
  scrollTo({ top });
}

export function releaseHeight() {
  document.body.style.removeProperty("--growth");
}
