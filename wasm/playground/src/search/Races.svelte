<script lang="ts">
  /** The races that a result hangs on, each with its other outcome. */
  import type { DecidingRace } from "../core";
  import { t } from "../messages";
  import Prose from "../widgets/Prose.svelte";

  let { races }: { races: DecidingRace[] | null | undefined } = $props();
</script>

{#each races ?? [] as { choice, service, what, percent, otherwise } (choice + service)}
  {@const text = `${what} (${String(percent)} %) → ${otherwise}`}
  <p class="muted">{t.race}: <span lang="en"><Prose {text} /></span></p>
{/each}
