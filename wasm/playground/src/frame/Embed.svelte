<script lang="ts">
  /** What stands in place of the header inside another page, and the layout for a frame of 720 by 480. */
  import { isFigure } from "./preferences.svelte";
  import { addressOf, link } from "../work/link";
  import { t } from "../messages";
  import type { Opened } from "../work/opened.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { OWN, shownTitle } from "../examples/scenarios";
  import { texts } from "../work/texts";

  let { player, opened }: { player: Player; opened: Opened } = $props();

  let hasEvents = $state(false);

  // The column on the right is only there when it is needed.
  $effect(() => {
    const isNeeded = hasEvents || player.active.selected !== null || player.experiment?.hasEvents || player.isLesson;
    document.documentElement.classList.toggle("aside", isNeeded || opened.reader !== null || player.visit !== null);
  });

  /** Nothing is saved here, so the whole page gets what the reader has typed. */
  async function openWhole(event: MouseEvent) {
    if (player.changes === 0) return;
    event.preventDefault();
    open(addressOf((await link(player, OWN, opened.reader)).fragment), "_blank", "noopener");
  }
</script>

<header>
  <h1>{opened.course?.current?.title ?? shownTitle((!player.experiment && opened.title) || t.name)}</h1>
  <button disabled={!player.history?.undoCount} onclick={() => player.type("undo")}>{t.undo}</button>
  {#if !isFigure && !player.isLesson && !player.experiment && !opened.reader}
    <button aria-pressed={hasEvents} onclick={() => (hasEvents = !hasEvents)}>{t.events}</button>
  {/if}
  <a href={addressOf(location.hash)} target="_blank" rel="noopener" onclick={openWhole}>{texts.openWhole}</a>
</header>

<style>
  header {
    display: flex;
    align-items: center;
    gap: 0.6rem;
    height: 1.8rem;
    padding: 0 0.9rem 0 1.25rem;
    border-bottom: 1px solid var(--line);
    font-size: 12.5px;
    white-space: nowrap;
  }
  h1 {
    flex: 1;
    margin: 0;
    font-size: inherit;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  button {
    padding-block: 0;
  }
  a {
    color: var(--accent);
  }
  /* The ID makes these rules stronger than those of the parts. */
  :global {
    .embedded {
      font-size: 12px;
      overflow: hidden;
    }
    .embedded #app {
      height: calc(100% - 1.8rem);
      overflow: auto;
      .page > header,
      .legend .image {
        display: none;
      }
    }
    @media (min-width: 520.1px) {
      .embedded #app {
        main {
          grid-template-columns: minmax(0, 1fr) auto;
          grid-template-rows: minmax(0, 1fr) auto 22%;
        }
        .page:not(.reading) .right {
          width: 31vw;
        }
        .reading .head,
        .reader .bar strong {
          display: none;
        }
        .head {
          padding-block: 0;
        }
        .legend .new {
          display: none;
        }
        .lesson {
          padding: 0.4rem 0.8rem;
          font-size: 12px;
        }
        .lesson .place {
          display: none;
        }
      }
      .embedded:not(.aside) #app .right {
        display: none;
      }
    }
  }
</style>
