<script lang="ts">
  /** Shows one thing below the main button. What it has put away keeps its state, and its place in the text. */
  import type { Snippet } from "svelte";
  import { frame, type Mode } from "../frame/state.svelte";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import type { Opened } from "../works/opened.svelte";
  import Files from "./files/Files.svelte";
  import Home from "./Home.svelte";
  import Links from "./Links.svelte";
  import NodeSheet from "./NodeSheet.svelte";
  import Request from "./Request.svelte";
  import Services from "./services/Services.svelte";

  interface Props {
    player: Player;
    opened: Opened;
    mode: Mode;
    prefill: (line: string, select?: string) => void;
    focusConsole: () => void;
    onfiles: (files: File[]) => Promise<void>;
    onsearch: () => void;
    /** The other ways on from the end of the first minute. */
    exits: Snippet;
  }
  let { player, opened, mode, prefill, focusConsole, onfiles, onsearch, exits }: Props = $props();

  let { active, experiment } = $derived(player);
  let { course, reader } = $derived(opened);
  let node = $derived(active.view?.nodes.find(({ id }) => id === active.selectedNode));
  let hasHome = $derived(mode !== "free" && mode !== "tour");

  let shown = $derived.by(() => {
    // While a lesson asks what will happen, any other sheet could give that away.
    if (course?.isPredicting) return "home";
    if (node || active.selected !== null) return "selection";
    return frame.sheet === "home" && !hasHome ? "services" : frame.sheet;
  });

  $effect(() => {
    if (active.hasSelection || active.visit || active.crash) frame.isDrawerOpen = true;
  });

  let files: Files | undefined = $state();
  export const editScenario = (yaml: string) => files?.editScenario(yaml);
</script>

<section class="sheet" class:tall={shown === "file" || mode === "page"} aria-label={t.frame.sheet}>
  {#if active.crash}<p class="banner trouble" role="alert">{t.crashed} <span class="mono">{active.crash}</span></p>{/if}
  {#if opened.before !== null}
    <p class="banner" role="status">
      {t.restored}
      <button class="outlined" onclick={() => opened.openBefore()}>{t.restore}</button>
      <button onclick={() => (opened.before = null)}>{t.dismiss}</button>
    </p>
  {/if}
  {#if course?.isMaking}
    {#await import("../lessons/Author.svelte") then { default: Author }}<Author {course} player={active} />{/await}
  {/if}
  {#if active.visit}
    {#await import("../browser/Browser.svelte") then { default: Browser }}<Browser player={active} />{/await}
  {/if}
  {#if experiment && (shown === "services" || shown === "events")}
    <div class="banner"><experiment.parts.Target {experiment} choosesLines={false} /></div>
  {/if}

  {#if hasHome}
    <div class="whole-leaf" hidden={shown !== "home"}>
      <Home {player} {opened} {prefill} {focusConsole} {onsearch} isShown={shown === "home"} />
    </div>
  {/if}

  <div class="leaf" hidden={shown !== "services" || reader?.shows("services") === false}>
    {#if reader?.isTour}
      <p class="progress muted">{t.tour.step(Math.max(1, reader.next), reader.page.blocks.length)}</p>
      {#if reader.next === reader.page.blocks.length}<div class="exits">{@render exits()}</div>{/if}
    {/if}
    {#if active.sight.request}<Request sight={active.sight} request={active.sight.request} />{/if}
    {#if !experiment || shown === "services"}<Services player={active} isBrief={mode === "tour"} {prefill} />{/if}
  </div>

  <div class="whole-leaf" hidden={shown !== "file"}>
    <Files bind:this={files} {player} {prefill} {focusConsole} {onfiles} onplay={(isNew) => opened.part(isNew)} />
  </div>

  {#if shown === "selection"}
    <div class="leaf">
      {#if node}
        {#key node.id}<NodeSheet player={active} {node} />{/key}
      {:else}
        {#await import("./Inspector.svelte") then { default: Inspector }}
          {#key active}<Inspector player={active} id={active.selected ?? 0} />{/key}
        {/await}
      {/if}
    </div>
  {:else if shown === "events"}
    <div class="whole-leaf">
      {#await import("./Events.svelte") then { default: Events }}<Events
          player={active}
          isPlain={experiment !== null}
        />{/await}
    </div>
  {:else if shown === "details" && experiment}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="leaf" tabindex="0"><experiment.parts.Details {experiment} /></div>
  {/if}

  {#if mode !== "tour" && !course?.isPredicting}<Links {player} {mode} {onsearch} />{/if}
</section>

<style>
  .sheet {
    flex: 1;
    display: flex;
    flex-direction: column;
    min-height: 0;
    border-top: 1px solid var(--line);
    background: var(--raised);
    overflow-wrap: anywhere;
  }
  /* A leaf scrolls as a whole. The content of a whole leaf says itself what scrolls. */
  .sheet :global(.leaf) {
    position: relative;
    flex: 1;
    min-height: 0;
    padding: 1rem var(--inset) 0.5rem;
    overflow: auto;
    outline-offset: -2px;
  }
  .whole-leaf {
    flex: 1;
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  .banner {
    margin: 0;
    padding: 0.4rem var(--inset);
    background: var(--wash);
  }
  .trouble {
    color: var(--trouble);
  }
  .progress {
    margin: 0 0 0.6rem;
  }
  .exits {
    display: grid;
    gap: 0.4rem;
    margin-bottom: 0.8rem;
  }
  @media (max-width: 699.9px) {
    .tall {
      flex-grow: 1.6;
    }
  }
</style>
