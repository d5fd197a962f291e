<script lang="ts">
  import { onDestroy } from "svelte";
  import type { Sheet } from "../core";
  import { t, words } from "../messages";
  import { Sim } from "../sim";
  import Prose from "./Prose.svelte";

  interface Props {
    /** The scenario that is tried. */
    yaml: () => Promise<string>;
    /** What was found is kept while it is not looked at. */
    isOpen: boolean;
    onwatch: (yaml: string, wrongAt: number) => void;
    onclose: () => void;
  }
  let { yaml, isOpen, onwatch, onclose }: Props = $props();

  let count = $state(0);
  let played = $state(0);
  let sheet = $state.raw<Sheet | null>(null);
  let failure = $state("");
  /** Those that break first. */
  let promises = $derived(
    (sheet?.promises ?? [])
      .map((one, index) => ({ ...one, index }))
      .filter((one) => one.is_tested)
      .toSorted((a, b) => Number(a.rows.length === 0) - Number(b.rows.length === 0)),
  );

  // The page goes on while hundreds of runs are played.
  const sim = new Sim(
    () => undefined,
    (why) => (failure = why || t.crashed),
  );
  onDestroy(() => sim.close());

  async function search() {
    try {
      count = await sim.ask("search", await yaml());
      while (played < count) played = await sim.ask("searchOn");
      sheet = await sim.ask("found");
    } catch (why) {
      failure = String(why);
    }
  }
  void search();

  async function watch(promise: number, way: number) {
    const run = await sim.ask("foundRun", promise, way);
    onwatch(run.yaml, run.at);
  }

  let dialog: HTMLDialogElement | undefined = $state();
  $effect(() => {
    if (isOpen) dialog?.showModal();
    else dialog?.close();
  });
</script>

<dialog bind:this={dialog} {onclose} aria-label={t.searchTitle}>
  <h2>{t.searchTitle}</h2>
  <p class="muted">{t.searching}</p>
  {#if failure}
    <p class="trouble" role="alert">{failure}</p>
  {:else if !sheet}
    <progress max={count || 1} value={played} aria-label={t.searchTitle}></progress>
  {:else}
    {#if sheet.problems.length > 0}
      <h3 class="trouble">{t.searchProblems}</h3>
      <ul class="problems">
        {#each sheet.problems as problem, index (index)}
          <li><span aria-hidden="true">✗</span> <Prose text={words(problem, sheet.problem_messages[index])} /></li>
        {/each}
      </ul>
    {/if}
    {#if promises.length === 0}<p>{t.searchNothing}</p>
    {:else if sheet.verdict.passes}<p>{t.searchAllHolds}</p>{/if}
    <ul>
      {#each promises as { promise, message, rows, way_out, remedy, index } (index)}
        <li class:broken={rows.length > 0}>
          <p class="promise">
            <span aria-hidden="true">{rows.length > 0 ? "✗" : "✓"}</span>
            <span class="hidden">{rows.length > 0 ? t.searchBreaks : t.searchHolds}:</span>
            <Prose text={words(promise, message)} />
          </p>
          {#if rows.length > 0}
            <ul class="rows">
              {#each rows as row (row.way)}
                {@const what = words(row.what, row.messages.what)}
                <li>
                  <span>{what}</span>
                  <span class="muted">{t.searchTimes(row.broken, row.of)}</span>
                  <span>
                    {words(row.cost, row.messages.cost)}
                    <span class="muted">({words(row.when, row.messages.when)})</span>
                  </span>
                  <button class="outlined" aria-label={t.searchWatchAbout(what)} onclick={() => watch(index, row.way)}>
                    {t.searchWatch}
                  </button>
                </li>
              {/each}
            </ul>
            {#if way_out}<p class="out muted">→ <Prose text={words(way_out, remedy)} /></p>{/if}
          {/if}
        </li>
      {/each}
    </ul>
    <p class="muted">{words(sheet.tried, sheet.message)}</p>
    {#each sheet.verdict.cut_short as gap (gap)}
      <p class="muted">{t.notKnown}: <span lang="en"><Prose text={gap} /></span></p>
    {/each}
    {#each sheet.verdict.assumed as { kind, what, subjects, remedy } (kind)}
      {@const text = `${what}: ${subjects.join(", ")} → ${remedy}`}
      <p class="muted">{t.assumed}: <span lang="en"><Prose {text} /></span></p>
    {/each}
  {/if}
  <footer><button class="outlined" onclick={onclose}>{t.dismiss}</button></footer>
</dialog>

<style>
  dialog {
    width: min(58rem, calc(100vw - 2rem));
    max-height: calc(100vh - 3rem);
  }
  h2 {
    margin: 0;
  }
  p {
    margin: 0.5rem 0;
  }
  progress {
    width: 100%;
    accent-color: var(--accent);
  }
  ul {
    list-style: none;
    margin: 1rem 0;
    padding: 0;
    border-top: 1px solid var(--line);
  }
  li {
    padding: 0.45rem 0;
    border-bottom: 1px solid var(--line);
  }
  .promise {
    margin: 0;
  }
  .promise span:first-child {
    display: inline-block;
    width: 1.3rem;
    color: var(--good);
  }
  .broken .promise {
    font-weight: 600;
  }
  .broken .promise span:first-child,
  .trouble {
    color: var(--trouble);
  }
  .rows {
    margin: 0.3rem 0 0 1.3rem;
    border: 0;
    font-size: 13px;
  }
  .rows li {
    display: grid;
    grid-template-columns: minmax(0, 9fr) 7rem minmax(0, 8fr) auto;
    gap: 0 1rem;
    align-items: baseline;
    padding: 0.15rem 0;
    border: 0;
  }
  .rows button {
    padding-block: 0.1rem;
  }
  @media (max-width: 700px) {
    .rows li {
      grid-template-columns: minmax(0, 1fr) auto;
      padding: 0.35rem 0;
    }
    .rows li > span {
      grid-column: 1;
    }
    .rows button {
      grid-area: 1 / 2;
    }
  }
  /* The way out of a long list is always there. */
  footer {
    position: sticky;
    bottom: -1.5rem;
    margin: 0 -1.75rem -1.5rem;
    padding: 0.6rem 1.75rem 1rem;
    background: var(--raised);
  }
  .out {
    margin: 0.25rem 0 0 1.3rem;
    font-size: 13px;
  }
</style>
