<script lang="ts">
  /** The layout of the page. */
  import { tick } from "svelte";
  import type { Brought } from "./work/intake";
  import { onKey } from "./frame/keys";
  import { isEmbedded, isFigure, preferences } from "./frame/preferences.svelte";
  import { projector } from "./frame/projector.svelte";
  import { t } from "./messages";
  import type { Opened } from "./work/opened.svelte";
  import type { Player } from "./simulation/player.svelte";
  import { PAGE, shownTitle } from "./examples/scenarios";
  import { painted, settled } from "./simulation/sim";
  import "./pages/layout.css";
  import "./narrator/frame.css";
  import Exits from "./narrator/Exits.svelte";
  import Narrator from "./narrator/Narrator.svelte";
  import Cluster from "./picture/Stage.svelte";
  import Drop from "./work/Drop.svelte";
  import Header from "./header/Header.svelte";
  import Side from "./parts/Side.svelte";
  import Timeline from "./timeline/Timeline.svelte";
  import type { default as Work, Tab } from "./sheet/files/Files.svelte";

  /** How long the page waits for its first picture before it shows itself without. */
  const PATIENCE_MS = 400;

  let { player, opened }: { player: Player; opened: Opened } = $props();
  let { active, experiment } = $derived(player);

  /** The lesson that is open. */
  let lesson = $derived(opened.course?.current ?? null);
  let title = $derived(lesson?.title ?? shownTitle(opened.title));
  let reader = $derived(opened.reader);
  let isAsking = $state(false);
  /** Whether a lesson asks what will happen. Nothing may show that, or move the clock. */
  let isPredicting = $derived(opened.course?.isPredicting ?? false);

  let tab = $state<Tab>("console");
  let work: Work | undefined = $state();
  let main: HTMLElement | undefined = $state();
  let narrator: Narrator | undefined = $state();
  let isTable = $state(false);
  let hasHelp = $state(false);
  /** The page is laid out once, with its first picture, unless that takes longer than this. */
  let isLate = $state(false);
  setTimeout(() => (isLate = true), PATIENCE_MS);
  let isSearching = $state(false);
  /** The first picture does not need these. */
  const workPart = painted.then(() => import("./sheet/files/Files.svelte"));

  const panesPart = settled.then(() => import("./frame/Edge.svelte"));

  $effect(() => {
    if (player.changes > 0) return opened.saveSoon();
  });

  $effect(() => {
    document.title = title ? `${title} · ${t.name}` : t.name;
  });

  /** Opening your own content ends the first minute. */
  async function take(brought: Brought) {
    const isFirstPage = reader?.isTour;
    if (isFirstPage) opened.closePage();
    if (!work) await workPart.then(tick);
    await work?.take(brought, isFirstPage);
  }

  /** Only narrow pages have a tab for events. */
  const narrow = matchMedia("(max-width: 1000px)");
  let isNarrow = $state(narrow.matches);
  narrow.onchange = () => (isNarrow = narrow.matches);
  $effect(() => {
    if (active.selected !== null && isNarrow) tab = "events";
  });

  let stack = $derived(experiment || isEmbedded || projector.isWhole ? null : opened.stack);
  let isFolded = $derived(!lesson && (!preferences.showsAll || stack !== null || reader?.isTour === true));
  /** Where the narrator stands. A lesson has none, because what happens and why is its exercise. */
  let place = $derived.by(() => {
    if (lesson) return null;
    if (experiment && !isFigure) return "below";
    if (stack) return "stack";
    return isFolded || reader || isNarrow || isEmbedded || projector.isWhole ? "above" : "aside";
  });

  function move(direction: 1 | -1) {
    if (!narrator) player.clock.step(direction);
    else if (direction > 0) narrator.goOn();
    else narrator.goBack();
  }

  /** Enter on an empty line goes on, as it does outside of the console. */
  function onempty() {
    const { course } = opened;
    if (!lesson) narrator?.goOn();
    else if (course?.isSolved && course.next) opened.learn(course.next.name);
  }
</script>

