<script lang="ts">
  import type { Player } from "../player.svelte";
  import { at, create, entrance, remove, scale, update } from "../actions";
  import type { ServiceView } from "../core";
  import { clock } from "../format";
  import { t } from "../messages";
  import type { Shown } from "../overview";
  import type { Reader } from "../pages/reader.svelte";
  import { colour } from "../palette";
  import { settled } from "../sim";
  import { isJob, NO_TASKS, tally } from "../standing";
  import { isShown, isWanted } from "../tasks";
  import Cards from "./Cards.svelte";
  import Clients from "./Clients.svelte";
  import Waiting from "./Waiting.svelte";

  interface Props {
    player: Player;
    isTable: boolean;
    prefill: (line: string, select?: string) => void;
    /** Looks for what breaks the swarm. */
    onsearch: () => void;
    /** The page that is read beside it, which says what to do. */
    reader: Reader | null;
  }
  let { player, isTable = $bindable(), prefill, onsearch, reader }: Props = $props();

  /** More nodes than this are drawn as cells. */
  const CARD_COUNT_MAX = 20;

  /** The first picture does not need it. */
  let more = $state.raw<Shown | null>(null);
  void settled.then(() => import("../overview")).then((it) => (more = it.shown(player)));

  let nodes = $derived(player.view?.nodes ?? []);
  let overview = $derived(more?.overview);
  let services = $derived(overview?.found ?? player.view?.services ?? []);
  let isDense = $derived(nodes.length > CARD_COUNT_MAX);
  let here = $derived(player.machine);
  let now = $derived(player.fadeMs);
  let shown = $derived.by(() => {
    let count = 0;
    for (const task of player.tasks) if (isShown(task, now) && (task.node !== null || isWanted(task))) count += 1;
    return count;
  });

  /** When services had their fewest tasks, as far as that has happened. */
  let lows = $derived(
    new Map(
      player.series.flatMap(({ id, lowest }) =>
        lowest && lowest.at_ns <= (player.frame?.now ?? 0) ? [[id, lowest] as const] : [],
      ),
    ),
  );

  let tallies = $derived(tally(player.view, player.tasks));
  let { view, canChange } = $derived(player);

  /** A service that was removed by click, as long as nothing was done after that. */
  let removed = $state.raw<{ name: string; after: number } | null>(null);

  async function takeAway(service: ServiceView) {
    await player.type(at(remove(service), player.manager, here));
    removed = { name: service.name, after: player.changes };
  }

  /** Puts a line into the console, which the whole screen would hide. */
  function edit(line: string, select: string) {
    more?.projector.show(false);
    prefill(line, select);
  }

  function run(line: string) {
    void player.type(at(line, player.manager, here));
  }
</script>

