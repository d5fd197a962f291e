<script lang="ts">
  import type { NodeView } from "../../core";
  import type { Player } from "../../simulation/player.svelte";
  import { cutOff } from "../../build/actions";
  import { bytes, cpus } from "../../messages/format";
  import { nodeState, t } from "../../messages";
  import type { Shown } from "../../overview";
  import { colour } from "../palette";
  import { isLost, nodeLook } from "../../simulation/standing";
  import { isOver, look, RUNNING, stateName, type Task } from "../../simulation/tasks";
  import Glyph from "../Glyph.svelte";
  import Name from "./Name.svelte";

  interface Props {
    player: Player;
    node: NodeView;
    tasks: Task[];
    /** Whether there are several managers. */
    hasOthers: boolean;
    nameOf: (task: Task) => string;
    /** How much of the name of each node and service another one has, too. */
    shared: Map<string, number>;
    /** The nodes and services that a page points out. */
    lit: string[];
    more: Shown | null;
    /** Whether the map has too many tasks to name all. */
    isCrowded: boolean;
    /** How many requests tasks answer in a second. */
    rates: Map<number, number>;
    run: (line: string) => void;
    isOpen: boolean;
    onmenu: () => void;
  }
  let { player, node, tasks, hasOthers, nameOf, shared, lit, more, isCrowded, rates, run, isOpen, onmenu }: Props =
    $props();

  /** More tasks than this stand side by side, without the words for their states. */
  const ROW_COUNT_MAX = 8;

  /** A single manager has room for the slots of so many services. */
  const SERVICE_COUNT_MAX = 2;

  /** What the sign beside a state looks like. */
  const SIGNS = {
    ready: "M3.2 8.4 6.6 11.6 12.8 4.8",
    drain: "M8 2.6v10.2M3.8 8.8 8 13l4.2-4.2",
    pause: "M5.4 3.6v8.8M10.6 3.6v8.8",
    unsure: "M5.4 5.6a2.7 2.7 0 1 1 3.9 2.5c-.9.4-1.3.9-1.3 1.7M8 12.9v.1",
    left: "M2.6 8h10.2M8.8 3.8 13 8l-4.2 4.2",
    down: "M3.8 3.8l8.4 8.4M12.2 3.8l-8.4 8.4",
  } as const;

  function how(task: Task): string {
    if (isLost(task, node)) return t.lastSeen(stateName(task));
    // Docker's word alone would read like that for a node that works.
    if (stateName(task) === "ready" && look(task) !== "leaving") return t.readyTask;
    // It hears no order to stop.
    if (task.state === RUNNING && (!node.is_up || node.state === "down")) return t.runsOn;
    return look(task) === "leaving" ? t.stopping : stateName(task);
  }

  let isTight = $derived(tasks.length > ROW_COUNT_MAX);
  let hasNames = $derived(!isTight || !isCrowded);
  let card: HTMLElement | undefined = $state();
  let cuts = $derived(player.view?.cuts ?? []);
  let cut = $derived(cutOff(cuts, node.id));
  /** Faults of the machine, which the managers may not have noticed yet. */
  let faults = $derived([
    ...(node.is_up && node.is_frozen ? [t.frozen] : []),
    ...(cut === "whole" ? [t.isCut] : cut === "mute" ? [t.isMute] : []),
    ...(node.is_data_blocked ? [t.isDataBlocked] : []),
  ]);
  let words = $derived(
    [nodeState(node), ...(!node.is_up || node.availability === "active" ? [] : [node.availability]), ...faults].join(
      ", ",
    ),
  );
  /** A single manager always leads, so its rank says nothing. */
  let rank = $derived(node.manager && hasOthers ? (t.ranks[node.manager] ?? node.manager) : t.manager);
  let kind = $derived(nodeLook(node, cuts));
  let leads = $derived(player.loop?.leader === node.id);
  /** The badge has room for one thing, and shows the most important. */
  let badge = $derived(
    kind === "drain" || kind === "pause" ? node.availability : (node.is_up && faults[0]) || nodeState(node),
  );
  /** Without the one that stands above its group. */
  let labels = $derived(
    Object.entries(node.labels)
      .flatMap(([key, value]) => (`node.labels.${key}` === more?.overview.key ? [] : `${key}=${value}`))
      .join(" "),
  );

  $effect(() => card && more?.flash(card, `${node.is_up} ${node.state} ${node.availability} ${faults}`, player.motion));
</script>

<article
  class="card {kind}"
  class:lit={lit.includes(node.name) || player.marked?.nodes.includes(node.id)}
  class:leads={leads && hasOthers}
  data-node={node.id}
  bind:this={card}
  aria-label="{node.name}, {node.role === 'manager' ? rank : node.role}, {words}"
