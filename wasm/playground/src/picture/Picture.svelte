<script lang="ts">
  import type { NodeView } from "../core";
  import type { Player } from "../simulation/player.svelte";
  import { joinLine } from "../build/actions";
  import { releaseHeight } from "../height";
  import { sharedLengths } from "./nodes/names";
  import { t } from "../messages";
  import type { Shown } from "../overview";
  import { places, type Places } from "../places";
  import { settled } from "../simulation/sim";
  import { Sizes } from "../sizes";
  import { isShown, isWanted, renewed, taskName, type Task } from "../simulation/tasks";
  import { directWire, pathOf, type Wiring } from "../wires";
  import Card from "./nodes/Card.svelte";
  import Clients from "./requests/Client.svelte";
  import Waiting from "./nodes/Waiting.svelte";

  interface Props {
    player: Player;
    run: (line: string) => void;
    more: Shown | null;
    /** The nodes and services that a page points out. */
    lit: string[];
  }
  let { player, run, more, lit }: Props = $props();

  /** Among more nodes, and between groups, only broken links are worth a line. */
  const LINK_COUNT_MAX = 10;
  /** Cards grow when nothing on them has changed for so long. */
  const CALM_MS = 1_500;
  /** With more tasks, trying other sizes would drop frames: cards grow when the clock stands. */
  const GROW_COUNT_MAX = 60;
  /** With more tasks on the cards, a full card has no names. */
  const NAME_COUNT_MAX = 60;
  /** With more tasks on the cards, their icons are not animated. */
  const ANIMATED_COUNT_MAX = 32;

  /** The cards get new places when their pane is made this much higher. */
  const PANE_GROWTH = 1.2;

  /** So many waiting tasks have room beside a manager. */
  const TRAY_COUNT = 6;

  /** Requests begin to move when the first picture is there. */
  const requestsPart = settled.then(() => import("./requests/Requests.svelte"));

  let map: HTMLElement | undefined = $state();
  let content: HTMLElement | undefined = $state();
  let stand = $state.raw<Places>({ cards: new Map(), clients: [], width: 0, height: 0, fontSize: 0 });
  let menu = $state<number | null>(null);
  /** How many requests a dot stands for. */
  let worth = $state(0);

  let now = $derived(player.fadeMs);
  let nodes = $derived(player.view?.nodes ?? []);
  let groups = $derived(more?.overview.groups);
  /** Which cards there are, and in which row or group. */
  let rows = $derived(
    [{ title: "", nodes }, ...(groups ?? [])]
      .map((group) => group.title + group.nodes.map((node) => node.id + node.role))
      .join(),
  );
  let clientCount = $derived(player.requests.length);
  let managers = $derived(nodes.filter((node) => node.role === "manager"));
  /** Where the links come from: the manager that leads, or the first while none does. */
  let hubNode = $derived(managers.find((node) => node.manager === "leader") ?? managers[0]);
  /** The machines in the order in which they were first seen: one that leaves and joins again keeps its place. */
  let seats = $derived.by(() => (void player.yaml, new Map<string, number>()));
  /** The workers, and the machines outside of the swarm. */
  let others = $derived.by(() => {
    const workers = groups ? [] : nodes.filter((node) => node.role !== "manager");
    const all = [...workers, ...(player.view?.machines ?? []).map((name) => ({ name, id: null }))];
    for (const { name } of all) if (!seats.has(name)) seats.set(name, seats.size);
    return all.sort((a, b) => (seats.get(a.name) ?? 0) - (seats.get(b.name) ?? 0));
  });
  /** Several managers need their row, so waiting tasks stand below the workers. */
  let isTopFull = $derived(managers.length > 1 && !groups);
  let services = $derived(player.serviceNames);
  let shared = $derived(
    new Map([...sharedLengths(services.values()), ...sharedLengths(nodes.map(({ name }) => name))]),
  );
  let drawn: Task[] = [];
  let tasks = $derived((drawn = renewed(player.tasks, drawn)));
  let byNode = $derived.by(() => {
    const found = new Map<number, Task[]>();
    for (const task of tasks) {
      if (task.node === null || !isShown(task, now)) continue;
      const list = found.get(task.node);
      if (list) list.push(task);
      else found.set(task.node, [task]);
    }
    for (const list of found.values()) {
      list.sort((a, b) => (a.service ?? 0) - (b.service ?? 0) || a.slot - b.slot || a.id - b.id);
    }
    return found;
  });
  let placed = $derived(new Map([...byNode.values()].flat().map((task) => [task.id, task])));
  /** How many requests each task answers in a second. */
  let rates = $derived.by(() => {
    const found = new Map<number, number>();
    for (const { task, count } of player.requests.flatMap((one) => one.ways)) {
      if (task !== null) found.set(task, (found.get(task) ?? 0) + count);
    }
    return found;
  });
  const nameOf = (task: Task) => taskName(task, services);

  const wire: Wiring = (from, to) => {
    const [first, last] = [stand.cards.get(from), stand.cards.get(to)];
    return first && last && from !== to ? (more?.detour ?? directWire)(first, last, stand) : [];
  };

  let links = $derived(
    nodes.flatMap(({ id, is_up }) => {
      const hub = hubNode?.id ?? id;
      const state = player.loop?.heartbeats.find(({ node }) => node === id)?.state;
      const isUp = is_up && state !== "silent" && !more?.cut(player.view?.cuts ?? [], hub, id);
      const points = (groups || nodes.length > LINK_COUNT_MAX) && isUp ? [] : wire(hub, id);
      return points.length > 0 ? [{ id, points, isUp }] : [];
    }),
  );

  /** Tasks that a card would get if another node were drained: there is room for them from the beginning. */
  function spareRows(): number {
    const counts = nodes.map((node) => (byNode.get(node.id) ?? []).filter(isWanted).length).filter(Boolean);
    const all = counts.reduce((sum, count) => sum + count, 0);
    return counts.length > 1 ? Math.max(0, Math.ceil(all / (counts.length - 1)) - Math.max(...counts)) : 0;
  }

  // The cards are measured again whenever their room or their content changes.
  $effect(() => {
    const stage = map?.parentElement;
    const [all, inner] = [map, content];
    if (!all || !inner || !stage) return;
    void rows;
    void player.yaml;
    void clientCount;
    const sizes = new Sizes(stage, all, inner);
    let calm: ReturnType<typeof setTimeout> | undefined;
    let turn = 0;
    const shrink = () => {
      if (sizes.shrink(nodes.length)) turn = requestAnimationFrame(shrink);
      else stand = places(all);
    };
    /** The room for which the size was chosen. Its height alone also changes with the list of services. */
    let [room, paneHeight] = ["", 0];
    const observer = new ResizeObserver(() => {
      const present = `${stage.offsetWidth} ${innerHeight}`;
      const height = stage.parentElement?.offsetHeight ?? 0;
      if (room !== present || height > paneHeight * PANE_GROWTH) {
        sizes.place(nodes.length, spareRows());
        [room, paneHeight] = [present, stage.parentElement?.offsetHeight ?? 0];
      }
      cancelAnimationFrame(turn);
      turn = requestAnimationFrame(shrink);
      stand = places(all);
      clearTimeout(calm);
      calm = setTimeout(function grow() {
        if (player.isPlaying && tasks.length > GROW_COUNT_MAX) {
          calm = setTimeout(grow, CALM_MS);
          return;
        }
        sizes.grow(spareRows());
        stand = places(all);
      }, CALM_MS);
    });
    for (const one of [stage, ...all.querySelectorAll("[data-node], [data-client], .tray")]) observer.observe(one);
    return () => {
      clearTimeout(calm);
      cancelAnimationFrame(turn);
      observer.disconnect();
      releaseHeight();
    };
  });
