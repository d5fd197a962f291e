<script lang="ts">
  /** A menu next to what it is about, inside the viewport. */
  import type { Snippet } from "svelte";
  import { menu } from "./menu";

  interface Props {
    anchor: HTMLElement;
    label: string;
    onclose: () => void;
    children: Snippet;
  }
  let { anchor, label, onclose, children }: Props = $props();

  let box: HTMLElement | undefined = $state();

  function place(element: HTMLElement) {
    const own = element.getBoundingClientRect();
    const from = anchor.getBoundingClientRect();
    element.style.left = `${Math.max(8, Math.min(from.right - own.width, innerWidth - own.width - 8))}px`;
    element.style.top = `${Math.max(8, Math.min(from.top + 32, innerHeight - own.height - 8))}px`;
  }
</script>

<svelte:window
  onpointerdown={(event) => event.composedPath().some((one) => one === box || one === anchor) || onclose()}
/>

<div class="menu" role="menu" tabindex="-1" aria-label={label} bind:this={box} use:place use:menu={onclose}>
  {@render children()}
</div>

<style>
  .menu {
    position: fixed;
    z-index: 10;
    width: max-content;
    max-width: calc(100vw - 16px);
    max-height: calc(100vh - 16px);
    overflow: auto;
    display: grid;
    gap: 0.25rem;
    padding: 0.25rem;
    border: 1px solid var(--line-strong);
    border-radius: 8px;
    background: var(--raised);
    color: var(--ink);
    font: max(var(--least), 12.5px)/1.45 var(--sans);
  }
</style>
