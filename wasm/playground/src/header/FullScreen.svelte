<script lang="ts">
  /** The button that puts the picture on the whole screen. */
  import { onDestroy } from "svelte";
  import { projector } from "../frame/projector.svelte";
  import { texts } from "../messages/mechanism";

  let { isWhole } = $derived(projector);
  onDestroy(() => projector.show(false));
</script>

<svelte:document
  onfullscreenchange={() => document.fullscreenElement || projector.show(false)}
  onkeydown={(event) => event.key === "Escape" && projector.show(false)}
/>

<button
  class="screen"
  aria-pressed={isWhole}
  aria-label={texts.whole}
  title={texts.whole}
  onclick={() => projector.show(!isWhole)}
>
  <svg width="14" height="14" viewBox="0 0 14 14" aria-hidden="true">
    <path d={isWhole ? "M5 1v4H1M9 1v4h4M5 13V9H1M9 13V9h4" : "M1 5V1h4M13 5V1H9M1 9v4h4M13 9v4H9"} />
  </svg>
</button>

<style>
  [aria-pressed="true"] {
    color: var(--accent);
    background: var(--wash);
  }
  svg {
    display: block;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.5;
  }
  /* Narrow pages give the picture their whole width anyway. */
  @media (max-width: 699.9px) {
    .screen[aria-pressed="false"] {
      display: none;
    }
  }
</style>
