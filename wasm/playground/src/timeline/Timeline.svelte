<script lang="ts">
  /** The button that plays, a thin lane for each swarm, and the speed. */
  import { t } from "../messages";
  import { SPEEDS } from "../simulation/clock.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { painted } from "../simulation/sim";

  let { player, hasLanes }: { player: Player; hasLanes: boolean } = $props();

  /** What lies ahead is known only after the first picture, which need not wait for empty lanes. */
  const lanesPart = painted.then(() => import("./Lanes.svelte"));

  let label = $derived(player.isPlaying ? t.pause : t.play);
</script>

<div class="timeline" style:--lanes={player.experiment?.columns.length ?? 1}>
  <button class="outlined" aria-label={label} title={label} onclick={() => player.clock.toggle()}>
    <svg width="14" height="14" viewBox="0 0 16 16" aria-hidden="true">
      <path d={player.isPlaying ? "M3 2h3.5v12H3zM9.5 2H13v12H9.5z" : "M4 1.5 15 8 4 14.5z"} />
    </svg>
  </button>
  {#await lanesPart then { default: Lanes }}{#if hasLanes}<Lanes {player} />{/if}{/await}
  <select aria-label={t.speed} title={t.speed} bind:value={player.clock.speed}>
    {#each SPEEDS as speed (speed)}<option value={speed}>{speed}×</option>{/each}
  </select>
</div>

<style>
  .timeline {
    --lane: 15px;
    --words: 20px;
    display: flex;
    align-items: center;
    gap: 10px;
    height: calc(var(--words) + var(--lanes) * var(--lane) + 5px);
    padding: 0 4px 0 13px;
    font-size: 12px;
  }
  button {
    flex: none;
    display: grid;
    place-items: center;
    width: 30px;
    height: 30px;
    padding: 0;
    border-radius: 50%;
  }
  path {
    fill: currentColor;
  }
  select {
    margin-left: auto;
    padding-inline: 0;
    appearance: none;
    color: var(--accent);
    text-align: center;
    cursor: pointer;
  }
</style>
