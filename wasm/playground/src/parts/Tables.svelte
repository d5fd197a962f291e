<script lang="ts">
  import type { Player } from "../player.svelte";
  import { cutOff } from "../actions";
  import { TASK_STATES, type Counts } from "../core";
  import { failures, nodeState, t } from "../messages";
  import { isShown, stateName, type Task } from "../tasks";
  let { player }: { player: Player } = $props();

  const ROW_COUNT_MAX = 500;
  const words = (counts: Counts) =>
    failures(counts)
      .map(([, text]) => text)
      .join(", ");

  let now = $derived(player.fadeMs);
  let tasks = $derived(player.tasks.filter((task) => isShown(task, now)));
  let services = $derived(player.serviceNames);
  let nodes = $derived(new Map((player.view?.nodes ?? []).map((one) => [one.id, one.name])));
  let counts = $derived.by(() => {
    const found = new Map<number | null, number>();
    for (const task of tasks) found.set(task.node, (found.get(task.node) ?? 0) + 1);
    return found;
  });
  let rates = $derived(player.requests.flatMap((one) => one.ways));
  const rate = (task: Task) => rates.filter((one) => one.task === task.id).reduce((sum, one) => sum + one.count, 0);
  const cut = (node: number) => cutOff(player.view?.cuts ?? [], node);
  const nodeName = (task: Task) => (task.node === null ? t.nowhere : (nodes.get(task.node) ?? "?"));
  const name = (task: Task) => {
    const service = task.service === null ? "?" : (services.get(task.service) ?? "?");
    return `${service}.${task.slot === 0 ? nodeName(task) : task.slot}`;
  };
</script>

<div class="tables">
  <table>
    <thead>
      <tr>
        <th>{t.columns.node}</th><th>{t.columns.role}</th><th>{t.columns.state}</th><th>
          {t.columns.availability}
        </th><th>{t.columns.tasks}</th>
      </tr>
    </thead>
    <tbody>
      {#each (player.view?.nodes ?? []).slice(0, ROW_COUNT_MAX) as node (node.id)}
        <tr>
          <th scope="row">{node.name}</th><td>{node.manager ?? node.role}</td><td>
            {[
              nodeState(node),
              ...(node.is_frozen ? [t.frozen] : []),
              ...(cut(node.id) ? [cut(node.id) === "whole" ? t.isCut : t.isMute] : []),
              ...(node.is_data_blocked ? [t.isDataBlocked] : []),
            ].join(", ")}
          </td><td>{node.availability}</td><td>{counts.get(node.id) ?? 0}</td>
        </tr>
      {/each}
    </tbody>
  </table>
  {#if player.requests.length > 0}
    <table>
      <thead>
        <tr>
          <th>{t.columns.client}</th><th>{t.columns.to}</th><th>{t.columns.ok}</th><th>{t.columns.failed}</th><th>
            {t.columns.inAll}
          </th>
        </tr>
      </thead>
      <tbody>
        {#each player.requests as one, index (index)}
          <tr>
            <th scope="row">{one.client}</th><td>{one.to}</td><td>{t.perSecond(one.counts.ok)}</td><td>
              {words(one.counts) || 0}
            </td><td>{[t.answeredInAll(one.total.ok), words(one.total)].filter(Boolean).join(", ")}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
  <table>
    <thead>
      <tr>
        <th>{t.columns.task}</th><th>{t.columns.node}</th><th>{t.columns.state}</th><th>
          {t.columns.desired}
        </th>{#if player.requests.length > 0}<th>{t.columns.answers}</th>{/if}
      </tr>
    </thead>
    <tbody>
      {#each tasks.slice(0, ROW_COUNT_MAX) as task (task.id)}
        <tr>
          <th scope="row"><button onclick={() => (player.selected = task.id)}>{name(task)}</button></th><td>
            {nodeName(task)}
          </td><td>{stateName(task)}</td><td>{TASK_STATES[task.desired] ?? ""}</td>{#if player.requests.length > 0}<td>
              {t.perSecond(rate(task))}
            </td>{/if}
        </tr>
      {/each}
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
    font-size: 11.5px;
  }
  tbody th {
    font-family: var(--mono);
    font-size: 12px;
  }
  button {
    font: inherit;
    padding: 0 0.3rem;
    margin-left: -0.3rem;
  }
</style>
