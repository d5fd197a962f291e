<script lang="ts">
  /** The selected task: its state, and why the scheduler has placed it where it is, or nowhere. */
  import { onDestroy, untrack } from "svelte";
  import type { Player } from "../simulation/player.svelte";
  import type { TaskView, Why } from "../core";
  import { at } from "../build/actions";
  import { clock } from "../messages/format";
  import Verdict from "./Verdict.svelte";
  import { t, words } from "../messages";
  import { texts } from "../messages/selection";
  import { look, stateName } from "../simulation/tasks";
  import Glyph from "../picture/Glyph.svelte";

  let { player, id }: { player: Player; id: number } = $props();

  /** The most nodes in the table of filters, and in the ranking. */
  const FILTERED_COUNT_MAX = 60;
  const RANKED_COUNT_MAX = 40;

  let task = $state.raw<TaskView | null>(null);
  let why = $state.raw<Why | null>(null);
  let isAsking = $state(true);

  let row = $derived(player.tasks.find((candidate) => candidate.id === id));
  /** What a question to the core depends on. */
  let version = $derived(row ? `${row.state} ${row.desired} ${row.node}` : "");
  let exists = $derived(row !== undefined);
  let waits = $derived(row !== undefined && row.node === null);

  /** An answer can come after the inspector is closed, when `id` can no longer be read. */
  let isOpen = true;
  onDestroy(() => (isOpen = false));

  $effect(() => {
    void version;
    const askedId = id;
    void player.sim.ask("task", askedId).then((answer) => {
      if (isOpen && askedId === id && answer) task = answer;
    });
  });

  $effect(() => {
    // A decision that was made stays. For a task that waits, the reasons change with the nodes and services.
    void [waits && [player.view, version], exists];
    const askedId = id;
    isAsking = true;

    // Asking in every frame would fill the worker's queue faster than it answers.
    const now = untrack(() => player.frame?.now ?? 0);
    void player.sim.ask("why", askedId, now).then((answer) => {
      if (!isOpen || askedId !== id) return;
      why = answer;
      isAsking = false;
    });
  });

  $effect(() => {
    const { scene } = player;
    scene.selectedWhy = why;
    return () => (scene.selectedWhy = null);
  });
</script>

