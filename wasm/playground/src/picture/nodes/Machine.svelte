<script lang="ts">
  /** A machine outside of the swarm, at the seat that it gets when it joins. */
  import { joinLine, perform } from "../../build/actions";
  import { t } from "../../messages";
  import type { Player } from "../../simulation/player.svelte";
  import type { Seat } from "../layout/plan";
  import { placed } from "../place";

  let { player, name, seat }: { player: Player; name: string; seat: Seat } = $props();

  let isStopped = $derived(player.view?.stopped_machines.includes(name));
  let status = $derived(isStopped ? t.isStopped : t.joins);
  let isSmall = $derived(seat.detail.isSmall);
</script>

<div class="machine" class:small={isSmall} title="{name}: {status}" {@attach placed(seat.card)}>
  <strong class="clipped" class:hidden={!seat.detail.hasNodeNames}>{name}</strong>
  <span class="clipped muted" class:hidden={isSmall}>{status}</span>
  {#if player.canChange && !isStopped}
    <button class="outlined" title="join {name}" aria-label={t.join} onclick={() => perform(player, joinLine(name))}>
      {seat.detail.hasNodeNames ? t.join : "+"}
    </button>
  {/if}
</div>

<style>
  .machine {
    display: grid;
    align-content: start;
    padding: 5px 7px 0;
    border: 1px dashed var(--faint);
    border-radius: 10px;
    font-size: 13px;
  }
  .machine:not(.small) strong {
    font-size: 15px;
  }
  button {
    position: absolute;
    bottom: -11px;
    left: 50%;
    translate: -50%;
    padding: 1px 6px;
    background: var(--raised);
    color: var(--accent);
    white-space: nowrap;
  }
</style>
