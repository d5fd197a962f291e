<script lang="ts">
  /**
   * The wires, with a heart on each over which heartbeats arrive and a broken one on the others. A heart takes one
   * period from its node to the leader, so it stands still when the clock does.
   */
  import type { Drawing } from "../drawing.svelte";
  import { texts } from "../texts";
  import CutSign from "./CutSign.svelte";
  import { isStill } from "./flights";
  import { CRACK, HEART, linksOf, type Link } from "./links";

  let { drawing }: { drawing: Drawing } = $props();

  /** The nodes do not beat in step. Multiples of this share lie far apart. */
  const PHASE = 0.382;
  /** A heart travels between these parts of its wire, which keeps it clear of both cards. */
  const START = 0.78;
  const END = 0.22;

  let { player } = $derived(drawing);
  let links = $derived(linksOf(drawing));
  let beats = $derived((player.frame?.now ?? 0) / (player.loop?.heartbeat_period_ns || Infinity));

  /** An arrow takes the place of the heart on its wire, and votes take that of all hearts. */
  const hasArrow = ({ nodes }: Link) =>
    player.scene.messages.some(({ kind, to }) => kind !== "assignment" || nodes.includes(to));

  /** A heart moves a few pixels in a second. In steps of half a pixel, most frames have nothing to paint. */
  const snapped = (length: number) => Math.round(2 * length) / 2;

  function transformOf({ at, state }: Link, index: number): string {
    const travels = state === "beating" && !isStill();
    const progress = (beats + index * PHASE) % 1;
    const { x, y } = at(travels ? START - (START - END) * progress : 0.5);
    return `translate(${snapped(x)} ${snapped(y)})`;
  }
</script>

<svg class="links layer" aria-hidden="true">
  {#each links as { path, state, cut }, index (index)}<path class="wire {cut ? 'silent' : state}" d={path} />{/each}

  {#each links as link, index (index)}
    {#if link.cut}
      <CutSign cut={link.cut} at={link.at(0.5)} />
    {:else if player.loop?.leader !== null && !hasArrow(link) && !(link.isBetweenManagers && link.state === "silent")}
      <g class="heartbeat {link.state}" transform={transformOf(link, index)}>
        <title>{link.state === "silent" ? texts.about.brokenHeart : texts.about.heart}</title>
        <path d={HEART} />
        {#if link.state === "silent"}
          <path class="crack" d={CRACK} />
          {#if link.hasRoomForWords}<text x="14">{texts.silent}</text>{/if}
        {/if}
      </g>
    {/if}
  {/each}
</svg>

<style>
  /* In a layer of their own, the moving hearts do not make the browser paint the cards again. */
  .links {
    will-change: transform;
  }
  .wire {
    fill: none;
    stroke: var(--line-strong);
    stroke-width: 1.4;
  }
  .wire:is(.idle, .silent) {
    stroke-dasharray: 4 4;
  }
  .wire.silent {
    stroke: var(--trouble);
  }
  .heartbeat {
    fill: var(--good);
    pointer-events: auto;
  }
  .heartbeat.connecting {
    fill: var(--paper);
    stroke: var(--good);
    stroke-width: 1.5;
  }
  .heartbeat.silent {
    fill: var(--trouble);
  }
  .crack {
    fill: none;
    stroke: var(--paper);
    stroke-width: 1.6;
  }
  text {
    stroke: var(--paper);
    stroke-width: 4;
    paint-order: stroke;
    dominant-baseline: central;
    font-size: 13px;
    font-weight: 700;
  }
</style>
