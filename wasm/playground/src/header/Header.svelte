<script lang="ts">
  /** One line: what is open, the ways to other things, and a menu with the rest. */
  import { MediaQuery } from "svelte/reactivity";
  import { frame } from "../frame/state.svelte";
  import { preferences } from "../frame/preferences.svelte";
  import { projector } from "../frame/projector.svelte";
  import { switchTheme } from "../frame/theme";
  import { language, speak, t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import MenuButton from "../widgets/MenuButton.svelte";
  import MenuItem from "../widgets/MenuItem.svelte";
  import type { Opened } from "../works/opened.svelte";
  import Chooser from "./Chooser.svelte";
  import FullScreen from "./FullScreen.svelte";
  import SaveMenu from "./SaveMenu.svelte";

  interface Props {
    player: Player;
    opened: Opened;
    title: string;
    /** Whether the experiments are listed. */
    isAsking: boolean;
    onhelp: () => void;
  }
  let { player, opened, title, isAsking = $bindable(), onhelp }: Props = $props();

  interface Entry {
    label: string;
    act: () => unknown;
    about?: string;
    isChecked?: boolean;
  }

  const otherLanguage = language === "ko" ? "en" : "ko";
  const narrow = new MediaQuery("max-width: 860px");
  const onchoose = (name: string) => opened.open(name);

  let isTour = $derived(opened.reader?.isTour ?? false);
  /** Whether the menu takes the buttons of the line, too. */
  let isFolded = $derived(narrow.current || projector.isWhole);
  let isFinding = $state(false);
  let isListingWorks = $state(false);
  /** Each click makes a new object, so that what is open is shared anew. */
  let sharing = $state.raw<{ wantsFile: boolean } | null>(null);
  const onplayground = () => (sharing = { wantsFile: true });

  let ways: Entry[] = $derived([
    { label: t.course.name, about: t.course.about, act: () => opened.list() },
    { label: t.whatIf, about: t.whatIfAbout, act: () => (isAsking = true) },
    ...(isTour ? [] : [{ label: t.share, act: () => (sharing = { wantsFile: false }) }]),
  ]);

  let { undoCount = 0, redoCount = 0 } = $derived(player.history ?? { undoCount: 0, redoCount: 0 });
  let hasHistory = $derived(!isTour && undoCount + redoCount > 0);

  function togglePace() {
    preferences.playThrough(!preferences.playsThrough);
    if (preferences.playsThrough) player.isPlaying = true;
  }

  const moves: Entry[] = [
    { label: t.toStart, act: () => player.clock.seek(0) },
    { label: t.previous, act: () => player.clock.step(-1) },
    { label: t.next, act: () => player.clock.step(1) },
  ];
  let isClockLocked = $derived(opened.course?.isPredicting || opened.course?.race === "running");

  let settings: Entry[] = $derived([
    { label: t.findExample, act: () => (isFinding = true) },
    { label: t.works, act: () => (isListingWorks = true) },
    { label: t.table, isChecked: frame.isTable, act: () => (frame.isTable = !frame.isTable) },
    ...(player.isLesson ? [] : [{ label: t.narrator.through, isChecked: preferences.playsThrough, act: togglePace }]),
    ...(isClockLocked ? [] : moves),
    { label: t.theme, act: switchTheme },
    { label: t.help, act: onhelp },
  ]);
</script>

{#snippet items(entries: Entry[], onclose: () => void)}
  {#each entries as { label, act, isChecked } (label)}<MenuItem {label} {isChecked} onclick={act} {onclose} />{/each}
{/snippet}

<header>
  <h1 class:hidden={narrow.current && !isTour} title={t.kind}>{t.name}</h1>
  <Chooser {opened} {title} isQuestion={player.experiment !== null} />

  {#if isTour}<button class="outlined" onclick={() => opened.closePage()}>{t.tour.freePlay}</button>{/if}
  {#if !isFolded}
    {#if hasHistory}
      <button disabled={undoCount === 0} onclick={() => player.type("undo")}>{t.undo}</button>
      <button disabled={redoCount === 0} onclick={() => player.type("redo")}>{t.redo}</button>
    {/if}
    {#each ways as { label, about, act } (label)}<button title={about} onclick={act}>{label}</button>{/each}
    {#if !isTour}
      <MenuButton label={t.keep}>
        {t.keep}
        {#snippet menu(onclose)}<SaveMenu {player} {onplayground} {onclose} />{/snippet}
      </MenuButton>
    {/if}
    <button lang={otherLanguage} title={t.languageLabel} onclick={() => speak(otherLanguage)}>{t.language}</button>
  {/if}
  <FullScreen />

  <MenuButton label={t.frame.menu}>
    <svg width="14" height="14" viewBox="0 0 14 14" aria-hidden="true"><path d="M1 3h12M1 7h12M1 11h12" /></svg>
    {#snippet menu(onclose)}
      {#if isFolded}
        {#if undoCount > 0}<MenuItem label={t.undo} onclick={() => player.type("undo")} {onclose} />{/if}
        {#if redoCount > 0}<MenuItem label={t.redo} onclick={() => player.type("redo")} {onclose} />{/if}
        {@render items([...ways, { label: t.language, act: () => speak(otherLanguage) }], onclose)}
        <div role="group" aria-label={t.keep}>
          <b aria-hidden="true">{t.keep}</b>
          <SaveMenu {player} {onplayground} {onclose} />
        </div>
      {/if}
      {@render items(settings, onclose)}
    {/snippet}
  </MenuButton>

  {#if isFinding}
    {#await import("../examples/Examples.svelte") then { default: Examples }}
      <Examples {onchoose} onclose={() => (isFinding = false)} />
    {/await}
  {/if}
  {#if isListingWorks}
    {#await import("../works/Works.svelte") then { default: Works }}
      <Works {opened} onclose={() => (isListingWorks = false)} />
    {/await}
  {/if}
  {#if isAsking}
    {#await import("../experiment") then { Questions }}
      <Questions {player} {onchoose} onclose={() => (isAsking = false)} />
    {/await}
  {/if}
  {#if sharing}
    {#await import("./Share.svelte") then { default: Share }}
      {#key sharing}<Share {player} {opened} {...sharing} onclose={() => (sharing = null)} />{/key}
    {/await}
  {/if}
</header>

<style>
  header {
    position: relative;
    flex: none;
    display: flex;
    align-items: center;
    gap: 0.5rem;
    height: 40px;
    padding: 0 12px 0 16px;
    border-bottom: 1px solid var(--line);
    background: var(--raised);
  }
  header > :global(button) {
    flex: none;
    min-height: 30px;
    padding-block: 0;
  }
  h1 {
    flex: none;
    margin: 0 1rem 0 0;
    font-size: 1.07rem;
  }
  svg {
    display: block;
    stroke: currentColor;
    stroke-width: 1.5;
  }
  [role="group"] {
    display: grid;
    margin-block: 0.3rem;
    border-block: 1px solid var(--line);
  }
  b {
    padding: 0.3rem 0.55rem;
  }
</style>
