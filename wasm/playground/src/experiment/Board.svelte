<script lang="ts">
  /** An experiment in the frame: the picture once for each variant, on one plan, each under one line of answer. */
  import { untrack } from "svelte";
  import { t } from "../messages";
  import { largest } from "../picture/layout/blocks";
  import { Planner } from "../picture/planner.svelte";
  import Stage from "../picture/Stage.svelte";
  import { isJob } from "../simulation/standing";
  import Answer from "./Answer.svelte";
  import type { Experiment } from "./experiment.svelte";

  /** `leave` is called before another scenario is opened. */
  let { experiment, leave }: { experiment: Experiment; leave: () => Promise<void> } = $props();

  let { columns, outcomes } = $derived(experiment);
  let nodeCount = $derived(largest(columns, (column) => column.view?.nodes.length ?? 0));
  const planner = new Planner(() => columns);

  $effect(() => {
    if (experiment.isCued && experiment.ahead?.complete) untrack(() => experiment.start());
  });

  // The sheet explains a selected task or node, and so has to show its column.
  $effect(() => {
    const other = columns.find((column) => column.hasSelection && column !== experiment.active);
    if (other) untrack(() => experiment.look(other));
  });
</script>

<div class="board" aria-busy={outcomes.isStale}>
  {#each columns as column (column)}
    <section
      class="column"
      aria-label={column.name}
      data-at={column.frame?.now}
      data-fingerprint={column.frame?.fingerprint}
    >
      <Answer {experiment} {column} {leave} />
      <Stage player={column} {planner} {nodeCount} isGuessing={column.isHidden} />

      {#if column.crash}<p role="alert">{t.crashed}</p>{/if}
      {#each column.view?.services.filter((service) => !isJob(service)) ?? [] as { id, name, alive, replicas, wanted } (id)}
        <p class="hidden">{name}: {t.runningOf(alive, replicas ?? wanted)}</p>
      {/each}
    </section>
  {/each}
</div>

<style>
  .board {
    flex: 1;
    display: grid;
    grid: minmax(0, 1fr) / auto-flow minmax(0, 1fr);
    gap: 1px;
    min-height: 0;
    background: var(--line-strong);
  }
  .column {
    position: relative;
    display: flex;
    flex-direction: column;
    background: var(--paper);
  }
  [role="alert"] {
    position: absolute;
    inset: auto 1rem 0;
    background: var(--paper);
    color: var(--trouble);
  }
  /* A phone has room for two pictures. Further ones are scrolled to, since smaller ones could not be read. */
  @media (max-width: 699.9px) {
    .board {
      grid: auto-flow minmax(305px, 1fr) / minmax(0, 1fr);
      overflow: hidden auto;
    }
    .board:has(> :nth-child(3)) {
      grid-auto-rows: 400px;
    }
  }
</style>
