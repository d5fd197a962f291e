<script lang="ts">
  /**
   * A heart on each wire over which heartbeats arrive, and a sign on the others. A heart takes one period from its node
   * to the leader, so a still picture shows it too.
   */
  import { isStill } from "./flights";
  import { way, type Point } from "../requests/stream";
  import { cut } from "./cuts";
  import CutSign from "./CutSign.svelte";
  import type { Scene } from "../scene.svelte";
  import { texts } from "../texts";

  /** Each wire leads from the node `hub` to the node `id`. */
  let { scene, hub, wires }: { scene: Scene; hub: number; wires: { id: number; points: Point[] }[] } = $props();

  const HEART = "M0 6C-10-1-6-9 0-3.5 6-9 10-1 0 6Z";
  /** The nodes do not beat in step. Multiples of this share lie far apart. */
  const PHASE = 0.382;
  /** With more wires, their words would overlap. */
  const WORDED_COUNT_MAX = 5;

  let { loop, view, frame } = $derived(scene.player);
  let ways = $derived(wires.map(({ id, points }) => ({ id, at: way(points), isCut: cut(view?.cuts ?? [], hub, id) })));
  let beats = $derived((frame?.now ?? 0) / (loop?.heartbeat_period_ns || Infinity));
</script>

{#each ways as { id, at, isCut } (id)}
  {@const state = loop?.heartbeats.find(({ node }) => node === id)?.state}
  {#if isCut}<CutSign cut={isCut} at={at(0.7)} />
  {:else if state && !scene.messages.some(({ kind, to }) => kind !== "assignment" || to === id)}
    {@const { x, y } = at(state === "beating" && !isStill() ? 0.95 - 0.9 * ((beats + id * PHASE) % 1) : 0.7)}
    <g class="heartbeat {state}" data-from={id} transform="translate({x.toFixed(1)} {y.toFixed(1)})">
      <path d={state === "silent" ? `${HEART}M-8 7 8-8` : HEART} />
      {#if state === "silent" && loop?.leader !== null && ways.length <= WORDED_COUNT_MAX}
        <text x="12">{texts.silent}</text>
      {/if}
    </g>
  {/if}
{/each}

<style>
  g {
    color: var(--good);
  }
  .silent {
    color: var(--trouble);
  }
  path {
    fill: var(--paper);
    stroke: currentColor;
    stroke-width: 1.5;
    scale: 1.15;
  }
  .beating path {
    fill: currentColor;
  }
  text {
    fill: currentColor;
    stroke: var(--paper);
    stroke-width: 5;
    paint-order: stroke;
    dominant-baseline: central;
    font-size: max(var(--least), 0.8em);
  }
</style>
