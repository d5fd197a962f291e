/** The page inside an `<iframe>`: it leaves the focus and the scroll position of its host alone. */
import { mount } from "svelte";
import { isFigure } from "./preferences.svelte";
import type { Opened } from "../works/opened.svelte";
import type { Player } from "../simulation/player.svelte";
import Embed from "./Embed.svelte";

/** Scrolls the nearest box of this page. The browser's own method scrolls the host, too. */
function reveal(this: Element) {
  for (let box = this.parentElement; box; box = box.parentElement) {
    const canScroll = box.scrollHeight > box.clientHeight && /auto|scroll/.test(getComputedStyle(box).overflowY);
    if (!canScroll) continue;

    const outer = box.getBoundingClientRect();
    const inner = this.getBoundingClientRect();
    box.scrollTop += Math.min(inner.top - outer.top, Math.max(0, inner.bottom - outer.bottom));
    return;
  }
}

export function embed(player: Player, opened: Opened) {
  // These methods are replaced here once, so that no part and no library has to know where it is shown.
  const { focus } = HTMLElement.prototype;
  HTMLElement.prototype.focus = function (options) {
    if (document.hasFocus()) focus.call(this, { ...options, preventScroll: true });
  };
  Element.prototype.scrollIntoView = reveal;

  // The back button belongs to the host.
  history.pushState = history.replaceState;

  document.documentElement.classList.add("embedded");
  document.documentElement.classList.toggle("figure", isFigure);
  mount(Embed, { target: document.body, anchor: document.body.firstChild as Node, props: { player, opened } });
}
