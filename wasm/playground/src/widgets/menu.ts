/** Focuses a button, and then the one that replaces it: a node that changes its role gets a new card. */
function hold(button?: HTMLElement | null) {
  button?.focus({ preventScroll: true });
  const watcher = new MutationObserver(() => {
    if (document.activeElement === button) return;
    watcher.disconnect();
    if (button?.isConnected === false && document.activeElement === document.body) {
      [...document.querySelectorAll("button")].find((one) => one.title && one.title === button.title)?.focus();
    }
  });
  watcher.observe(document.body, { childList: true, subtree: true });
}

/** Menus by keys: the arrows walk through one, and Escape closes it. The focus then returns to its button. */
export function menu(element: HTMLElement, close: () => void) {
  const opener = document.activeElement as HTMLElement | null;
  const items = () => [...element.querySelectorAll<HTMLElement>("[role=menuitem]")];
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
  return {
    destroy() {
      // Unless the user has put it elsewhere.
      const now = document.activeElement;
      if (now === document.body || element.contains(now)) hold(opener);
    },
  };
}
