/** The frame on the whole screen, without its console, for a lecture. It is laid out as in a small window, and scaled. */
import { innerHeight, innerWidth } from "svelte/reactivity/window";

const WINDOW = { width: 1280, height: 720 };

class Projector {
  isWhole = $state(false);

  /** How many pixels of the screen a pixel of the layout takes. A smaller screen keeps the size of its letters. */
  get zoom(): number {
    if (!this.isWhole) return 1;
    return Math.max(1, Math.min((innerWidth.current ?? 0) / WINDOW.width, (innerHeight.current ?? 0) / WINDOW.height));
  }

  show(isWhole: boolean) {
    if (isWhole === this.isWhole) return;
    this.isWhole = isWhole;
    const root = document.documentElement;
    root.classList.toggle("whole", isWhole);
    // Where the browser refuses, the picture still fills its window.
    if (isWhole && document.fullscreenEnabled) root.requestFullscreen().catch(() => undefined);
    else if (!isWhole && document.fullscreenElement) document.exitFullscreen().catch(() => undefined);
  }
}

export const projector = new Projector();
