<script lang="ts">
  /** A button that opens a menu. Without a text, it shows three dots. */
  import type { Snippet } from "svelte";
  import Popup from "./Popup.svelte";

  interface Props {
    label: string;
    children?: Snippet | undefined;
    isLink?: boolean;
    /** The items. They are given what closes the menu. */
    menu: Snippet<[() => void]>;
  }
  let { label, children, isLink = false, menu }: Props = $props();

  let anchor: HTMLElement | undefined = $state();
  let isOpen = $state(false);
  const close = () => (isOpen = false);
</script>

<button
  class:more={!children}
  class:link={isLink}
  bind:this={anchor}
  aria-haspopup="menu"
  aria-expanded={isOpen}
  aria-label={label}
  title={label}
  onclick={() => (isOpen = !isOpen)}
>
  {#if children}
    {@render children()}
  {:else}
    <svg width="14" height="4" viewBox="0 0 14 4" aria-hidden="true"><path d="M2 2h0m5 0h0m5 0h0" /></svg>
  {/if}
</button>
{#if isOpen && anchor}<Popup {anchor} {label} onclose={close}>{@render menu(close)}</Popup>{/if}

<style>
  .more {
    flex: none;
    display: grid;
    place-items: center;
    width: 24px;
    height: 24px;
    padding: 0;
  }
  path {
    stroke: var(--muted);
    stroke-width: 2.4;
    stroke-linecap: round;
  }
</style>
