<script lang="ts">
  /** A menu beside what it is about. It lies in the browser's top layer, where the scale of the picture does not reach it. */
  import type { Snippet } from "svelte";
  import { projector } from "../frame/projector.svelte";
  import { clamp } from "../picture/layout/geometry";
  import { menu } from "./menu";

  interface Props {
    /** The button that has opened the menu. If that is on a card, the menu leaves the whole card in view. */
    anchor: HTMLElement;
    label: string;
    onclose: () => void;
    children: Snippet;
  }
  let { anchor, label, onclose, children }: Props = $props();

  const MARGIN = 6;

  let box: HTMLElement | undefined = $state();

  function place(element: HTMLElement) {
    const { width, height } = element.getBoundingClientRect();
    const subject = (anchor.closest("article") ?? anchor).getBoundingClientRect();
    const withinX = (x: number) => clamp(x, MARGIN, innerWidth - width - MARGIN);
    const withinY = (y: number) => clamp(y, MARGIN, innerHeight - height - MARGIN);

    const below = { x: withinX(subject.right - width), y: subject.bottom + MARGIN };
    const places = [
      below,
      { x: subject.right + MARGIN, y: withinY(subject.top) },
      { x: subject.left - MARGIN - width, y: withinY(subject.top) },
      { x: below.x, y: subject.top - MARGIN - height },
    ];
    const { x, y } = places.find((at) => at.x === withinX(at.x) && at.y === withinY(at.y)) ?? below;

    element.style.left = `${x / projector.zoom}px`;
    element.style.top = `${withinY(y) / projector.zoom}px`;
  }

  function show(element: HTMLElement) {
    element.showPopover();
    const observer = new ResizeObserver(() => place(element));
    observer.observe(element);
    return { destroy: () => observer.disconnect() };
  }

  function onpointerdown(event: PointerEvent) {
    if (!event.composedPath().some((target) => target === box || target === anchor)) onclose();
  }
</script>

<svelte:window {onpointerdown} />

<div
  class="menu"
  popover="manual"
  role="menu"
  tabindex="-1"
  aria-label={label}
  bind:this={box}
  use:show
  use:menu={onclose}
>
  {@render children()}
</div>

<style>
  .menu {
    inset: auto;
    display: grid;
    width: max-content;
    max-width: calc(100cqw - 12px);
    max-height: calc(100cqh - 12px);
    margin: 0;
    padding: 0.3rem;
    border: 1px solid var(--line-strong);
    border-radius: 8px;
    box-shadow: 0 4px 16px rgb(0 0 0 / 12%);
    background: var(--raised);
    color: var(--ink);
    font: 1rem/1.35 var(--sans);
    white-space: normal;
  }
  .menu:not(:has(:global(*))) {
    opacity: 0;
  }
</style>
