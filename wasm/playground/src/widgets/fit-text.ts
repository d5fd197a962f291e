const SIZE_MIN = 13;
const SHRINK_FACTOR = 0.92;

/** An attachment for a box of fixed size, whose letters shrink until its text fits. */
export function fitText(box: HTMLElement) {
  const overflows = () => box.scrollHeight > box.clientHeight + 1;

  function fit() {
    box.style.removeProperty("font-size");

    let size = parseFloat(getComputedStyle(box).fontSize);
    while (size > SIZE_MIN && overflows()) {
      size = Math.max(SIZE_MIN, size * SHRINK_FACTOR);
      box.style.fontSize = `${size}px`;
    }

    // What is still too long scrolls, and the keyboard has to reach that.
    if (overflows()) box.tabIndex = 0;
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
