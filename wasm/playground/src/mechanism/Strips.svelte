<script lang="ts">
  /** A line beside the picture for each thing that is going on. */
  import Quorum from "../sheet/services/Quorum.svelte";
  import Request from "../sheet/Request.svelte";
  import type { Sight } from "../picture/sight.svelte";
  import { texts } from "../messages/mechanism";
  import Update from "../sheet/services/Update.svelte";
  import Wanted from "../lessons/Wanted.svelte";

  let { sight }: { sight: Sight } = $props();

  /** More updates at once would leave no room for the picture. The list of services names the others. */
  const UPDATE_COUNT_MAX = 3;

  let { quorum, updates, networks } = $derived(sight.facts);

  // A clock that stands brings no frame with the facts.
  $effect(() => {
    const { player } = sight;
    if (player.frame?.mechanism !== null) return;
    void player.sim.ask("mechanism", player.frame.now).then((text) => (player.lateMechanism = text));
  });
</script>

<div class="strips" role="group" aria-label={texts.mechanism}>
  <Wanted player={sight.player} />
  {#if quorum && (quorum.voters.length > 1 || quorum.state !== "held")}<Quorum {sight} {quorum} />{/if}
  {#each updates.slice(0, UPDATE_COUNT_MAX) as update (update.service)}<Update player={sight.player} {update} />{/each}
  {#if sight.request}<Request {sight} request={sight.request} />{/if}
  {#if networks.length > 0}
    <p class="networks">
      <span class="muted">{texts.networks}</span>
      {#each networks as { name, subnet } (name)}
        {@const isMarked = sight.network === name}
        <button
          aria-pressed={isMarked}
          title={texts.networkAbout}
          onclick={() => (sight.network = isMarked ? null : name)}
        >
          {name} <span class="muted">{subnet}</span>
        </button>
      {/each}
    </p>
  {/if}
</div>

<style>
  .strips {
    padding: 0 0.9rem 0 1.25rem;
    font-size: max(var(--least), var(--strip, 13px));
    font-variant-numeric: tabular-nums;
  }
  .networks {
    display: flex;
    align-items: center;
    gap: 0.5em;
    margin: 0.2em 0 0;
    overflow-x: auto;
    white-space: nowrap;
  }
  button {
    padding: 0.15em 0.6em;
    border: 1px solid var(--line-strong);
    border-radius: 1em;
  }
  [aria-pressed="true"] {
    border-color: var(--accent);
    box-shadow: inset 0 0 0 1px var(--accent);
  }
  @media (max-width: 1000px) {
    .strips {
      padding-right: 1.25rem;
    }
  }
</style>
