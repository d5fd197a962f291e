<script lang="ts">
  /** What a search has left out or assumed. */
  import type { Verdict } from "../core";
  import { t } from "../messages";
  import Prose from "../parts/Prose.svelte";

  /** What another search on the page has assumed too is not repeated. */
  let { verdict, told }: { verdict: Verdict; told?: Verdict } = $props();

  let assumed = $derived(verdict.assumed.filter(({ kind }) => !told?.assumed.some((one) => one.kind === kind)));
</script>

{#each verdict.cut_short as gap, index (index)}
  <p class="muted">{t.notKnown}: <span lang="en"><Prose text={gap} /></span></p>
{/each}
{#each assumed as { kind, what, subjects, remedy } (kind)}
  {@const text = `${what}: ${subjects.join(", ")} → ${remedy}`}
  <p class="muted">{t.assumed}: <span lang="en"><Prose {text} /></span></p>
{/each}

<style>
  p {
    font-size: 12.5px;
  }
</style>
