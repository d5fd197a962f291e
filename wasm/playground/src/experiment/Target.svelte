<script lang="ts">
  /** Above the console: which columns its lines go to, and whose output it shows. */
  import type { Experiment } from "./experiment.svelte";
  import { texts } from "./texts";

  let { experiment }: { experiment: Experiment } = $props();

  const picked = (event: { currentTarget: HTMLSelectElement }) =>
    experiment.columns[Number(event.currentTarget.value)] ?? null;
</script>

{#snippet columns()}
  {#each experiment.columns as { index, name } (index)}<option value={index}>{name}</option>{/each}
{/snippet}

<div class="target muted extra">
  <label>
    {texts.linesGoTo}
    <select value={experiment.chosen?.index ?? -1} onchange={(event) => experiment.choose(picked(event))}>
      <option value={-1}>{texts.all}</option>
      {@render columns()}
    </select>
  </label>
  {#if !experiment.chosen}
    <label>
      {texts.outputOf}
      <select value={experiment.active?.index} onchange={(event) => experiment.look(picked(event))}>
        {@render columns()}
      </select>
    </label>
  {/if}
  <button
    aria-expanded={experiment.hasOutput}
    aria-label={texts.output}
    title={texts.output}
    onclick={() => experiment.toggleOutput()}
  >
    {experiment.hasOutput ? "▼" : "▲"}
  </button>
</div>

<style>
  .target {
    position: absolute;
    top: 0.2rem;
    right: 200px;
    display: flex;
    flex-wrap: wrap;
    gap: 0 1rem;
    font-size: max(var(--least), 12px);
  }
  select {
    max-width: max(8rem, 12vw);
    padding-block: 0;
    color: var(--ink);
    text-overflow: ellipsis;
  }
  button {
    padding-block: 0;
    margin-left: -0.8rem;
  }
  @media (max-width: 1000px) {
    button {
      display: none;
    }
    .target {
      position: static;
      padding: 0.4rem 1.25rem;
    }
  }
</style>
