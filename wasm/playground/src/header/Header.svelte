<script lang="ts">
  import type { Player } from "../simulation/player.svelte";
  import { preferences } from "../frame/preferences.svelte";
  import { language, speak, t } from "../messages";
  import type { Opened } from "../work/opened.svelte";
  import { OWN, PAGE, shownTitle } from "../examples/scenarios";
  import { painted } from "../simulation/sim";
  import type { Work } from "../work/works";
  import { keepTheme } from "../frame/theme";

  interface Props {
    player: Player;
    opened: Opened;
    /** What it is called. */
    title: string;
    /** Whether the experiments are listed. */
    isAsking: boolean;
    onhelp: () => void;
  }
  let { player, opened, title, isAsking = $bindable(), onhelp }: Props = $props();

  let { name: scenario, mine } = $derived(opened);
  let isBrief = $derived(opened.reader?.isTour);
  const onchoose = (name: string) => opened.open(name);

  /** The time of today, the day of all before. */
  function when(moment: number): string {
    const date = new Date(moment);
    return date.toDateString() === new Date().toDateString()
      ? date.toLocaleTimeString(language, { hour: "2-digit", minute: "2-digit" })
      : date.toLocaleDateString(language, { month: "short", day: "numeric" });
  }

  /** So many works stand before the scenarios of the project, and older ones after them. */
  const RECENT_COUNT = 12;

  /** A closed menu shows one entry, but the browser lays out all: the others come after the first picture. */
  let topics = $state.raw<typeof import("../examples/topics").menu>([]);
  void painted.then(() => import("../examples/topics")).then((it) => (topics = it.menu));

  const savesPart = painted.then(() => import("./SaveMenu.svelte"));
  let isFinding = $state(false);
  let isSaving = $state(false);
  /** Counts the clicks on Share; 0 while nothing is shared. */
  let shares = $state(0);

  function switchTheme() {
    const root = document.documentElement;
    const isDark = root.dataset["theme"]
      ? root.dataset["theme"] === "dark"
      : matchMedia("(prefers-color-scheme: dark)").matches;
    keepTheme(isDark ? "light" : "dark");
  }
</script>

<svelte:window
  onclick={(event) => {
    if (!(event.target as Element).closest(".menu")) isSaving = false;
  }}
/>

