/** The frame on the whole screen, without its console, for a lecture. */
class Projector {
  isWhole = $state(false);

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