>
  <header>
    <strong><Name text={node.name} shared={shared.get(node.name)} /></strong>
    <span
      class="badge"
      title="{[nodeState(node), ...faults].join(', ')}. {node.message ? `${node.message}. ` : ''}{t.free(
        cpus(node.cpu_free_nano),
        bytes(node.memory_free_bytes),
      )}"
    >
      <svg viewBox="0 0 16 16" aria-hidden="true"><path d={SIGNS[kind === "unknown" ? "unsure" : kind]} /></svg><span>
        {badge}
      </span>
    </span>
    <button
      class="more"
      onclick={onmenu}
      aria-haspopup="menu"
      aria-expanded={isOpen}
      aria-label={t.actions(node.name)}
      title={t.actions(node.name)}
    >
      <svg width="14" height="4" viewBox="0 0 14 4" aria-hidden="true">
        <circle cx="2" cy="2" r="1.5" fill="currentColor" /><circle cx="7" cy="2" r="1.5" fill="currentColor" /><circle
          cx="12"
          cy="2"
          r="1.5"
          fill="currentColor"
        />
      </svg>
    </button>
  </header>
  {#if node.role === "manager"}
    <div class="role">
      <p title={hasOthers && node.raft ? t.raft(node.raft.role, node.raft.term, node.raft.last_index) : undefined}>
        {more?.sight.rank(node.id) ?? rank}
      </p>
      {#if more && leads}<more.Slots {player} count={hasOthers || more.overview.isLarge ? 1 : SERVICE_COUNT_MAX} />{/if}
    </div>
  {/if}
  {#if node.has_left}<p>{t.leftAbout}</p>{/if}
  {#if labels}<p class="labels">{labels}</p>{/if}
  <ul class:tight={isTight}>
    {#each tasks as task (task.id)}
      {@const it = look(task)}
      {@const name = nameOf(task)}
      {@const service = player.serviceNames.get(task.service ?? -1) ?? ""}
      {@const mark = more?.sight.marks.get(task.id)}
      {@const state = (node.is_up && mark?.how) || how(task)}
      <li>
        <button
          class="task {it} {mark?.kinds ?? ''} {more?.overview.emphasis(task.service)}"
          class:over={isOver(task)}
          class:lost={isLost(task, node)}
          class:lit={lit.includes(service)}
          class:named={player.marked?.tasks.includes(task.id)}
          data-task={task.id}
          aria-pressed={player.selected === task.id}
          onclick={() => (player.selected = player.selected === task.id ? null : task.id)}
          title="{name} {state}"
          aria-label="{name} {state}{mark?.tag ? ` ${mark.tag}` : ''}"
        >
          <Glyph look={it} colour={it === "failed" ? "var(--down)" : colour(task.service)} />
          {#if hasNames}
            <span class="name"><Name text={name} shared={shared.get(service)} /></span>
            {#if rates.has(task.id) && task.state === RUNNING}
              <span class="rate" data-rate={t.perSecond(rates.get(task.id) ?? 0)}></span>
            {/if}
            <span class="how">{state}</span>
            {#if mark?.tag}<span class="tag" data-tag={mark.tag}></span>{/if}
          {/if}
        </button>
      </li>
    {/each}
  </ul>
  {#if more}
    <more.Stamp scene={more.scene} {node} />
    <more.Free overview={more.overview} {node} />
    <more.Facts sight={more.sight} {node} isBrief={more.overview.isLarge} hasScene={!!more.scene.stop} />
  {/if}
  {#if isOpen && card}
    {#await import("../../build/NodeMenu.svelte") then { default: NodeMenu }}
      <NodeMenu {player} {node} {card} {run} onclose={onmenu} />
    {/await}
  {/if}
</article>

<style>
  /* Everything is as large as the letters, which are as large as the room allows. */
  .card {
    position: relative;
    width: var(--card, 17em);
    background: var(--raised);
    border: 1px solid var(--line-strong);
    border-radius: 0.7em;
    padding: 0.45em 0.4em 0.4em 0.8em;
    transition:
      border-color 0.4s,
      background-color 0.4s;
  }
  .leads {
    border-color: var(--good);
    background: color-mix(in srgb, var(--good) 6%, var(--raised));
  }
  .card.drain {
    background: var(--drain-wash);
    border-color: var(--drain-line);
  }
  .card.pause {
    background: var(--pause-wash);
    border-color: var(--pause-line);
  }
  .card.lit {
    outline: 2px solid var(--accent);
    outline-offset: 2px;
  }
  .task.lit {
    background: color-mix(in srgb, var(--accent) 7%, transparent);
    font-weight: 600;
  }
  .task.named {
    box-shadow: inset 0 0 0 1.5px var(--accent);
  }
  .card.left,
  .card.unsure {
    background: var(--wash);
    border: 1px dashed var(--faint);
  }
  .card.down {
    background: var(--down-wash);
    border: 1px dashed var(--down-line);
  }
  header {
    display: flex;
    align-items: center;
    gap: 0.4em;
  }
  strong {
    flex: 1 1 auto;
    min-width: 0;
    overflow: hidden;
    font-size: 1.04em;
    line-height: 1.5;
  }
  /* Where there is no room for both, the badge gets a line of its own. On small cards its sign is enough. */
  :global([data-rows="false"][data-small="false"]) header {
    flex-wrap: wrap;
    row-gap: 0;
    padding-right: calc(14px + 0.8em);
    .more {
      position: absolute;
      top: 0.6em;
      right: 0.4em;
    }
  }
  .badge {
    flex: none;
    margin-left: auto;
    overflow: hidden;
    display: inline-flex;
    align-items: center;
    gap: 0.25em;
    min-width: 0;
    font-size: max(var(--least), 0.88em);
    font-weight: 600;
    line-height: 1.3;
    color: var(--ready);
  }
  .badge span {
    overflow: hidden;
    white-space: nowrap;
  }
  @media (min-width: 640.1px) {
    :global([data-small="true"]) .badge span {
      width: 0;
      margin-left: -0.25em;
    }
  }
  .badge svg {
    flex: none;
    width: 0.85em;
    height: 0.85em;
  }
  .badge path {
    fill: none;
    stroke: currentColor;
    stroke-width: 2.6;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .drain .badge,
  .pause .badge,
  .left .badge,
  .unsure .badge,
  .down .badge {
    padding: 0.05em 0.4em;
    border-radius: 0.4em;
    color: var(--raised);
    background: var(--drain);
  }
  .unknown .badge {
    color: var(--muted);
    font-weight: 400;
  }
  .pause .badge {
    background: var(--pause);
  }
  .left .badge,
  .unsure .badge {
    background: var(--muted);
  }
  .down .badge {
    background: var(--down);
  }
  .more {
    padding: 0.45em 0.2em;
    color: var(--muted);
    display: grid;
  }
  p {
    margin: 0;
    color: var(--muted);
    font-size: max(var(--least), 0.92em);
    line-height: 1.4;
  }
  .role {
    container-type: inline-size;
    display: flex;
    flex-wrap: wrap;
    gap: 0.1em 0.8em;
  }
  .leads .role p {
    color: var(--good);
    font-weight: 600;
  }
  .labels {
    font-family: var(--mono);
    font-size: max(var(--least), 0.85em);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  ul {
    list-style: none;
    margin: 0.15em 0 0;
    padding: 0;
  }
  .tight,
  :global([data-rows="false"]) ul {
    display: flex;
    flex-wrap: wrap;
    column-gap: 0.15em;
    min-height: 1.7em;
  }
  .task {
    display: flex;
    width: 100%;
    gap: 0.5em;
    align-items: center;
    padding: 0 0.35em;
    margin-left: -0.35em;
    text-align: left;
    min-height: 1.75em;
  }
  :global(.animated) .task {
    transition: color 0.6s;
  }
  .tight .task,
  :global([data-rows="false"]) .task {
    gap: 0.25em;
    padding: 0 0.2em;
    margin: 0;
    width: auto;
    max-width: 100%;
  }
  .tight :is(.rate, .how),
  :global([data-rows="false"]) :is(.rate, .how),
  :global([data-signs="true"]) .name {
    display: none;
  }
  li {
    min-width: 0;
  }
  /* Only the sign fades, so that the words stay readable. */
  .task:is(.over, .lost) {
    color: var(--muted);
  }
  .task.lost > :global(i) {
    filter: grayscale(1) opacity(0.5);
  }
  .task[aria-pressed="true"] {
    background: color-mix(in srgb, var(--accent) 14%, transparent);
  }
  .name {
    flex: 1;
    min-width: 0;
    font-family: var(--mono);
    font-size: max(var(--least), 0.96em);
    white-space: nowrap;
  }
  .rate {
    color: var(--muted);
    font-size: max(var(--least), 0.88em);
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }
  /* No text of the button, whose name would else change every second. */
  .rate::after {
    content: attr(data-rate);
  }
  /* Where the state is hidden, the visible text would otherwise be no part of the button's name. */
  .tag::after {
    content: attr(data-tag);
  }
  .how {
    font-size: max(var(--least), 0.92em);
    font-weight: 600;
    white-space: nowrap;
    color: var(--muted);
  }
  .running .how {
    font-weight: 400;
    color: var(--ready);
  }
  .leaving .how {
    color: var(--drain);
  }
  /* A crowded card hides the state, so the name shows the failure too. */
  .failed .name,
  .failed .how {
    color: var(--down);
  }
  :is(.assigned, .preparing, .starting) .how {
    color: var(--accent);
  }
  .lost .how {
    color: var(--muted);
  }
  @media (max-width: 640px) {
    .card {
      width: 100%;
      max-width: 26em;
    }
  }
</style>
