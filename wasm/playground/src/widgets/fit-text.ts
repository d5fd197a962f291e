const SIZE_MIN = 13;

/** An attachment for a box of fixed size, whose letters shrink until its text fits. */
export function fitText(box: HTMLElement) {
  function fit() {
    box.style.removeProperty("font-size");

    let size = parseFloat(getComputedStyle(box).fontSize);
    while (size > SIZE_MIN && box.scrollHeight > box.clientHeight + 1) {
      size = Math.max(SIZE_MIN, size * 0.92);
      box.style.fontSize = `${size}px`;
    }

    // What is still too long scrolls, and the keyboard has to reach that.
    if (box.scrollHeight > box.clientHeight + 1) box.tabIndex = 0;
    else box.removeAttribute("tabindex");
  }

  const resizes = new ResizeObserver(fit);
  // Observing anew calls `fit` after the browser's next layout, so a new text forces no layout of its own.
  const changes = new MutationObserver(() => {
    resizes.disconnect();
    resizes.observe(box);
  });
  resizes.observe(box);
  changes.observe(box, { childList: true, characterData: true, subtree: true });

  return () => {
    resizes.disconnect();
    changes.disconnect();
  };
}
