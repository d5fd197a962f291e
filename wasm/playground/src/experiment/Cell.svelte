<script lang="ts">
  /** The outcomes of one variant in one row, the usual one first. */
  import type { Message, OutcomeCell } from "../core";
  import { words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import { texts } from "./texts";

  let { cell }: { cell: OutcomeCell } = $props();

  let runs = $derived(cell.outcomes.reduce((sum, outcome) => sum + outcome.runs, 0));
  const say = (message: Message) => words(message.text, message);
</script>

{#each cell.outcomes as outcome, index (index)}
  <span class:wrong={outcome.is_bad} class:other={index > 0}>
    {#if index > 0}{texts.or}{/if}
    <Prose text={say(outcome.value)} />
    {#if outcome.runs < runs}<small class="muted">{Math.round((100 * outcome.runs) / runs)}%</small>{/if}
  </span>
{/each}

<style>
  .wrong {
    color: var(--trouble);
  }
  .other {
    margin-left: 0.5em;
    font-size: max(12px, 0.85em);
  }
  .other,
  small {
    font-weight: 400;
  }
  small {
    font-size: max(12px, 0.85em);
  }
</style>