{#snippet narration()}
  <Narrator bind:this={narrator} {player} {reader} isAside={place === "aside"} onlessons={() => opened.list()}>
    {#snippet exits()}<Exits
        onexperiments={() => (isAsking = true)}
        onpage={(name) => opened.open(PAGE + name)}
        onfiles={take}
      />{/snippet}
  </Narrator>
{/snippet}

<svelte:window
  onkeydown={(event) => {
    if (event.key === "Escape") {
      if (!document.querySelector("dialog[open], [role=menu]")) active.selected = null;
      hasHelp = false;
    }
    if (isPredicting) return;
    onKey(event, player, {
      move,
      console: () => work?.focus(),
      help: () => (hasHelp = !hasHelp),
    });
  }}
/>

<div
  class="page"
  class:early={!opened.isReady && !isLate}
  class:waiting={!active.view && !active.crash}
  class:folded={isFolded}
  class:reviewing={stack !== null}
  class:learning={lesson !== null}
  class:predicting={isPredicting}
  class:reading={reader !== null}
  class:touring={reader?.isTour}
  class:no-services={reader?.shows("services") === false}
  class:no-timeline={reader?.shows("timeline") === false}
  class:no-console={reader?.shows("console") === false}
  data-ready={opened.isReady}
  data-playing={active.isPlaying}
  data-at={active.frame?.now ?? ""}
  data-known={work !== undefined && (player.future?.complete ?? false)}
  data-busy={active.clock.typing > 0}
  data-fingerprint={active.frame?.fingerprint ?? ""}
>
  <Header {player} {opened} {title} bind:isAsking onhelp={() => (hasHelp = true)} />
  {#if opened.before !== null}
    <p class="banner" role="status">
      {t.restored}
      <button class="outlined" onclick={() => opened.openBefore()}>{t.restore}</button>
      <button onclick={() => (opened.before = null)}>{t.dismiss}</button>
    </p>
  {/if}
  {#if active.crash}
    <p class="banner trouble" role="alert">{t.crashed} <span class="mono">{active.crash}</span></p>
  {/if}
  {#if place === "above"}{@render narration()}{/if}
  <main bind:this={main}>
    {#if stack}
      {#await import("./stack/Review.svelte") then { default: Review }}
        {#each stack ? [stack] : [] as one (one)}<Review
            stack={one}
            {player}
            {narration}
            onclose={() => opened.part(true)}
          />{/each}
      {/await}
    {/if}
    <section class="cluster" aria-label={t.cluster}>
      {#if experiment}
        {#key experiment}<experiment.parts.Board
            {experiment}
            {isTable}
            onsearch={() => (isSearching = true)}
            leave={() => opened.part(true)}
          />{/key}
      {:else}
        <Cluster
          {player}
          {reader}
          bind:isTable
          onsearch={() => (isSearching = true)}
          prefill={(line, select) => work?.prefill(line, select)}
        />
      {/if}
    </section>
    <section class="time" aria-label={t.timeline} inert={isPredicting || opened.course?.race === "running"}>
      {#if place === "below"}{@render narration()}{/if}
      <Timeline {player} hasChart={!isPredicting} />
    </section>
    <div class="right">
      {#if player.visit && !experiment}
        {#await import("./browser/Browser.svelte") then { default: Browser }}<Browser {player} />{/await}
      {/if}
      {#if opened.course && lesson}
        {#await import("./lessons/Lesson.svelte") then { default: Lesson }}
          <Lesson
            course={opened.course}
            {player}
            prefill={(line) => work?.prefill(line)}
            focus={isNarrow ? undefined : work?.focus}
            onopen={(name) => opened.learn(name)}
            onlist={() => opened.list()}
          />
        {/await}
      {:else if reader && !reader.isTour}
        {#await import("./pages/Page.svelte") then { default: Page }}
          {#each reader ? [reader] : [] as one (one)}<Page
              reader={one}
              prefill={(line) => work?.prefill(line)}
              onclose={() => opened.closePage()}
            />{/each}
        {/await}
      {:else if place === "aside"}{@render narration()}
      {/if}
      <section
        class="side"
        class:current={tab === "events" && (active.selected !== null || reader?.shows("console") !== false)}
        class:unwanted={((lesson ?? reader) !== null || isFolded) && active.selected === null}
        aria-label={t.events}
      >
        <Side player={active} isPlain={experiment !== null} />
      </section>
    </div>
    <div class="work" inert={lesson !== null && opened.course?.isAsking}>
      {#await workPart then part}<part.default
          {player}
          bind:this={work}
          bind:tab
          {isFolded}
          {onempty}
          stack={opened.stack}
          onreview={(files) => opened.review(files)}
          {isNarrow}
          isLesson={lesson !== null}
          onread={(markdown) => opened.read(markdown)}
          onneeded={() => reader && (reader.panes.console = true)}
          onplay={(isNew) => opened.part(isNew)}
        />{/await}
    </div>
    {#await panesPart then { default: Panes }}{#if main && !reader?.isTour}<Panes
          {main}
          hasWork={!reader}
        />{/if}{/await}
  </main>
  {#if isSearching || experiment?.watched}
    {#await import("./search/Search.svelte") then { default: Search }}
      <Search {player} bind:isOpen={isSearching} leave={() => opened.part(true)} />
    {/await}
  {/if}
  {#if opened.course}
    {#await import("./lessons/Lessons.svelte") then { default: Lessons }}
      <Lessons course={opened.course} onopen={(name) => opened.learn(name)} />
    {/await}
    {#if opened.course.isForTeachers}
      {#await import("./lessons/Teachers.svelte") then { default: Teachers }}
        <Teachers course={opened.course} />
      {/await}
    {/if}
    {#if opened.course.isMaking}
      {#await import("./lessons/Author.svelte") then { default: Author }}
        <Author course={opened.course} player={active} />
      {/await}
    {/if}
  {/if}
  {#if hasHelp}
    {#await import("./header/Help.svelte") then { default: Help }}
      <Help fingerprint={active.frame?.fingerprint ?? ""} onclose={() => (hasHelp = false)} />
    {/await}
  {/if}
  <Drop ontake={take} />
  {#if lesson}{#await import("./lessons/Announcer.svelte") then { default: Announcer }}<Announcer
        player={active}
      />{/await}{/if}
</div>

<style>
  .page {
    height: 100%;
    display: flex;
    flex-direction: column;
  }
  .early {
    display: none;
  }
  /* Which panes there will be is not known yet. */
  .waiting :global(:is(header > :not(h1, .kind), .narrator, .head, .legend, .time, .right, .work)) {
    visibility: hidden;
  }
  .predicting :global(:is(.strips, .side, .time .sign, .speed, .legend .acts, .legend .new)) {
    visibility: hidden;
  }
  .banner {
    margin: 0;
    padding: 0.4rem 1.25rem;
    border-bottom: 1px solid var(--line);
    display: flex;
    gap: 0.75rem;
    align-items: center;
    flex-wrap: wrap;
  }
  .trouble {
    color: var(--trouble);
  }
  main {
    flex: 1;
    min-height: 0;
    display: grid;
    grid-template-columns: minmax(0, 1fr) var(--side, clamp(280px, 23vw, 420px));
    grid-template-rows: minmax(0, 2.5fr) auto var(--work, minmax(clamp(8.5rem, var(--output, 0px), 46%), 1fr));
    grid-template-areas:
      "cluster side"
      "time side"
      "work side";
  }
  section {
    min-width: 0;
    min-height: 0;
    position: relative;
  }
  .cluster {
    grid-area: cluster;
  }
  .time {
    grid-area: time;
    border-block: 1px solid var(--line);
  }
  .right {
    grid-area: side;
    border-left: 1px solid var(--line);
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  .side {
    flex: 1 1 0;
  }
  /* A lesson has room for its task, and events only about a task that is looked at. */
  .learning main {
    grid-template-columns: minmax(0, 1fr) var(--side, clamp(320px, 31vw, 500px));
  }

  main:has(:global(.editor.current)) {
    grid-template-rows: minmax(0, 1fr) auto var(--work, 46%);
  }
  .work {
    grid-area: work;
    position: relative;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
  }
  @media (min-width: 1000.1px) {
    .unwanted {
      display: none;
    }
  }
  @media (max-width: 1000px) {
    .page {
      height: auto;
      min-height: 100%;
    }
    main {
      display: flex;
      flex-direction: column;
    }
    .right {
      display: contents;
    }
    .cluster {
      order: -1;
    }

    .work {
      order: 1;
    }
    /* Between the goals and what is said about the last line. */
    .learning :is(.cluster, .work) {
      order: -3;
    }
    /* A question is answered by the picture. */
    .work[inert] {
      display: none;
    }
    .side {
      display: none;
      order: 2;
      flex: none;
      height: 24rem;
    }
    .side.current {
      display: block;
    }
    .time {
      position: sticky;
      bottom: 0;
      z-index: 5;
      background: var(--paper);
      order: 0;
    }
    .learning .time {
      position: static;
    }
  }
</style>
