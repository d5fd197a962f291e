<script lang="ts">
  /** Fills the frame for what is open, and connects its parts. */
  import { tick, untrack } from "svelte";
  import type Console from "./console/Console.svelte";
  import { PAGE, shownTitle } from "./examples/scenarios";
  import Frame from "./frame/Frame.svelte";
  import { frame, type Mode } from "./frame/state.svelte";
  import { onKey } from "./frame/keys";
  import { isEmbedded } from "./frame/preferences.svelte";
  import { projector } from "./frame/projector.svelte";
  import Header from "./header/Header.svelte";
  import { t } from "./messages";
  import Exits from "./narrator/Exits.svelte";
  import Narrator from "./narrator/Narrator.svelte";
  import { marksOf } from "./narrator/tour";
  import { Planner } from "./picture/planner.svelte";
  import Stage from "./picture/Stage.svelte";
  import type Sheet from "./sheet/Sheet.svelte";
  import type { Player } from "./simulation/player.svelte";
  import { painted } from "./simulation/sim";
  import Timeline from "./timeline/Timeline.svelte";
  import Drop from "./works/Drop.svelte";
  import type { Brought } from "./works/intake";
  import type { Opened } from "./works/opened.svelte";

  let { player, opened }: { player: Player; opened: Opened } = $props();

  /** How long the page waits for its first picture before it shows itself without. */
  const PATIENCE_MS = 400;

  /** The first picture needs neither the console nor the sheet. */
  const consolePart = painted.then(() => import("./console/Console.svelte"));
  const sheetPart = painted.then(() => import("./sheet/Sheet.svelte"));
  const planner = new Planner(() => [player]);

  let { active, experiment } = $derived(player);
  let { course, reader } = $derived(opened);
  let lesson = $derived(course?.current ?? null);
  let title = $derived(lesson?.title ?? shownTitle(opened.title));
  /** Whether a lesson asks what will happen. Nothing may show that, or move the clock. */
  let isPredicting = $derived(course?.isPredicting ?? false);

  let mode = $derived.by((): Mode => {
    if (lesson) return "lesson";
    if (experiment) return "experiment";
    if (reader) return reader.isTour ? "tour" : "page";
    return opened.stack && !isEmbedded ? "stack" : "free";
  });

  /** In a lecture the pictures of an experiment take the place of the sheet, unless that explains a click. */
  let isLecture = $derived(projector.isWhole && mode === "experiment" && !active.hasSelection && !active.visit);
  let nextQuestion = $derived(isEmbedded ? undefined : experiment?.parts.questionAfter(opened.name));

  let terminal: Console | undefined = $state();
  let sheet: Sheet | undefined = $state();
  let narrator: Narrator | undefined = $state();
  let isAsking = $state(false);
  let isSearching = $state(false);
  let hasHelp = $state(false);
  let isLate = $state(false);
  setTimeout(() => (isLate = true), PATIENCE_MS);

  $effect.pre(() => {
    void [mode, lesson];
    untrack(() => frame.enter(mode));
  });

  let pageNeedsConsole = $derived(reader?.shows("console"));
  $effect(() => {
    if (pageNeedsConsole) frame.openConsole();
  });

  $effect(() => {
    if (player.changes > 0) return opened.saveSoon();
  });

  $effect(() => {
    document.title = title ? `${title} · ${t.name}` : t.name;
  });

  function focusConsole() {
    projector.show(false);
    frame.isDrawerOpen = true;
    if (reader?.isTour) reader.panes.console = true;
    if (mode === "stack" && frame.cue) frame.show("services");
    terminal?.focus();
  }

  /** Fills in a line of the console to be edited. */
  function prefill(line: string, select?: string) {
    focusConsole();
    void tick().then(() => terminal?.prefill(line, select));
  }

  /** Takes what is pasted, dropped or chosen. Your own content ends the first minute. */
  async function take(brought: Brought) {
    const isFirstPage = mode === "tour";
    if (isFirstPage) void opened.closePage();

    player.clock.typing += 1;
    try {
      const [intake] = await Promise.all([import("./works/intake"), consolePart, sheetPart]);
      await tick();
      await intake.take(player, brought, {
        isFirstPage,
        prefill,
        stack: opened.stack,
        leave: () => opened.part(true),
        read: (markdown) => opened.read(markdown),
        review: (files) => opened.review(files),
        edit: async (yaml) => sheet?.editScenario(yaml),
        paste(text) {
          focusConsole();
          terminal?.paste(text);
        },
      });
    } finally {
      player.clock.typing -= 1;
    }
  }

  function move(direction: 1 | -1) {
    if (lesson) player.clock.step(direction);
    else if (direction > 0) narrator?.goOn();
    else narrator?.goBack();
  }

  /** Enter on an empty line goes on, as it does outside of the console. */
  function onempty() {
    if (!lesson) narrator?.goOn();
    else if (course?.isSolved && course.next) opened.learn(course.next.name);
  }

  function onkeydown(event: KeyboardEvent) {
    if (event.key === "Escape") {
      if (!document.querySelector("dialog[open], [role=menu]")) active.deselect();
      hasHelp = false;
    }
    if (!isPredicting) onKey(event, player, { move, console: focusConsole, help: () => (hasHelp = !hasHelp) });
  }
