<script lang="ts">
  /** The buttons that show more: details on the cards, and the picture on the whole screen. */
  import FullScreen from "../header/FullScreen.svelte";
  import type { Sight } from "../picture/sight.svelte";
  import { texts } from "../messages/mechanism";

  let { sight }: { sight: Sight } = $props();
</script>

<button
  class="muted extra"
  aria-pressed={sight.hasDetails}
  title={texts.detailsAbout}
  onclick={() => (sight.hasDetails = !sight.hasDetails)}
>
  {texts.details}
</button>
<FullScreen />

<style>
  button {
    white-space: nowrap;
  }
  [aria-pressed="true"] {
    color: var(--accent);
    background: var(--wash);
  }
</style>
