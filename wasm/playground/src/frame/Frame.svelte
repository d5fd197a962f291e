<script lang="ts">
  /** The one layout of the page: picture, timeline and console on the left; sentence, main button and sheet on the right. */
  import type { Snippet } from "svelte";
  import Edge from "./Edge.svelte";
  import { projector } from "./projector.svelte";
  import { frame, type Mode } from "./state.svelte";

  interface Props {
    mode: Mode;
    /** Whether the sentence stands under the picture, and the sheet is put away. */
    isLecture: boolean;
    left: Snippet;
    right: Snippet;
  }
  let { mode, isLecture, left, right }: Props = $props();

  /** The sheet's share of the width in percent: usually, for a lesson, and for a file or a long text. */
  const SHARES = { usual: 26, lesson: 34, wide: 50 };

  /** While a stack is checked, its file lies over the left side. */
  let isCovered = $derived(mode === "stack" && frame.cue !== null);
  let isWide = $derived(isCovered || mode === "page" || frame.sheet === "file" || frame.sheet === "details");

  /** The share to which the user has dragged the edge. */
  let dragged = $state<number | null>(null);
  let share = $derived.by(() => {
    if (frame.sheet === "file") return Math.max(SHARES.wide, dragged ?? 0);
    if (isWide) return dragged ?? SHARES.wide;
    return dragged ?? (mode === "lesson" ? SHARES.lesson : SHARES.usual);
  });

  $effect(() => document.body.style.setProperty("zoom", String(projector.zoom)));
</script>

<main class:covered={isCovered} class:lecture={isLecture} class:drawer={frame.isDrawerOpen} style:--share="{share}%">
  <div class="left-side">{@render left()}</div>
  <div class="right-side">{@render right()}</div>
  {#if mode !== "tour" && !isLecture}<Edge
      {share}
      least={SHARES.usual}
      onchange={(wanted) => (dragged = wanted)}
    />{/if}
</main>

<style>
  main {
    /* The main button is as wide as the usual sheet, and keeps to the right when the sheet is wider. */
    --usual-side: max(26cqw, 240px);
    --side: max(var(--share), var(--usual-side));
    --inset: clamp(12px, 1.75cqw, 34px);
    position: relative;
    flex: 1;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr) var(--side);
    min-height: 0;
  }
  div {
    display: flex;
    flex-direction: column;
  }
  .right-side {
    box-shadow: -1px 0 var(--line);
    background: var(--raised);
  }
  .covered .left-side {
    visibility: hidden;
  }

  /* A lecture has no console, and a figure inside another page has only the picture and the narrator. */
  :global(.whole) main :global(.work),
  :global(.figure) main :global(:is(.time, .work, .sheet)) {
    display: none;
  }

  .lecture {
    grid-template: minmax(0, 1fr) auto / minmax(0, 1fr);
  }
  .lecture .right-side {
    box-shadow: 0 -1px var(--line);
  }
  .lecture :global(:is(.sheet, .board .more, .steps code)) {
    display: none;
  }
  @media (min-width: 1100px) {
    .lecture :global(.narrator.flat .sentence) {
      height: 70px;
      font-size: 22px;
    }
    /* The box is low and wide, so the lines of several variants stand side by side. */
    .lecture :global(.narrator .happened) {
      display: flex;
      flex-wrap: wrap;
      align-items: baseline;
      column-gap: 1.2em;
    }
    .lecture :global(.narrator.flat .steps) {
      grid-template-rows: 3.3rem;
      margin-block: auto;
    }
  }

  @media (max-width: 699.9px) {
    main {
      display: flex;
      flex-direction: column;
    }
    div {
      display: contents;
    }
    main :global(.work) {
      order: 1;
    }
    main :global(.narrator) {
      order: 2;
    }
    .covered .left-side,
    main:not(.drawer) :global(:is(.work, .sheet)) {
      display: none;
    }
  }
</style>
