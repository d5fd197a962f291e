<script lang="ts">
  /** A chip for each outcome of a variant, with its share of the runs. A click plays such a run in all columns. */
  import type { RunOutcome } from "../core";
  import { words } from "../messages";
  import { hasCode } from "../messages/code";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { texts } from "./texts";

  let { experiment, column }: { experiment: Experiment; column: Column } = $props();

  let { playback } = $derived(experiment);
  let outcomes = $derived(experiment.outcomes.result?.variants[column.index]?.outcomes ?? []);
  let runCount = $derived(outcomes.reduce((sum, outcome) => sum + outcome.runs, 0));

  function kindOf({ worst, topic }: RunOutcome): string {
    if (hasCode(worst, "answer.update_is") || hasCode(worst, "answer.rollback_is")) {
      return words(worst.args.state.text, worst.args.state);
    }
    return topic ? (texts.topics[topic] ?? texts.otherTopic) : texts.noHarm;
  }

  /** Outcomes of one kind differ in what the harm strikes, or in how long it lasts. Only their own words say that. */
  function wordOf(outcome: RunOutcome): string {
    const isAmbiguous = outcomes.some((other) => other !== outcome && kindOf(other) === kindOf(outcome));
    return isAmbiguous ? words(outcome.worst.text, outcome.worst) : kindOf(outcome);
  }
</script>

{#if outcomes.length > 1}
  <div class="spread">
    {#each outcomes as outcome, index (index)}
      {@const isPlayed = playback?.runs[column.index]?.outcome === index}
      {@const seed = isPlayed ? (playback?.seed ?? null) : experiment.outcomes.seedOf(column.index, index)}
      {@const share = `${Math.round((100 * outcome.runs) / runCount)}%`}
      {@const label = `${wordOf(outcome)} ${share} ${words(outcome.worst.text, outcome.worst)}. ${texts.playRun}`}
      <button aria-pressed={isPlayed} aria-label={label} title={label} onclick={() => experiment.replay(seed)}>
        <span class="clipped">{wordOf(outcome)}</span>
        {share}
      </button>
    {/each}
  </div>
{/if}

<style>
  .spread {
    display: flex;
    align-items: center;
    gap: 4px;
    flex-wrap: wrap;
    min-width: 0;
    /* Further rows scroll, so that the pictures keep their room. */
    max-height: 4em;
    overflow-y: auto;
    scrollbar-width: thin;
    font-size: max(12px, 0.9rem);
    white-space: nowrap;
  }
  button {
    display: flex;
    gap: 0.3em;
    max-width: 100%;
    padding: 0 0.55em;
    border: 1px solid color-mix(in srgb, var(--ink) 20%, transparent);
    border-radius: 1em;
    outline-offset: -2px;
    font-size: inherit;
  }
  [aria-pressed="true"] {
    border-color: var(--tone);
    background: var(--raised);
  }
  [aria-pressed="true"]::before {
    content: "▸" / "";
  }
</style>
