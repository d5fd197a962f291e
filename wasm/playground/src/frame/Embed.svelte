<script lang="ts">
  /** What stands in place of the header inside another page. */
  import { untrack } from "svelte";
  import { addressOf, link } from "../works/link";
  import { t } from "../messages";
  import type { Opened } from "../works/opened.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { shownTitle } from "../examples/scenarios";
  import { texts } from "../works/texts";

  let { player, opened }: { player: Player; opened: Opened } = $props();

  let hasOpened = false;

  // A stack is mostly shared from its review, before its cluster has run. A reader is to see it deployed.
  $effect(() => {
    if (hasOpened || !opened.isReady || !player.ahead?.complete) return;
    hasOpened = true;

    const deployedAt = player.stops.at(-1)?.at_ns ?? 0;
    if (opened.stack && player.now === 0) untrack(() => player.clock.seek(deployedAt));
  });

  /** Nothing is saved here, so the whole page gets what the reader has typed. */
  async function openWhole(event: MouseEvent) {
    if (player.changes === 0) return;
    event.preventDefault();

    const { withValues } = await link(player, opened);
    open(addressOf(withValues), "_blank", "noopener");
  }
</script>

<header>
  <h1>{opened.course?.current?.title ?? shownTitle(opened.title || t.name)}</h1>
  <button disabled={!player.history?.undoCount} onclick={() => player.type("undo")}>{t.undo}</button>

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
  :global(html.embedded) {
    font-size: 13px;
    overflow: hidden;
  }
  :global(.embedded #app) {
    height: calc(100% - 1.8rem);
    overflow: auto;
  }
</style>
