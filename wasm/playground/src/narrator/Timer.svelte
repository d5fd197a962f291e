<script lang="ts">
  /** A wait of the swarm as a countdown. Its bar is full at the last stop. */
  import type { RunningTimer } from "../core";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";

  let { player, timer, label }: { player: Player; timer: RunningTimer; label: string } = $props();

  let left = $derived(Math.max(0, timer.until_ns - (player.frame?.now ?? 0)));
  let whole = $derived(Math.max(1, timer.until_ns - (player.stop?.at_ns ?? 0)));
</script>

<span class="wait" style:--part={(left / whole).toFixed(3)}>
  {label} <b>{t.narrator.left(Math.ceil(left / 1e9))}</b>
</span>

<style>
  .wait {
    display: inline-block;
    padding-bottom: 0.25em;
    background: linear-gradient(90deg, var(--drain-line) calc(var(--part) * 100%), var(--line) 0) bottom / 100% 0.25em
      no-repeat;
    color: var(--drain);
    font-variant-numeric: tabular-nums;
  }
  b {
    white-space: nowrap;
  }
</style>