<div class="inspector">
  <button class="link" onclick={() => player.deselect()}>← {texts.back}</button>
  {#if task}
    <div class="name">
      {#if row}<Glyph look={look(row)} {...player.liveryOf(row)} />{/if}
      <span role="heading" aria-level="2">{task.name}</span>
      <span class="muted">{row ? stateName(row) : task.state}</span>
    </div>
    <p class="muted">
      {task.node ? texts.onNode(task.node) : t.nowhere} · <span class="mono">{task.image}</span> · {texts.since}
      {clock(task.since_ns, 2)}{task.exit_code === null ? "" : ` · ${texts.exited(task.exit_code)}`}
    </p>
    {#if task.err && (!why || why.node !== null)}<p class="err mono">{task.err}</p>{/if}
  {/if}

  {#if why}
    {@const verdict = words(why.verdict, why.message)}
    {@const filteredNodes = why.matrix.slice(0, FILTERED_COUNT_MAX)}
    {#if why.node !== null}
      <p class="verdict">
        <strong>{texts.placedOn(why.node, clock(why.at_ns, 2))}</strong>, {texts.becauseOf(verdict)}
      </p>
    {:else}
      <p class="verdict">{texts.unplaced}</p>
      <p class="err mono">{verdict}</p>
    {/if}

    {#each why.reason.details as detail, index (index)}
      <p>{words(detail.text, detail)}.</p>
    {/each}
    {#if why.reason.remedy}
      <p>→ {words(why.reason.remedy.text, why.reason.remedy)}</p>
    {/if}

    {#if why.remedies.length > 0}
      <h3>{texts.remediesTitle}</h3>
      <ul class="remedies">
        {#each why.remedies as remedy (remedy.text)}
          {@const line = remedy.line}
          {@const text = words(remedy.text, remedy.message)}
          <li>
            {#if line}<button onclick={() => void player.type(at(line, player.manager, ""))} title={line}>
                {text}
              </button>{:else}{text}{/if}
          </li>
        {/each}
      </ul>
    {/if}

    {#each filteredNodes as { name }, index (index)}<Verdict {why} {name} />{/each}

    <h3>{texts.filtersTitle}</h3>
    <table>
      <thead>
        <tr>
          <td></td>{#each why.filters as filter, index (filter)}<th scope="col">
              <span>{words(filter, why.filter_messages[index])}</span>
            </th>{/each}
        </tr>
      </thead>
      <tbody>
        {#each filteredNodes as node (node.name)}
          {@const findings = node.failed.map((failed, filter) =>
            failed.map((text, index) => words(text, node.findings[filter]?.[index])),
          )}
          <tr>
            <th scope="row">{node.name}</th>
            {#each findings as failed, index (index)}
              <td class:counted={node.counted_under === index} title={failed.join("; ") || texts.passes}>
                {#if failed.length === 0}
                  <span class="good" aria-label={texts.passes}>✓</span>
                {:else}
                  <span class="bad" aria-label={failed.join("; ")}>✗</span>
                {/if}
              </td>
            {/each}
          </tr>
          {#if findings.some((failed) => failed.length > 0)}
            <tr class="reason"><td colspan={why.filters.length + 1}>{findings.flat().join("; ")}</td></tr>
          {/if}
        {/each}
      </tbody>
    </table>

    {#if why.ranking.length > 0}
      <h3>{texts.rankingTitle}</h3>
      <table>
        <thead>
          <tr><th>{texts.rankNode}</th><th>{texts.rankService}</th><th>{texts.rankAll}</th><td></td></tr>
        </thead>
        <tbody>
          {#each why.ranking.slice(0, RANKED_COUNT_MAX) as ranked (ranked.name)}
            {@const outcome = ranked.is_chosen ? texts.chosen : texts.passes}
            {@const failures = ranked.failures ? `, ${ranked.failures} ${texts.rankFailures}` : ""}
            <tr class:chosen={ranked.is_chosen}>
              <th scope="row">{ranked.is_chosen ? "→ " : ""}{ranked.name}</th>
              <td>{ranked.service_tasks}</td>
              <td>{ranked.active_tasks}</td>
              <td class="muted">{outcome}{failures}</td>
            </tr>
          {/each}
        </tbody>
      </table>
    {/if}
  {:else}
    <p class="muted">{isAsking ? texts.asking : texts.undecided}</p>
  {/if}

  {#if task && task.before.length > 0}
    <h3>{texts.beforeTitle}</h3>
    <ul>
      {#each task.before as other (other.id)}
        <li>{other.state} {other.node ? texts.onNode(other.node) : ""}{other.err ? `: ${other.err}` : ""}</li>
      {/each}
    </ul>
  {/if}
</div>

<style>
  .inspector {
    font-size: 0.93rem;
    overflow-wrap: break-word;
  }

  .name {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    font-size: 16px;
    font-weight: 600;
    margin-top: 0.5rem;
  }
  .name .muted {
    font-size: 13px;
    font-weight: 400;
  }
  p {
    margin: 0.35rem 0;
  }
  .err {
    color: var(--trouble);
    overflow-wrap: anywhere;
  }
  .verdict {
    margin-top: 0.9rem;
  }
  table {
    border-collapse: collapse;
    width: 100%;
  }
  th,
  td {
    text-align: left;
    font-weight: 400;
    padding: 0.2rem 0.5rem 0.2rem 0;
    vertical-align: baseline;
  }
  thead th {
    color: var(--muted);
    font-size: 12px;
    border-bottom: 1px solid var(--line);
  }
  tbody th {
    font-family: var(--mono);
    font-size: 12px;
    white-space: nowrap;
  }
  .good {
    color: var(--good);
  }
  .bad {
    color: var(--trouble);
    font-weight: 700;
  }
  .reason td {
    color: var(--muted);
    padding: 0 0 0.35rem 0.75rem;
    font-size: 12px;
  }
  .chosen th,
  .chosen td {
    font-weight: 650;
  }
  ul {
    margin: 0;
    padding-left: 1.1rem;
  }
  .remedies button {
    padding: 0 0.35rem;
    margin-left: -0.35rem;
    color: var(--accent);
    text-align: left;
    vertical-align: top;
  }
</style>
