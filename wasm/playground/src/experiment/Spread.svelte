<script lang="ts">
  /** How the runs of a variant are distributed over its outcomes. A click on an outcome plays such a run. */
  import type { OutcomeCell } from "../core";
  import { words } from "../messages";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { texts } from "./texts";

  let { experiment, column, cell }: { experiment: Experiment; column: Column; cell: OutcomeCell } = $props();

  let all = $derived(cell.outcomes.reduce((sum, one) => sum + one.runs, 0));
</script>

<div class="spread">
  {#each cell.outcomes as { value, runs, seed, is_bad }, index (index)}
    {@const share = `${Math.round((100 * runs) / all)}%`}
    {@const label = `${share} ${words(value.text, value)}. ${texts.playRun}`}
    <button
      class:wrong={is_bad}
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
  .wrong {
    --tone: var(--down);
  }
  [aria-pressed="true"],
  button[aria-pressed="true"]:hover {
    background: var(--tone);
    color: var(--raised);
  }
</style>
