/** Menus by keys: the arrows walk through one, and Escape closes it. The focus then returns to its button. */
export function menu(element: HTMLElement, close: () => void) {
  const opener = document.activeElement as HTMLElement | null;
  const items = () => [...element.querySelectorAll<HTMLElement>("[role^=menuitem]")];

  const onkeydown = (event: KeyboardEvent) => {
    const choices = items();
    const index = choices.indexOf(document.activeElement as HTMLElement);
    if (event.key === "Escape") close();
    else if (event.key === "ArrowDown") choices[(index + 1) % choices.length]?.focus();
    else if (event.key === "ArrowUp") choices[(index + choices.length - 1) % choices.length]?.focus();
    else return;

    event.preventDefault();
    event.stopPropagation();
  };

  element.addEventListener("keydown", onkeydown);
  items()[0]?.focus();

  // Items can be loaded late, or take the place of the one that had the focus.
  const watcher = new MutationObserver(() => {
    if (document.activeElement === opener || document.activeElement === document.body) items()[0]?.focus();
  });
  watcher.observe(element, { childList: true, subtree: true });

  return {
    destroy() {
      watcher.disconnect();

      // The focus returns to the button, unless the user has put it elsewhere.
      const focused = document.activeElement;
      if (focused === document.body || element.contains(focused)) opener?.focus({ preventScroll: true });
    },
  };
}
