<script lang="ts">
  import type { Player } from "../simulation/player.svelte";
  import { at } from "../build/actions";
  import { t } from "../messages";
  import type { Shown } from "../overview";
  import type { Reader } from "../pages/reader.svelte";
  import { settled } from "../simulation/sim";
  import { isShown, isWanted } from "../simulation/tasks";
  import Cards from "./Picture.svelte";
  import Clients from "./requests/Client.svelte";
  import Services from "../sheet/services/Services.svelte";
  import Waiting from "./nodes/Waiting.svelte";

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
  let isDense = $derived(nodes.length > CARD_COUNT_MAX);
  let here = $derived(player.machine);
  let now = $derived(player.fadeMs);
  let shown = $derived.by(() => {
    let count = 0;
    for (const task of player.tasks) if (isShown(task, now) && (task.node !== null || isWanted(task))) count += 1;
    return count;
  });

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
      {#await import("./overview/Tables.svelte") then { default: Tables }}<Tables {player} {overview} />{/await}
    {:else if isDense}
      {#await import("./overview/Cells.svelte") then { default: Cells }}<Cells {player} {overview} {more} />{/await}
    {:else}
      <Cards {player} {run} {more} lit={reader?.last?.highlight ?? []} />
    {/if}
  </div>
  <div class="legend">
    {#if isDense && !isTable}
      {#if more && !overview?.hasList}<more.Slots {player} count={1} />{/if}
      <div class="clients"><Clients {player} /></div>
      <div class="clients"><Waiting {player} count={10} /></div>
    {/if}
    {#if more}<more.Finder overview={more.overview} />{/if}
    <Services {player} {more} {run} {prefill} />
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
