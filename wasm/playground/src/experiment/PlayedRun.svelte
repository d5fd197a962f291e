<script lang="ts">
  /** Says how common the played run is. If the core has chosen another one, a chip plays that. */
  import type { Experiment } from "./experiment.svelte";
  import { texts } from "./texts";

  let { experiment }: { experiment: Experiment } = $props();

  let { outcomes, playback } = $derived(experiment);
  let runCount = $derived(outcomes.result?.runs ?? 0);
</script>

{#if playback && outcomes.isFinal && runCount > 1 && experiment.columns.every((column) => column.isAnswered)}
  <p class="played muted">
    {texts.similarRuns(playback.similar_runs, runCount)}
    {#if playback.seed !== outcomes.chosenSeed && playback.similar_runs < runCount && !experiment.watched}
      <button onclick={() => experiment.replay(outcomes.chosenSeed)}>
        {outcomes.chosenSeed === null ? texts.playOwn : texts.playChosen}
      </button>
    {/if}
  </p>
{/if}

<style>
  p {
    margin: 0.5rem 0 0;
    font-size: 0.93em;
  }
  button {
    padding: 0.1em 0.55em;
    border: 1px solid color-mix(in srgb, var(--ink) 20%, transparent);
    border-radius: 1em;
    color: var(--ink);
  }
</style>