{#snippet works(some: Work[])}
  {#if some.length > 0}
    <optgroup label={t.ownScenario}>
      {#each some as own (own.id)}<option value={OWN + own.id}>{shownTitle(own.title)}, {when(own.id)}</option>{/each}
    </optgroup>
  {/if}
{/snippet}

<header class:brief={isBrief}>
  <h1>{t.name}</h1>
  {#if !isBrief}<span class="kind muted">{t.kind}</span>
    <label>
      <span class="hidden">{t.scenarios}</span>
      <select
        value={scenario}
        onchange={(event) => event.currentTarget.value !== OWN && onchoose(event.currentTarget.value)}
      >
        {#if scenario === OWN}<option value={OWN}>{title || t.ownScenario}</option>{/if}
        {@render works(mine.slice(0, RECENT_COUNT))}
        {#if topics.length === 0 && !scenario.startsWith(OWN) && !scenario.startsWith(PAGE)}
          <option value={scenario}>{title}</option>
        {/if}
        <optgroup label={t.tour.group}>
          {#each Object.entries(t.pages) as [name, label] (name)}<option value={PAGE + name}>{label}</option>{/each}
        </optgroup>
        {#each topics as { topic, entries } (topic)}
          <optgroup label={t.topics[topic]}>
            {#each entries as one (one.name)}<option value={one.name}>{one.title}</option>{/each}
          </optgroup>
        {/each}
        {@render works(mine.slice(RECENT_COUNT))}
      </select>
    </label>
    <button class="sign" onclick={() => (isFinding = true)} aria-label={t.findExample} title={t.findExample}>
      <svg width="15" height="15" viewBox="0 0 16 16" aria-hidden="true">
        <path d="M10 10a5 5 0 1 0-7-7 5 5 0 0 0 7 7l5 5" fill="none" stroke="currentColor" stroke-width="1.6" />
      </svg>
    </button>
    {#if isFinding}
      {#await import("../examples/Examples.svelte") then { default: Examples }}<Examples
          {onchoose}
          onclose={() => (isFinding = false)}
        />{/await}
    {/if}
  {/if}
  <button class="lessons" onclick={() => opened.list()} title={t.course.about}>{t.course.name}</button>
  <button onclick={() => (isAsking = true)} title={t.whatIfAbout}>{t.whatIf}</button>
  {#if isAsking}
    {#await import("../experiment") then { Questions }}<Questions
        {player}
        {onchoose}
        onclose={() => (isAsking = false)}
      />{/await}
  {/if}
  <span class="space"></span>
  {#if isBrief}<button class="outlined" onclick={() => opened.closePage()}>{t.tour.freePlay}</button>{:else}
    <button
      disabled={!player.history?.undoCount}
      onclick={() => player.type("undo")}
      class:extra={!player.history?.undoCount}
    >
      {t.undo}
    </button>
    <button
      disabled={!player.history?.redoCount}
      onclick={() => player.type("redo")}
      class:extra={!player.history?.redoCount}
    >
      {t.redo}
    </button>
    <span class="rule"></span>
    <button onclick={() => (shares += 1)}>{t.share}</button>
    {#if shares > 0}
      {#await import("./Share.svelte") then { default: Share }}
        {#key shares}<Share {player} {opened} onclose={() => (shares = 0)} />{/key}
      {/await}
    {/if}
    <span class="menu">
      <button aria-haspopup="menu" aria-expanded={isSaving} onclick={() => (isSaving = !isSaving)}>{t.keep}</button>
      {#if isSaving}
        {#await savesPart then { default: SaveMenu }}<SaveMenu {player} onclose={() => (isSaving = false)} />{/await}
      {/if}
    </span>
  {/if}
  {#if !isBrief && !player.isLesson && !opened.stack}
    <button class="unfold outlined" onclick={() => preferences.showAll(!preferences.showsAll)}>
      <span>{preferences.showsAll ? t.tour.showLess : t.tour.showAll}</span>
    </button>
  {/if}
  <button class="sign" onclick={switchTheme} aria-label={t.theme} title={t.theme}>
    <svg width="15" height="15" viewBox="0 0 16 16" aria-hidden="true">
      <circle cx="8" cy="8" r="6.4" fill="none" stroke="currentColor" stroke-width="1.4" /><path
        d="M8 1.6a6.4 6.4 0 0 1 0 12.8z"
        fill="currentColor"
      />
    </svg>
  </button>
  <button
    class="language"
    lang={language === "ko" ? "en" : "ko"}
    onclick={() => speak(language === "ko" ? "en" : "ko")}
    title={t.languageLabel}
  >
    {t.language}
  </button>
  {#if !isBrief}<button class="sign extra" onclick={onhelp} aria-label={t.help} title={t.help}>?</button>{/if}
</header>

<style>
  header {
    display: flex;
    align-items: center;
    gap: 0.15rem;
    padding: 0.45rem 0.9rem 0.45rem 1.25rem;
    border-bottom: 1px solid var(--line);
    position: relative;
    flex-wrap: wrap;
  }
  h1 {
    margin: 0 0.9rem 0 0;
    font-size: 15px;
    font-weight: 650;
    letter-spacing: -0.01em;
  }
  .kind {
    margin: 0 1rem 0 -0.5rem;
  }
  @media (max-width: 1150px) {
    .kind {
      display: none;
    }
  }
  select {
    color: var(--muted);
    width: 21rem;
    max-width: 21rem;
    text-overflow: ellipsis;
  }
  .space {
    flex: 1;
  }
  .rule {
    width: 1px;
    height: 1.1rem;
    background: var(--line);
    margin: 0 0.4rem;
  }
  .sign {
    width: 2rem;
    display: inline-grid;
    place-items: center;
    color: var(--muted);
    min-height: 1.9rem;
  }
  .language {
    color: var(--muted);
  }
  .menu {
    position: relative;
  }
  @media (max-width: 640px) {
    header {
      padding: 0.45rem 0.75rem 0.3rem;
    }
    /* What is seldom needed stands beside the name, so that everything else has one line. */
    h1,
    label {
      order: -3;
    }
    .sign,
    .language {
      order: -2;
    }
    .space {
      order: -1;
    }
    label {
      flex: 1;
      min-width: 0;
    }
    select {
      width: 100%;
    }
    .space {
      flex: 0 0 100%;
    }
    /* A phone has room only for the sign of this button. */
    .unfold {
      order: -2;
      border: 0;
    }
    .unfold::before {
      content: "☰" / "";
    }
    .unfold span {
      position: absolute;
      clip-path: inset(50%);
      width: 1px;
      overflow: hidden;
      white-space: nowrap;
    }
    .brief h1 {
      flex: 1;
    }
    .brief .outlined {
      margin-left: auto;
    }
    .rule {
      display: none;
    }
    header button {
      padding-inline: 0.4rem;
    }
  }
</style>
