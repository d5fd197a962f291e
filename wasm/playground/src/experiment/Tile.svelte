<script lang="ts">
  /** A node in a column: only what can be read from afar. Nothing on it is ever cut off. */
  import { at, cutOff } from "../build/actions";
  import type { NodeView } from "../core";
  import { isLost } from "../simulation/standing";
  import { nodeState, t } from "../messages";
  import { colour } from "../picture/palette";
  import Glyph from "../picture/Glyph.svelte";
  import NodeMenu from "../build/NodeMenu.svelte";
  import { isOver, isShown, look, taskName } from "../simulation/tasks";
  import type { Column } from "./column.svelte";

  let { column, node }: { column: Column; node: NodeView } = $props();

  let card: HTMLElement | undefined = $state();
  let isOpen = $state(false);

  let tasks = $derived(
    column.tasks
      .filter((task) => task.node === node.id && isShown(task, column.fadeMs))
      .sort((a, b) => (a.service ?? 0) - (b.service ?? 0) || a.slot - b.slot || a.id - b.id),
  );
  let trouble = $derived.by(() => {
    if (!node.is_up) return nodeState(node);
    const cut = cutOff(column.view?.cuts ?? [], node.id);
    if (cut) return cut === "whole" ? t.isCut : t.isMute;
    return node.is_frozen ? t.frozen : node.is_data_blocked ? t.isDataBlocked : node.state === "down" ? node.state : "";
  });
  /** Managers are often drained for good, which is no news. */
  let isAway = $derived(node.availability !== "active" && node.role !== "manager");
  let word = $derived(trouble || (isAway ? node.availability : node.state !== "ready" ? node.state : ""));
  let isLeader = $derived(column.sight.voter(node.id)?.role === "leader");
  let rank = $derived(isLeader ? t.ranks["leader"] : node.role === "manager" ? t.manager : "");
</script>

<article
  class="tile {trouble ? 'down' : isAway ? node.availability : ''}"
  class:leader={isLeader}
  class:named={column.marked?.nodes.includes(node.id)}
  bind:this={card}
  aria-label="{node.name}, {rank || node.role}, {word || node.state}"
>
  <button
    class="node"
    aria-haspopup="menu"
    aria-expanded={isOpen}
    aria-label={t.actions(node.name)}
    title={t.actions(node.name)}
    onclick={() => (isOpen = !isOpen)}
  >
    {node.name}
  </button>
  {#if isLeader}<b class="crown">★ {rank}</b>{/if}
  {#if word}<b class:muted={!trouble && !isAway}>{word}</b>{:else if rank && !isLeader}<small class="muted">
      {node.availability === "active" ? rank : node.availability}
    </small>{/if}
  {#if node.labels["zone"]}<small class="muted">zone={node.labels["zone"]}</small>{/if}
  <div class="tasks">
    {#each tasks as task (task.id)}
      {@const name = taskName(task, column.serviceNames)}
      {@const mark = column.sight.marks.get(task.id)}
      {@const how = mark?.how ?? t.looks[look(task)]}
      {@const label = `${name} ${isLost(task, node) ? t.lastSeen(how) : how} ${mark?.tag ?? ""}`.trim()}
      <button
        class="task {mark?.kinds ?? ''}"
        class:named={column.marked?.tasks.includes(task.id)}
        class:faded={isOver(task) || isLost(task, node)}
        aria-label={label}
        title={label}
        aria-pressed={column.selected === task.id}
        onclick={() => (column.selected = column.selected === task.id ? null : task.id)}
      >
        <Glyph look={look(task)} colour={mark?.how ? "var(--drain-line)" : colour(task.service)} /><span
          class="task-name"
        >
          {name}
        </span>
      </button>
    {/each}
  </div>
  {#if isOpen && card}
    <NodeMenu
      player={column}
      {node}
      {card}
      run={(line) => void column.type(at(line, column.manager, ""))}
      onclose={() => (isOpen = false)}
    />
  {/if}
</article>

<style>
  .tile {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    align-content: start;
    gap: 0 0.4em;
    min-height: 3em;
    padding: 0.2em 0.35em;
    border: 1px solid var(--line-strong);
    border-radius: 0.5em;
    background: var(--raised);
    overflow-wrap: anywhere;
  }
  .leader {
    border-color: var(--good);
    outline: 1px solid var(--good);
  }
  .crown {
    padding: 0 0.3em;
    border-radius: 0.3em;
    background: var(--good);
    color: var(--raised);
  }
  b.muted {
    font-weight: 400;
  }
  .down {
    border: 1px dashed var(--down-line);
    background: var(--down-wash);
    color: var(--down);
  }
  .drain {
    border-color: var(--drain-line);
    background: var(--drain-wash);
    color: var(--drain);
  }
  .pause {
    border-color: var(--pause-line);
    background: var(--pause-wash);
    color: var(--pause);
  }
  .node {
    flex: 1 0 100%;
    padding: 0;
    font-weight: 600;
    text-align: left;
  }
  b,
  small {
    font-size: max(var(--least), 0.87em);
  }
  .tasks {
    display: flex;
    flex-wrap: wrap;
    gap: 0.1em;
  }
  .task {
    display: flex;
    align-items: center;
    gap: 0.15em;
    padding: 0.08em;
    color: var(--ink);
  }
  .task-name {
    padding-right: 0.3em;
    font-size: max(var(--least), 0.87em);
  }
  .named {
    box-shadow: 0 0 0 1.5px var(--accent);
  }
  .faded {
    color: var(--muted);
  }
  .faded > :global(i) {
    opacity: 0.4;
  }
  [aria-pressed="true"] {
    outline: 2px solid var(--accent);
  }
  @media (max-width: 760px) {
    .tile {
      padding-inline: 0.2em 0.1em;
    }
  }
</style>
