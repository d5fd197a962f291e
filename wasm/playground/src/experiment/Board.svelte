<script lang="ts">
  /** An experiment in the frame: the picture once for each variant, on one plan, each under one line of answer. */
  import { untrack } from "svelte";
  import { frame } from "../frame/state.svelte";
  import { t } from "../messages";
  import { largest } from "../picture/layout/blocks";
  import { Planner } from "../picture/planner.svelte";
  import Stage from "../picture/Stage.svelte";
  import { isJob } from "../simulation/standing";
  import Answer from "./Answer.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { isFolded, showsOnePicture } from "./folding";
  import { texts } from "./texts";

  /** `leave` is called before another scenario is opened. */
  let { experiment, leave }: { experiment: Experiment; leave: () => Promise<void> } = $props();

  let { columns, outcomes } = $derived(experiment);
  let nodeCount = $derived(largest(columns, (column) => column.view?.nodes.length ?? 0));
  const planner = new Planner(() => columns);

  $effect(() => {
    if (experiment.isCued && experiment.ahead?.complete) untrack(() => experiment.start());
  });

  // A run without an end is computed only a little beyond its last step.
  $effect(() => {
    const conclusion = experiment.playback?.conclusion_ns;
    if (conclusion !== undefined) untrack(() => experiment.lead.extend(conclusion));
  });

  $effect(() => {
    void [experiment.lead.now, experiment.lead.isPlaying, experiment.playback];
    untrack(() => experiment.follow());
  });

  // The sheet explains a selected task or node, and so has to show its column.
  $effect(() => {
    const other = columns.find((column) => column.hasSelection && column !== experiment.active);
    if (other) untrack(() => experiment.look(other));
  });

  let restedAt = untrack(() => experiment.lead.now);

  // A picture that was unfolded by hand stays until the clock rests at another moment.
  $effect(() => {
    const { now, isPlaying } = experiment.lead;
    if (isPlaying || now === restedAt) return;

    restedAt = now;
    untrack(() => unfoldNarrated());
  });

  /** Where only one picture is shown, makes it one that the narrator speaks of. */
  function unfoldNarrated() {
    // The console and the sheet belong to the shown variant, and must not change while they are in use.
    if (!showsOnePicture(experiment) || experiment.chosen || frame.isDrawerOpen) return;

    const { sentence, lines = [] } = experiment.speech ?? {};
    const { variants = [] } = sentence ?? lines.find(Boolean) ?? {};
    const narrated = columns.filter(({ index }) => variants.includes(index));
    if (!narrated.some((column) => column === experiment.active)) experiment.look(narrated[0] ?? null);
  }
</script>

<div class="board" aria-busy={outcomes.isStale} data-counted={outcomes.isFinal} style:--columns={columns.length}>
  {#each columns as column (column)}
    <section
      class="column"
      class:folded={isFolded(experiment, column)}
      aria-label={column.name}
      data-at={column.frame?.now}
      data-fingerprint={column.frame?.fingerprint}
    >
      <Answer {experiment} {column} {leave} />
      <button class="unfold" aria-label={texts.showPicture(column.name)} onclick={() => experiment.look(column)}>
        ▾
      </button>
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
    grid: auto minmax(0, 1fr) / auto-flow minmax(0, 1fr);
    gap: 0 1px;
    min-height: 0;
    background: var(--line-strong);
  }
  .column {
    position: relative;
    /* All answers are as high as the longest, so that the pictures share one plan. */
    grid-row: span 2;
    display: grid;
    grid-template: subgrid / minmax(0, 1fr);
    background: var(--paper);
  }
  [role="alert"] {
    position: absolute;
    inset: auto 1rem 0;
    background: var(--paper);
    color: var(--trouble);
  }
  .unfold {
    display: none;
    position: absolute;
    inset: 0 0 0 auto;
    width: 44px;
    color: var(--accent);
    font-size: 1.3rem;
  }
  @media (max-width: 699.9px) {
    .board {
      display: flex;
      flex-direction: column;
      row-gap: 1px;
      overflow: hidden auto;
    }
    .column {
      flex: 1 0 305px;
      display: flex;
      flex-direction: column;
    }
    .folded {
      flex: none;
    }
    .folded :global(.stage) {
      display: none;
    }
    .folded :global(.plate) {
      padding-right: 44px;
    }
    .folded .unfold {
      display: block;
    }
  }
</style>
