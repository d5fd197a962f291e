<script lang="ts">
  /** The outcomes of one variant in one row, the usual one first. */
  import type { Message, OutcomeCell } from "../core";
  import { words } from "../messages";
  import Prose from "../parts/Prose.svelte";
  import { texts } from "./texts";

  /** `most` limits the number of outcomes. `seed` is that of the run which the column plays. */
  let { cell, most = Infinity, seed = null }: { cell: OutcomeCell; most?: number; seed?: number | null } = $props();

  let runs = $derived(cell.outcomes.reduce((sum, one) => sum + one.runs, 0));
  const say = (message: Message) => words(message.text, message);
</script>

{#each cell.outcomes.slice(0, most) as outcome, index (index)}
  <span class:wrong={outcome.is_bad} class:other={index > 0}>
    {#if index > 0}{texts.or}{/if}
    <Prose text={say(outcome.value)} />
    {#if outcome.runs < runs}<small class="muted">{Math.round((100 * outcome.runs) / runs)}%</small>{/if}
    {#if index > 0 && outcome.seed === seed}<small class="muted">{texts.shownRun}</small>{/if}
  </span>
{/each}

<style>
  .wrong {
    color: var(--trouble);
  }
  .other {
    margin-left: 0.5em;
    font-size: max(var(--least), 0.85em);
  }
  .other,
  small {
    font-weight: 400;
  }
  small {
    font-size: max(var(--least), 11px, 0.85em);
  }
</style>
