<script lang="ts">
  /** The clock with its buttons, and the chart of the run. */
  import { SPEEDS } from "../simulation/clock.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { clock } from "../messages/format";
  import { t } from "../messages";
  import { painted } from "../simulation/sim";
  import Icon, { type Sign } from "../parts/Icon.svelte";

  let { player, hasChart }: { player: Player; hasChart: boolean } = $props();

  /** The data of the chart arrives after the first picture, which need not wait for an empty chart. */
  const chartPart = painted.then(() => import("./Lanes.svelte"));
</script>

{#snippet button(sign: Sign, label: string, act: () => void)}
  {@const isMain = sign === "play" || sign === "pause"}
  <button class="sign" class:play={isMain} class:extra={!isMain} onclick={act} aria-label={label} title={label}>
    <Icon {sign} />
  </button>
{/snippet}

<div class="strip">
  <div class="bar">
    {@render button("start", t.toStart, () => player.clock.seek(0))}
    {@render button("previous", t.previous, () => player.clock.step(-1))}
    {@render button(player.isPlaying ? "pause" : "play", player.isPlaying ? t.pause : t.play, () =>
      player.clock.toggle(),
    )}
    {@render button("next", t.next, () => player.clock.step(1))}
    <label class="speed extra">
      <span class="hidden">{t.speed}</span>
      <select bind:value={player.clock.speed}>
        {#each SPEEDS as speed (speed)}<option value={speed}>{speed}×</option>{/each}
      </select>
    </label>
    <output class="mono clock" aria-label={t.moment}>{clock(player.now, 3)}</output>
  </div>
  {#await chartPart then { default: Chart }}{#if hasChart}<Chart {player} />{/if}{/await}
</div>

<style>
  .strip {
    display: flex;
    align-items: center;
  }
  .bar {
    flex: none;
    display: grid;
    grid-template-columns: repeat(4, auto);
    align-items: center;
    justify-content: start;
    gap: 0.1rem;
    padding: 0.3rem 0.2rem 0.3rem 0.9rem;
  }
  .sign {
    width: 2rem;
    height: 1.9rem;
    padding: 0;
    display: inline-grid;
    place-items: center;
  }
  .play {
    background: var(--accent);
    color: var(--accent-ink);
    border-radius: 50%;
    width: 1.95rem;
    margin: 0 0.15rem;
  }
  .play:hover {
    background: color-mix(in srgb, var(--accent) 85%, var(--ink)) !important;
  }
  .speed {
    grid-column: 1 / 3;
  }
  .speed select {
    padding-block: 0.1rem;
    color: var(--muted);
  }
  .clock {
    grid-column: 3 / 5;
    font-size: 14px;
    min-width: 5.6rem;
    text-align: right;
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }
  @media (max-width: 1000px) {
    .strip {
      display: block;
    }
    .bar {
      display: flex;
      padding-block: 0.3rem 0;
    }
    .clock {
      margin-left: 0.6rem;
    }
  }
</style>