</script>

{#snippet card(node: NodeView)}
  <Card
    {player}
    {node}
    tasks={byNode.get(node.id) ?? []}
    hasOthers={managers.length > 1}
    {nameOf}
    {shared}
    {lit}
    {more}
    isCrowded={placed.size > NAME_COUNT_MAX}
    {rates}
    {run}
    isOpen={menu === node.id}
    onmenu={() => (menu = menu === node.id ? null : node.id)}
  />
{/snippet}

<svelte:window
  onclick={(event) => {
    if (!(event.target as Element).closest(".card")) menu = null;
  }}
/>

<div
  class="map"
  class:crowded={nodes.length > LINK_COUNT_MAX}
  class:animated={placed.size <= ANIMATED_COUNT_MAX}
  bind:this={map}
>
  <svg class="links" aria-hidden="true">
    {#each links as link (link.id)}
      <path d={pathOf(link.points)} class:down={!link.isUp} />
    {/each}
    {#if more && hubNode}<more.Heartbeats scene={more.scene} hub={hubNode.id} wires={links} />{/if}
  </svg>
  <div class="content" bind:this={content}>
    <div class="top" class:full={isTopFull} class:alone={clientCount === 0}>
      <div class="clients"><Clients {player} {worth} /></div>
      <div class="row">
        {#each groups ? [] : managers as node (node.id)}
          {@render card(node)}
        {/each}
      </div>
      {#if !isTopFull}<div class="tray"><Waiting {player} count={groups ? 24 : TRAY_COUNT} /></div>{/if}
    </div>
    {#if more && groups}<more.Groups overview={more.overview} {card} />{/if}
    <div class="row">
      {#each others as one (one.id ?? one.name)}
        {#if one.id !== null}{@render card(one)}{:else}
          {@const isStopped = player.view?.stopped_machines.includes(one.name)}
          <div class="machine">
            <strong>{one.name}</strong>
            <span class="muted">{isStopped ? t.isStopped : t.joins}</span>
            {#if player.canChange && !isStopped}<button
                class="outlined"
                onclick={() => run(joinLine(one.name))}
                title="join {one.name}"
              >
                {t.join}
              </button>{/if}
          </div>
        {/if}
      {/each}
    </div>
    {#if isTopFull}<div class="tray"><Waiting {player} /></div>{/if}
  </div>
  {#if player.requests.length > 0}
    {#await requestsPart then { default: Requests }}
      <Requests {player} {map} places={stand} tasks={placed} bind:worth />
    {/await}
  {/if}
  {#if more && map}
    <more.Messages scene={more.scene} {wire} />
    {#if more.sight.request}<more.Hops request={more.sight.request} {map} places={stand} tasks={placed} />{/if}
  {/if}
</div>

<style>
  .map {
    position: relative;
    min-height: 100%;
    font-size: max(var(--least), 12.5px * var(--scale, 1));
  }
  /* Many nodes are a map to look at, and large letters would leave no room for it. */
  .crowded {
    --least: 0px;
  }
  .content {
    width: var(--room);
    margin-inline: auto;
    padding-block: calc(14px + 1.6 * var(--air, 0em)) 1em;
  }
  /* As large as the map, and never the reason for a scroll bar. */
  .links {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    pointer-events: none;
  }
  .links path {
    fill: none;
    stroke: var(--line-strong);
    stroke-width: 1.2;
  }
  .links .down {
    stroke-dasharray: 2 5;
    stroke: var(--trouble);
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    align-items: flex-start;
    gap: min(1.1em, var(--gap)) var(--gap);
    --card: var(--worker);
  }
  .top .row {
    --card: var(--manager);
  }
  .top {
    display: grid;
    grid-template-columns: 24% 52% 24%;
    margin-bottom: calc(2.4em + var(--air, 0em));
  }
  /* The wires between the managers arch above them. */
  .full {
    margin-top: 16px;
    grid-template-columns: 24% 76%;
  }
  .full.alone {
    grid-template-columns: 0 100%;
  }
  .clients {
    display: grid;
    gap: 0.5em;
    align-content: start;
    justify-items: start;
    grid-template-columns: minmax(0, 1fr);
    padding-right: 10px;
    font-size: min(1em, max(15px, var(--room) / 70));
  }
  /* The lines about failures grow into the gap, and push no card down. */
  @media (min-width: 760.1px) {
    .top:not(:has(+ :global(.groups))) .clients {
      margin-bottom: -1.4em;
    }
  }
  .tray {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    align-content: start;
    overflow-wrap: anywhere;
    font-size: min(1em, 14px);
    position: relative;
  }
  /* Pinned cards make no room for it. */
  :global([data-pinned="true"]) :is(.content > .tray, .top:has(+ :global(.groups)) .tray) {
    position: absolute;
    bottom: 0;
  }
  .machine {
    border: 1px dashed var(--line-strong);
    border-radius: 0.7em;
    padding: 0.6em 0.8em;
    display: grid;
    gap: 0.3em;
    width: var(--card);
  }
  @media (max-width: 760px) {
    .top .row {
      --card: var(--worker);
      row-gap: 2.2em;
    }
    .full {
      margin-top: 0;
    }
    .top,
    .full.alone {
      grid-template-columns: minmax(0, 1fr);
      gap: 1.3em;
      margin-bottom: 1.6em;
    }
  }
</style>