<div class="cluster" class:listed={overview?.hasList}>
  <div class="head">
    <span class="muted">{t.nodes(nodes.length)}, {t.tasks(shown)}</span>
    <span class="space"></span>

    {#if !player.isLesson && !reader}<button class="outlined" onclick={onsearch} title={t.searchAbout}>
        {t.search}
      </button>{/if}
    <button class="muted extra" aria-pressed={isTable} onclick={() => (isTable = !isTable)}>
      {isTable ? t.picture : t.table}
    </button>
    <span class="tools">
      {#if more}<more.Tools sight={more.sight} />{/if}
    </span>
  </div>
  {#if more}<more.Strips sight={more.sight} /><more.Bar overview={more.overview} />{/if}
  <div class="stage">
    {#if !player.view}
      <p class="muted wait">{t.loading}</p>
    {:else if isTable}
      {#await import("./Tables.svelte") then { default: Tables }}<Tables {player} {overview} />{/await}
    {:else if isDense}
      {#await import("./Cells.svelte") then { default: Cells }}<Cells {player} {overview} />{/await}
    {:else}
      <Cards {player} {run} {more} lit={reader?.last?.highlight ?? []} />
    {/if}
  </div>
  <div class="legend">
    {#if isDense && !isTable}
      <div class="clients"><Clients {player} /></div>
      <div class="clients"><Waiting {player} count={10} /></div>
    {/if}
    {#if more}<more.Finder overview={more.overview} />{/if}
    <ul class="services" aria-label={t.services}>
      {#each services as service (service.id)}
        {@const isSelected = overview?.selected?.id === service.id}
        {@const wanted = service.replicas ?? service.wanted}
        {@const { listed, stopping, alive, complete, failed } = tallies.get(service.id) ?? NO_TASKS}
        {@const stillStopping = stopping > 0 ? ` ${t.stillStopping(stopping)}` : ""}
        {@const address = entrance(service, view, player.tasks)}
        <li class:selected={isSelected}>
          <button
            class="pick"
            aria-pressed={isSelected}
            title={overview?.hint}
            onclick={() => overview?.toggle(service)}
          >
            <svg width="11" height="11" viewBox="0 0 16 16" aria-hidden="true">
              <circle cx="8" cy="8" r="7" fill={colour(service.id)} />
            </svg>
            <strong title="{service.name}: {service.constraints.join(', ') || service.mode}">{service.name}</strong>
          </button>
          <span class="muted mono image">{service.image.replace(/@.*$/, "")}</span>
          {#if isJob(service)}
            <span
              class="count"
              class:short={failed > 0 && alive + complete === 0}
              data-short={alive}
              title={t.jobTasksAbout}
            >
              {t.jobTasks(alive, complete, failed)}{stillStopping}
            </span>
          {:else}
            <span class:short={service.alive + stopping < wanted} class="count" data-short="{service.alive}/{wanted}">
              {t.runningOf(service.alive, wanted)}{stillStopping}
            </span>
          {/if}
          <span class="acts">
            {#if service.replicas !== null}
              {@const replicas = service.replicas}
              <button
                disabled={replicas === 0 || !canChange}
                onclick={() => run(scale(service, replicas - 1))}
                aria-label={t.fewerReplicas(service.name)}
                title={scale(service, Math.max(0, replicas - 1))}
              >
                −
              </button>
              <button
                disabled={!canChange}
                onclick={() => run(scale(service, replicas + 1))}
                aria-label={t.moreReplicas(service.name)}
                title={scale(service, replicas + 1)}
              >
                +
              </button>
            {/if}
            {#if address}
              {@const line = `curl ${address}`}
              <button onclick={() => run(line)} aria-label={t.askService(service.name)} title={line}>{t.ask}</button>
            {/if}
            <button
              onclick={() => {
                const it = update(service);
                edit(it.line, it.select);
              }}
              disabled={!canChange}
              aria-label={t.updateService(service.name)}
              title={update(service).line}
            >
              {t.updateShort}
            </button>
            {#if more}<more.WhatIf {player} subject={{ service }} name={service.name} />{/if}
            <button
              disabled={!canChange}
              onclick={() => takeAway(service)}
              aria-label={t.removeService(service.name)}
              title={remove(service)}
            >
              ×
            </button>
          </span>
          <span class="rest">
            <!-- Without a leader, docker reports nothing. -->
            {#if (isJob(service) ? alive : service.alive) < listed && player.canChange}<span class="muted">
                {t.unnoticed(listed)}
              </span>{/if}
            {#if lows.has(service.id)}
              {@const low = lows.get(service.id)}
              <button class="low" onclick={() => player.seek(low?.at_ns ?? 0)} title={t.fewestAbout}>
                {t.fewest(low?.available ?? 0, clock(low?.at_ns ?? 0, 1))}
              </button>
            {/if}
            {#each service.ports as port, index (index)}
              {#if address && /^[1-9].*tcp/.test(port)}
                {@const own = address.replace(/\d+$/, String(parseInt(port)))}
                <button class="mono port" title={t.browse(own)} onclick={() => (player.visit = { address: own })}>
                  {port}
                </button>
              {:else}<span class="mono muted">{port}</span>{/if}
            {/each}
            {#if service.update && service.update !== "completed"}
              <span class={service.update.endsWith("paused") ? "short" : "muted"} title={service.update_message}>
                {t.update(service.update.replaceAll("_", " "))}
              </span>
            {/if}
          </span>
          {#if more && isSelected}<more.Where overview={more.overview} />{/if}
        </li>
      {/each}
      {#if removed && removed.after === player.changes}
        <li>
          <span role="status">{t.removed(removed.name)}</span>
          <button class="outlined" onclick={() => void player.type("undo")}>{t.undo}</button>
        </li>
      {/if}
      <li>
        <button class="new" disabled={!canChange} onclick={() => edit(create.line, create.select)} title={create.line}>
          + {t.createService}
        </button>
      </li>
    </ul>
  </div>
</div>

<style>
  .cluster {
    height: 100%;
    display: flex;
    flex-direction: column;
  }
  .head {
    display: flex;
    gap: 0.7rem;
    align-items: center;
    padding: 0.45rem 0.9rem 0.2rem 1.25rem;
    font-size: max(var(--least), 12.5px);
    min-width: 0;
  }

  .space {
    flex: 1;
  }
  /* They come later, and nothing moves for them. */
  .tools {
    flex: none;
    display: flex;
    justify-content: end;
    min-width: 6.2rem;
    margin-left: -0.7rem;
  }
  .head > span,
  .head > button {
    white-space: nowrap;
  }

  .stage {
    flex: 1;
    min-height: 0;
    overflow: auto;
    position: relative;
  }
  .wait {
    padding: 2rem 1.25rem;
  }
  .legend {
    padding: 0.2rem 1.25rem 0.3rem;
    border-top: 1px solid var(--line);
    /* This is the height of four whole rows. */
    max-height: 7.3rem;
    overflow: auto;
  }
  .services {
    list-style: none;
    margin: 0;
    padding: 0;
    font-size: max(var(--least), 12.5px);
    display: flex;
    flex-wrap: wrap;
    column-gap: 1.6rem;
  }
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.5rem;
    min-height: 1.75rem;
  }
  .pick {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    padding: 0.1rem 0.3rem;
    margin: 0 -0.3rem;
  }
  svg {
    flex: none;
  }
  .rest {
    display: contents;
  }
  .image {
    font-size: max(var(--least), 11.5px);
  }
  .services strong,
  .count,
  .acts button {
    white-space: nowrap;
  }
  .count {
    font-variant-numeric: tabular-nums;
  }
  .short {
    color: var(--trouble);
  }
  .port {
    padding: 0.1rem 0.3rem;
    color: var(--accent);
    text-decoration: underline;
  }
  .low {
    padding: 0 0.35rem;
    color: var(--muted);
    font-size: max(var(--least), 12px);
  }
  .acts {
    display: flex;
    gap: 0.1rem;
  }
  .acts button {
    min-width: 1.75rem;
    padding: 0.1rem 0.4rem;
    color: var(--muted);
  }
  .new {
    padding: 0.1rem 0.4rem;
    margin-left: -0.4rem;
    color: var(--accent);
  }
  /* Lines about updates and requests come and go below the cards, and move none. */
  @media (min-width: 1000.1px) {
    .cluster > :global(.strips) {
      order: 1;
      margin-bottom: 0.2rem;
    }
    .legend {
      order: 2;
    }
  }
  @media (max-width: 1000px) {
    .head {
      flex-wrap: wrap;
      padding-inline: 1.25rem;
    }
    .tools {
      min-width: 4.2rem;
    }
    /* Above the cards, several updates would push all of them off the screen. */
    .cluster > :global(.strips:has(.update + .update)) {
      order: 1;
      margin-bottom: 0.2rem;
    }
    .legend {
      order: 2;
      max-height: none;
    }
  }
</style>
