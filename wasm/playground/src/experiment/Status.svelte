<script lang="ts">
  /** A column at the present moment, in a few lines: its quorum, its services and their updates, and its requests. */
  import { texts as mechanism } from "../messages/mechanism";
  import { failures, t } from "../messages";
  import { colour } from "../picture/palette";
  import Glyph from "../picture/Glyph.svelte";
  import Waiting from "../picture/nodes/Waiting.svelte";
  import { isJob, NO_TASKS, tally } from "../simulation/standing";
  import type { Column } from "./column.svelte";
  import { texts } from "./texts";
  import WhatIf from "./WhatIf.svelte";

  let { column }: { column: Column } = $props();

  /** Of more services or clients, those in trouble come first and the rest is left to the table. */
  const COUNT_MAX = 3;

  const some = <T,>(all: T[], isTroubled: (one: T) => boolean) =>
    all.length <= COUNT_MAX
      ? all
      : all.toSorted((a, b) => Number(isTroubled(b)) - Number(isTroubled(a))).slice(0, COUNT_MAX);

  let { quorum, updates } = $derived(column.sight.facts);
  let services = $derived(column.view?.services ?? []);
  let tallies = $derived(tally(column.view, column.tasks));
</script>

<div class="status">
  {#if column.crash}<div class="wrong" role="alert">{t.crashed}</div>{/if}
  {#if quorum && !column.isHidden && (quorum.voters.length > 1 || quorum.state !== "held")}
    <div class:wrong={quorum.state !== "held"}>
      <b>{mechanism[quorum.state]}</b>
      <span>{texts.majority(quorum.in_touch, quorum.voters.length, quorum.needed)}</span>
    </div>
  {/if}
  {#each some(services, (one) => one.alive < (one.replicas ?? one.wanted)) as service (service.id)}
    {@const wanted = service.replicas ?? service.wanted}
    {@const update = updates.find((one) => one.service === service.id)}
    <div>
      <Glyph look="running" colour={colour(service.id)} />
      <b>{service.name}</b>
      {#if isJob(service)}
        {@const { alive, complete, failed } = tallies.get(service.id) ?? NO_TASKS}
        <span title={t.jobTasksAbout}>{t.jobTasks(alive, complete, failed)}</span>
      {:else}
        <span class:wrong={service.alive < wanted}>{t.runningOf(service.alive, wanted)}</span>
      {/if}
      <span class="ask"><WhatIf player={column} subject={{ service }} name={service.name} /></span>
    </div>
    {#if update}
      {@const wait = update.waits.find((one) => one.until_ns === null)}
      <div>
        <span class="muted">■ {mechanism.old} → ● {mechanism.done(update.done, update.slots)}</span>
        {#if update.is_rollback}<span>{mechanism.rollingBack(service.name)}</span>{/if}
        {#if update.is_paused}<span class="wrong">{mechanism.paused}</span>
        {:else if wait?.task}<span>{mechanism.waits[wait.kind](wait.task)}</span>{/if}
      </div>
    {/if}
  {/each}
  {#if services.length > COUNT_MAX}<div class="muted">{t.moreNotices(services.length - COUNT_MAX)}</div>{/if}
  {#each some(column.requests, (one) => failures(one.counts).length > 0) as { client, counts, ways }, index (index)}
    {@const open = ways.reduce((sum, way) => sum + (way.fate === "open" ? way.count : 0), 0)}
    <div>
      <b>{client}</b>
      <span>{t.answered(counts.ok)}</span>
      {#if open > 0}<span class="muted">{t.unanswered(open)}</span>{/if}
      {#each failures(counts) as [, words] (words)}<span class="wrong">{words}</span>{/each}
    </div>
  {/each}
  <div><Waiting player={column} count={3} /></div>
</div>

<style>
  .status {
    padding-left: 0.4em;
    font-size: max(var(--least), 0.93em);
    font-variant-numeric: tabular-nums;
    overflow-wrap: anywhere;
  }
  .status > div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.45em;
  }
  .status > :last-child > :global(*) {
    padding: 0;
    font-size: inherit;
  }
  b {
    font-weight: 600;
  }
  .wrong {
    color: var(--trouble);
  }
  .ask {
    margin-left: auto;
    font-size: max(var(--least), 0.93em);
  }
</style>
