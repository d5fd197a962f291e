<script lang="ts">
  /** How the runs of a variant are distributed over its outcomes. A click on an outcome plays such a run. */
  import { words } from "../messages";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { texts } from "./texts";

  let { experiment, column }: { experiment: Experiment; column: Column } = $props();

  let { board } = $derived(experiment.outcomes);
  let outcomes = $derived(board?.result.variants[column.index]?.outcomes ?? []);
  let all = $derived(outcomes.reduce((sum, one) => sum + one.runs, 0));
</script>

<div class="spread">
  {#each outcomes.length > 1 ? outcomes : [] as { worst, runs, severity }, index (index)}
    {@const seed = board?.runs[column.index]?.find(({ outcome }) => outcome === index)?.seed ?? null}
    {@const share = `${Math.round((100 * runs) / all)}%`}
    {@const label = `${share} ${words(worst.text, worst)}. ${texts.playRun}`}
    <button
      class={severity}
      style:flex-grow={runs}
      aria-pressed={seed === column.seed}
      aria-label={label}
      title={label}
      disabled={experiment.outcomes.isStale}
      onclick={() => experiment.replay(column, seed)}
    >
      {share}
    </button>
  {/each}
</div>

<style>
  .spread {
    display: flex;
    flex-wrap: wrap;
    gap: 2px;
    margin-top: 0.1em;
  }
  button {
    --tone: var(--good);
    flex-basis: 0;
    padding: 0 0.3em;
    border: 1px solid var(--tone);
    border-radius: 3px;
    color: var(--tone);
    font-size: max(var(--least), 0.8em);
    line-height: 1.15;
    white-space: nowrap;
  }
  button::before {
    content: "▸ " / "";
  }
  .low,
  .medium {
    --tone: var(--drain);
  }
  .high,
  .critical {
    --tone: var(--down);
  }
  [aria-pressed="true"],
  button[aria-pressed="true"]:hover {
    background: var(--tone);
    color: var(--raised);
  }
</style>