</script>

<svelte:window {onkeydown} />

{#snippet left()}
  <section class="cluster" aria-label={t.cluster} data-marks={reader && marksOf(reader)}>
    {#if experiment}
      {#key experiment}<experiment.parts.Board {experiment} leave={() => opened.part(true)} />{/key}
    {:else}
      <Stage {player} {planner} lit={reader?.last?.highlight} isGuessing={isPredicting} />
    {/if}
  </section>

  <section
    class="time"
    class:withheld={reader?.shows("timeline") === false}
    aria-label={t.timeline}
    inert={isPredicting || course?.race === "running"}
  >
    <Timeline {player} hasLanes={!isPredicting} />
  </section>

  <section
    class="work"
    class:open={frame.isConsoleOpen}
    class:withheld={mode === "tour" && !pageNeedsConsole && !frame.isConsoleOpen}
    aria-label={t.console}
    inert={lesson !== null && course?.isAsking}
  >
    {#await consolePart then part}
      {#key active}<part.default bind:this={terminal} player={active} {experiment} onfile={take} {onempty} />{/key}
    {/await}
  </section>
{/snippet}

{#snippet exits()}
  <Exits onexperiments={() => (isAsking = true)} onpage={(name) => opened.open(PAGE + name)} onfiles={take} />
{/snippet}

{#snippet right()}
  <Narrator
    bind:this={narrator}
    {player}
    {reader}
    isFlat={isLecture || mode === "page" || (mode === "stack" && frame.cue !== null)}
    onlessons={() => opened.list()}
    onquestion={nextQuestion ? () => opened.open(nextQuestion) : undefined}
  />
  {#await sheetPart then part}
    <part.default
      bind:this={sheet}
      {player}
      {opened}
      {mode}
      {prefill}
      {focusConsole}
      {exits}
      onfiles={take}
      onsearch={() => (isSearching = true)}
    />
  {/await}
{/snippet}

<div
  class="page"
  hidden={!opened.isReady && !isLate}
  data-mode={mode}
  data-ready={opened.isReady}
  data-playing={active.isPlaying}
  data-at={active.frame?.now ?? ""}
  data-known={!!terminal && !!sheet && (player.future?.complete ?? false)}
  data-drawn={player.isDrawn && active.mechanism !== null}
  data-busy={active.clock.typing > 0}
  data-fingerprint={active.frame?.fingerprint ?? ""}
>
  {#if !isEmbedded}<Header {player} {opened} {title} bind:isAsking onhelp={() => (hasHelp = true)} />{/if}
  <Frame {mode} {isLecture} {left} {right} />

  {#if isSearching || (experiment?.watched && !opened.stack)}
    {#await import("./search/Search.svelte") then { default: Search }}
      <Search {player} bind:isOpen={isSearching} leave={() => opened.part(true)} />
    {/await}
  {/if}
  {#if course}
    {#await import("./lessons/Lessons.svelte") then { default: Lessons }}
      <Lessons {course} onopen={(name) => opened.learn(name)} />
    {/await}
    {#if course.isForTeachers}
      {#await import("./lessons/Teachers.svelte") then { default: Teachers }}<Teachers {course} />{/await}
    {/if}
  {/if}
  {#if hasHelp}
    {#await import("./header/Help.svelte") then { default: Help }}
      <Help fingerprint={active.frame?.fingerprint ?? ""} onclose={() => (hasHelp = false)} />
    {/await}
  {/if}
  {#if lesson}
    {#await import("./lessons/Announcer.svelte") then { default: Announcer }}<Announcer player={active} />{/await}
  {/if}
  <Drop ontake={take} />
</div>

<style>
  .page {
    display: flex;
    flex-direction: column;
    height: 100%;
    /* In a still lower window, as at a high zoom, the page scrolls. */
    min-height: 420px;
  }
  .cluster {
    flex: 1.2;
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  /* The first minute points at the marks that it explains. */
  [data-marks="tasks"] :global(:is(.task, .client)),
  [data-marks="slots"] :global(:is(.slots, .heartbeat)) {
    outline: 2px solid var(--accent);
    outline-offset: -1px;
    border-radius: 4px;
  }
  .time {
    border-top: 1px solid var(--line);
    background: var(--raised);
  }
  /* The console has two heights: the prompt alone, or twelve lines. */
  .work {
    flex: none;
    height: calc(1lh + 16px);
    box-shadow: inset 0 1px var(--line);
    background: var(--wash);
    font-size: clamp(13px, 0.8cqw, 17px);
    line-height: 1.31;
  }
  .work.open {
    height: min(12lh + 16px, 34cqh);
  }
  /* The first minute brings its parts in one by one. They keep their room, so that nothing moves when they come. */
  .withheld {
    visibility: hidden;
  }
  @media (max-width: 699.9px), (max-height: 500px) {
    .work.open {
      height: calc(6lh + 16px);
    }
  }
</style>
