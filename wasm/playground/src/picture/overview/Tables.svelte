<script lang="ts">
  /** The swarm as tables of nodes, clients and tasks, for those who do not use the picture. */
  import type { Player } from "../../simulation/player.svelte";
  import { faultsOf } from "../nodes/status";
  import { TASK_STATES, type Counts, type NodeView } from "../../core";
  import { bytes, cpus } from "../../messages/format";
  import { failures, nodeState, t } from "../../messages";
  import { takesTasks } from "./capacity";
  import Heading from "./Heading.svelte";
  import type { Overview } from "./overview.svelte";
  import { texts } from "../../messages/overview";
  import { isShown, stateName, type Task } from "../../simulation/tasks";

  let { player, overview }: { player: Player; overview: Overview } = $props();

  const ROW_COUNT_MAX = 500;
  const words = (counts: Counts) => failures(counts).join(", ");

  let now = $derived(player.fadeMs);
  let tasks = $derived(player.tasks.filter((task) => isShown(task, now)));
  let nodeCount = $derived(player.view?.nodes.length ?? 0);
  let marked = $derived(overview.marked);
  /** Marked tasks come first, where the end of the table cannot cut them off. */
  let sorted = $derived(
    marked ? tasks.toSorted((a, b) => Number(marked.has(b.service)) - Number(marked.has(a.service))) : tasks,
  );

  let hasFree = $derived(overview.hasCapacity && overview.sight.knowsFree);
  let groups = $derived(overview.groups ?? [{ title: "", nodes: player.view?.nodes ?? [] }]);
  /** The groups share the rows. */
  let rowsPerGroup = $derived(nodeCount > ROW_COUNT_MAX ? Math.ceil(ROW_COUNT_MAX / groups.length) : ROW_COUNT_MAX);
  let columnCount = $derived(5 + (marked ? 1 : 0) + (hasFree ? 2 : 0));

  let services = $derived(player.serviceNames);
  let nodes = $derived(new Map((player.view?.nodes ?? []).map((node) => [node.id, node.name])));

  let ways = $derived(player.requests.flatMap((client) => client.ways));
  const rate = (task: Task) => ways.filter((way) => way.task === task.id).reduce((sum, way) => sum + way.count, 0);
  const markedOn = (node: NodeView) => overview.markedCounts.get(node.id) ?? 0;

  const nodeName = (task: Task) => (task.node === null ? t.nowhere : (nodes.get(task.node) ?? "?"));
  const name = (task: Task) => {
    const service = task.service === null ? "?" : (services.get(task.service) ?? "?");
    return `${service}.${task.slot === 0 ? nodeName(task) : task.slot}`;
  };
</script>

{#snippet rest(count: number, columns: number)}
  {#if count > 0}<tr><td class="muted" colspan={columns}>{texts.others(count)}</td></tr>{/if}
{/snippet}

<div class="tables">
  <table>
    <thead>
      <tr>
        <th>{texts.columns.node}</th>
        <th>{texts.columns.role}</th>
        <th>{texts.columns.state}</th>
        <th>
          {texts.columns.availability}
        </th>
        <th>{texts.columns.tasks}</th>
        {#if marked}<th>{texts.columns.marked}</th>
        {/if}
        {#if hasFree}<th>{texts.columns.cpu}</th>
          <th>{texts.columns.memory}</th>
        {/if}
      </tr>
    </thead>
    {#each groups as group (group.title)}
      <tbody>
        {#if overview.groups}
          <tr><th class="group" scope="rowgroup" colspan={columnCount}><Heading {overview} {group} /></th></tr>
        {/if}
        {#each group.nodes.slice(0, rowsPerGroup) as node (node.id)}
          <tr class={marked && (markedOn(node) > 0 ? "marked" : "dimmed")}>
            <th scope="row">{node.name}</th>
            <td>{node.manager ?? node.role}</td>
            <td>
              {[nodeState(node), ...faultsOf(player, node)].join(", ")}
            </td>
            <td>{node.availability}</td>
            <td>{overview.counts.get(node.id) ?? 0}</td>
            {#if marked}<td>{markedOn(node)}</td>
            {/if}
            {#if hasFree && takesTasks(node)}
              <td>{cpus(node.cpu_free_nano)}</td>
              <td>{bytes(node.memory_free_bytes)}</td>
            {:else if hasFree}
              <td class="muted" colspan="2">{texts.closed}</td>
            {/if}
          </tr>
        {/each}
        {@render rest(group.nodes.length - rowsPerGroup, columnCount)}
      </tbody>
    {/each}
  </table>
  {#if player.requests.length > 0}
    <table>
      <thead>
        <tr>
          <th>{texts.columns.client}</th>
          <th>{texts.columns.to}</th>
          <th>{texts.columns.ok}</th>
          <th>
            {texts.columns.failed}
          </th>
          <th>
            {texts.columns.inAll}
          </th>
        </tr>
      </thead>
      <tbody>
        {#each player.requests as requests, index (index)}
          <tr>
            <th scope="row">{requests.client}</th>
            <td>{requests.to}</td>
            <td>{t.perSecond(requests.counts.ok)}</td>
            <td>
              {words(requests.counts) || 0}
            </td>
            <td>{[texts.answeredInAll(requests.total.ok), words(requests.total)].filter(Boolean).join(", ")}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
  <table>
    <thead>
      <tr>
        <th>{texts.columns.task}</th>
        <th>{texts.columns.node}</th>
        <th>{texts.columns.state}</th>
        <th>
          {texts.columns.desired}
        </th>
        {#if player.requests.length > 0}
          <th>{texts.columns.answers}</th>
        {/if}
      </tr>
    </thead>
    <tbody>
      {#each sorted.slice(0, ROW_COUNT_MAX) as task (task.id)}
        <tr class={overview.emphasis(task.service)}>
          <th scope="row"><button onclick={() => player.selectTask(task.id)}>{name(task)}</button></th>
          <td>
            {nodeName(task)}
          </td>
          <td>{stateName(task)}</td>
          <td>{TASK_STATES[task.desired] ?? ""}</td>
          {#if player.requests.length > 0}
            <td>
              {t.perSecond(rate(task))}
            </td>
          {/if}
        </tr>
      {/each}
      {@render rest(tasks.length - ROW_COUNT_MAX, 4)}
    </tbody>
  </table>
</div>

<style>
  .tables {
    display: flex;
    flex-wrap: wrap;
    align-items: flex-start;
    gap: 1.5rem 3rem;
    padding: 0.5rem 1.25rem 1rem;
  }
  table {
    border-collapse: collapse;
    font-size: 12.5px;
  }
  th,
  td {
    text-align: left;
    font-weight: 400;
    padding: 0.18rem 1.4rem 0.18rem 0;
    border-bottom: 1px solid var(--line);
  }
  thead th {
    color: var(--muted);
    font-size: 12px;
  }
  tbody th {
    font-family: var(--mono);
    font-size: 12px;
  }
  .group {
    padding-top: 0.7rem;
  }
  .marked {
    background: color-mix(in srgb, var(--accent) 9%, transparent);
  }
  .marked th {
    font-weight: 600;
  }
  .dimmed {
    color: var(--muted);
  }
  button {
    font: inherit;
    padding: 0 0.3rem;
    margin-left: -0.3rem;
  }
</style>
