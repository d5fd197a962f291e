/** Menus by keys: the arrows walk through one, and Escape closes it. The focus then returns to its button. */
export function menu(element: HTMLElement, close: () => void) {
  const opener = document.activeElement as HTMLElement | null;
  const items = () => [...element.querySelectorAll<HTMLElement>("[role^=menuitem]")];
  const onkeydown = (event: KeyboardEvent) => {
    const all = items();
    const at = all.indexOf(document.activeElement as HTMLElement);
    if (event.key === "Escape") close();
    else if (event.key === "ArrowDown") all[(at + 1) % all.length]?.focus();
    else if (event.key === "ArrowUp") all[(at + all.length - 1) % all.length]?.focus();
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
      // Unless the user has put it elsewhere.
      const now = document.activeElement;
      if (now === document.body || element.contains(now)) opener?.focus({ preventScroll: true });
    },
  };
}
