<script lang="ts">
  /** Chooses the column whose output, services and events are shown, and in the console also where its lines go. */
  import type { Experiment } from "./experiment.svelte";
  import { texts } from "./texts";

  let { experiment, choosesLines }: { experiment: Experiment; choosesLines: boolean } = $props();

  const picked = (event: { currentTarget: HTMLSelectElement }) =>
    experiment.columns[Number(event.currentTarget.value)] ?? null;
</script>

{#snippet columns()}
  {#each experiment.columns as { index, name } (index)}<option value={index}>{name}</option>{/each}
{/snippet}

{#if choosesLines}
  <label>
    {texts.linesGoTo}
    <select value={experiment.chosen?.index ?? -1} onchange={(event) => experiment.choose(picked(event))}>
      <option value={-1}>{texts.all}</option>
      {@render columns()}
    </select>
  </label>
{/if}
{#if !choosesLines || !experiment.chosen}
  <label>
    {choosesLines ? texts.outputOf : texts.variant}
    <select value={experiment.active?.index} onchange={(event) => experiment.look(picked(event))}>
      {@render columns()}
    </select>
  </label>
{/if}

<style>
  select {
    max-width: 8rem;
    padding-block: 0;
    color: var(--ink);
    text-overflow: ellipsis;
  }
</style>
