import type { Motion } from "../simulation/run.svelte";

/** The state in which each card was drawn last. */
const states = new WeakMap<HTMLElement, string>();

/** Highlights a card for a moment if the state of its node has changed while the run plays. */
export function flash(card: HTMLElement, state: string, motion: Motion) {
  const isChange = (states.get(card) ?? state) !== state;
  states.set(card, state);
  if (!isChange || motion !== "flow" || matchMedia("(prefers-reduced-motion: reduce)").matches) return;
  card.animate([{ boxShadow: "0 0 0 3px var(--accent)" }, { boxShadow: "0 0 0 3px transparent" }], 1200);
}
