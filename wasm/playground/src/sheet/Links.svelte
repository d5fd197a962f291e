<script lang="ts">
  /** The line at the foot of the sheet, which leads to the other sheets. */
  import { frame, type Mode, type SheetName } from "../frame/state.svelte";
  import { t } from "../messages";
  import { texts } from "../messages/mechanism";
  import type { Player } from "../simulation/player.svelte";

  let { player, mode, onsearch }: { player: Player; mode: Exclude<Mode, "tour">; onsearch: () => void } = $props();

  let { active } = $derived(player);
  /** The scenario of a lesson holds its solution, so a lesson can show only other files. */
  let hasFiles = $derived(mode !== "lesson" || active.terminal.files.length > 0 || frame.file !== null);

  function show(sheet: SheetName) {
    active.deselect();
    frame.show(sheet);
  }
</script>

{#snippet link(sheet: SheetName, label: string)}
  <button class="link" aria-current={frame.sheet === sheet} onclick={() => show(sheet)}>{label}</button>
{/snippet}

<nav aria-label={t.frame.sheets}>
  {@render link("home", mode === "free" ? t.services : t.frame.homes[mode])}
  {#if mode === "free"}
    <button class="link" title={t.searchAbout} onclick={onsearch}>{t.search}</button>
  {:else}
    {@render link("services", t.services)}
  {/if}

  {#if mode === "experiment"}
    {@render link("details", texts.details)}
  {:else}
    <button
      class="link"
      aria-pressed={active.sight.hasDetails}
      title={texts.detailsAbout}
      onclick={() => active.sight.toggleDetails()}
    >
      {texts.details}
    </button>
  {/if}

  {@render link("events", t.events)}
  {#if hasFiles}{@render link("file", t.frame.file)}{/if}
</nav>

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    gap: 0 1em;
    margin-top: auto;
    padding: 4px 4px 5px var(--inset);
    /* The text above scrolls, and needs an edge to end at. */
    box-shadow: inset 0 1px var(--line);
  }
  [aria-current="true"] {
    color: var(--ink);
  }
  [aria-pressed="true"] {
    text-decoration: underline;
  }
</style>
