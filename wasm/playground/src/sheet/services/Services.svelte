<script lang="ts">
  /** The list of services, each with its numbers and its controls. */
  import type { Player } from "../../simulation/player.svelte";
  import { at, entrance, remove, scale } from "../../build/actions";
  import type { ServiceView } from "../../core";
  import { clock } from "../../messages/format";
  import { t } from "../../messages";
  import type { Shown } from "../../overview";
  import { colour } from "../../picture/palette";
  import { isJob, NO_TASKS, tally } from "../../simulation/standing";

  interface Props {
    player: Player;
    more: Shown | null;
    run: (line: string) => void;
    prefill: (line: string) => void;
  }
  let { player, more, run, prefill }: Props = $props();

  let overview = $derived(more?.overview);
  let services = $derived(overview?.found ?? player.view?.services ?? []);

  /** Until the user changes a run with several services, only the selected one has its menu in the folded page. */
  let isWatched = $derived(services.length > 1 && player.terminal.log.length === 0);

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
    await player.type(at(remove(service), player.manager, player.machine));
    removed = { name: service.name, after: player.changes };
  }

  /** Puts a line into the console, which the whole screen would hide. */
  function edit(line: string) {
    more?.projector.show(false);
    prefill(line);
  }

  /** The service whose menu is open, and the button of that menu. */
  let changing = $state<number | null>(null);
  let anchor: HTMLElement | undefined = $state();

  async function add(kind: "node" | "service") {
    const { openForm, nodeForm, serviceForm } = await import("../../build");
    if (view) await (kind === "node" ? openForm(player, nodeForm(view)) : openForm(player, serviceForm(view), edit));
  }
</script>

<ul class="services" class:watched={isWatched} aria-label={t.services}>
  {#each services as service (service.id)}
    {@const isSelected = overview?.selected?.id === service.id}
    {@const wanted = service.replicas ?? service.wanted}
    {@const { listed, stopping, alive, complete, failed } = tallies.get(service.id) ?? NO_TASKS}
    {@const stillStopping = stopping > 0 ? ` ${t.stillStopping(stopping)}` : ""}
    {@const address = entrance(service, view, player.tasks)}
    <li class:selected={isSelected}>
      <button class="pick" aria-pressed={isSelected} title={overview?.hint} onclick={() => overview?.toggle(service)}>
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
          class="change"
          disabled={!canChange}
          aria-haspopup="menu"
          aria-expanded={changing === service.id}
          aria-label={t.changeService(service.name)}
          onclick={(event) => ([anchor, changing] = [event.currentTarget, changing === service.id ? null : service.id])}
        >
          {t.change}
        </button>
        {#if changing === service.id && anchor && view}
          {#await import("../../build/ServiceMenu.svelte") then { default: ServiceMenu }}
            <ServiceMenu {player} {view} {service} {anchor} {edit} onclose={() => (changing = null)} />
          {/await}
        {/if}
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
          <button class="low" onclick={() => player.clock.seek(low?.at_ns ?? 0)} title={t.fewestAbout}>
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
  <li class="new">
    {#if !player.isLesson}<button class="outlined" disabled={!canChange} onclick={() => add("node")}>
        {t.newNode}
      </button>{/if}
    <button class="outlined" disabled={!canChange} onclick={() => add("service")}>{t.newService}</button>
  </li>
</ul>

<style>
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
    margin-left: auto;
  }
  .new button {
    min-height: 24px;
    padding-block: 0;
  }
  .new button:enabled,
  .acts .change:enabled {
    color: var(--accent);
  }
  .rest > span ~ span::before {
    content: "· ";
  }
</style>
