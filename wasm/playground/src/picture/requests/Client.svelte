<script lang="ts">
  import type { Player } from "../../simulation/player.svelte";
  import type { Requests } from "../../core";
  import { clock } from "../../messages/format";
  import { failures, t } from "../../messages";
  let { player, worth = 0 }: { player: Player; worth?: number } = $props();

  /** How many of the second are still waiting for an answer. */
  const open = (one: Requests) =>
    one.ways.filter((way) => way.fate === "open").reduce((sum, way) => sum + way.count, 0);
  let now = $derived(player.frame?.now ?? 0);
</script>

{#each player.requests as one, index (index)}
  {@const failed = failures(one.counts)}
  <div class="client" data-client={index} aria-label={t.clientAbout(one.client, one.to)} role="group">
    <strong>{one.client}</strong>
    <span class="muted mono">→ {one.on === null ? ":" : ""}{one.to}</span>
    <span class="counts">
      {#if now < one.begins_ns}<span class="muted">{t.beginsAt(clock(one.begins_ns, 0))}</span>
      {:else}
        <span>{t.answered(one.counts.ok)}</span>
        {#if open(one) > 0}<span class="muted">{t.unanswered(open(one))}</span>{/if}
        {#each failed as [sign, words] (words)}<span class="failed">
            <span aria-hidden="true">{sign}</span>
            {words}
          </span>{/each}
      {/if}
    </span>
  </div>
{/each}
{#if worth > 1}<span class="muted worth">{t.worth(worth)}</span>{/if}

<style>
  .client {
    display: flex;
    flex-wrap: wrap;
    overflow-wrap: anywhere;
    gap: 0 0.5em;
    align-items: baseline;
    padding: 0.45em 0.8em;
    border: 1px solid var(--line-strong);
    border-radius: 1.3em;
    background: var(--paper);
    width: 13.5em;
    max-width: 100%;
  }
  .mono {
    font-size: max(var(--least), 0.92em);
  }
  .worth {
    font-size: max(var(--least), 0.92em);
    padding-left: 2.4em;
  }
  .counts {
    flex: 1 0 100%;
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.6em;
    font-size: max(var(--least), 0.92em);
    font-variant-numeric: tabular-nums;
  }
  .failed {
    color: var(--trouble);
    font-weight: 600;
  }
</style>
