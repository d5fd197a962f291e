<script lang="ts">
  /** One request as one dot: into its entry node, through the mesh, and to the card of the task that gets it. */
  import { untrack } from "svelte";
  import type { RequestSight } from "../../core";
  import type { Drawing } from "../drawing.svelte";
  import { footOf, pathOf, type Point } from "../layout/geometry";
  import { hopPath } from "../layout/routes";
  import { hasFailed, lastHop } from "../nodes/marks";
  import { isStill, keyframesAlong } from "../wires/flights";

  let { drawing, request }: { drawing: Drawing; request: RequestSight } = $props();

  const RADIUS = 10;
  const TRAVEL_MS = 1_400;

  let door = $derived(drawing.seats.get(request.entry ?? -1));
  let host = $derived(drawing.seats.get(request.receiver?.node ?? -1));
  let isFailure = $derived(hasFailed(request));
  let sentAt = $derived(request.began_ns);

  /** From the entry node to that of the task. On one card, the two ends stand apart. */
  let hop = $derived.by((): Point[] => {
    const between = door && host ? hopPath(drawing.plan, door, host) : [];
    if (between.length > 0) return between;

    const feet = [door, host].flatMap((seat) => (seat ? footOf(seat.card) : []));
    return feet.map((foot, index) => ({ ...foot, x: foot.x + (feet.length - 1 - 2 * index) * 2 * RADIUS }));
  });

  let end = $derived(hop.at(-1));

  /** The dot travels once, in real time, since the request itself takes a few milliseconds. */
  function travel(dot: HTMLElement) {
    if (isStill()) return undefined;

    const flight = dot.animate(keyframesAlong(untrack(() => hop)), { duration: TRAVEL_MS, easing: "ease-in-out" });
    return () => flight.cancel();
  }
</script>

{#snippet station(at: Point | undefined, number: number, isEnd: boolean)}
  {#if at}
    <g class:failed={isFailure && isEnd} transform="translate({at.x} {at.y})">
      <circle r={RADIUS} /><text>{isFailure && isEnd ? "✗" : number}</text>
    </g>
  {/if}
{/snippet}

<svg class="hops layer" aria-hidden="true">
  <path class:failed={isFailure} d={pathOf(hop)} />
  {#if door}{@render station(hop[0], 1, !host)}{/if}
  {#if host}{@render station(hop.at(-1), lastHop(request), true)}{/if}
</svg>
{#key sentAt}
  {#if end}
    <i class="traveller" class:failed={isFailure} style:transform="translate({end.x}px, {end.y}px)" {@attach travel}
    ></i>
  {/if}
{/key}

<style>
  svg,
  i {
    z-index: 5;
    color: var(--accent);
  }
  i {
    position: absolute;
    top: -6px;
    left: -6px;
    /* The dot ends behind the number of its last station. */
    z-index: 4;
    width: 12px;
    height: 12px;
    border-radius: 50%;
    box-shadow: 0 0 0 2px var(--paper);
    background: currentColor;
    pointer-events: none;
  }
  .failed {
    color: var(--trouble);
  }
  path {
    fill: none;
    stroke: currentColor;
    stroke-width: 3;
  }
  path.failed {
    stroke-dasharray: 7 4;
  }
  circle {
    fill: currentColor;
  }
  text {
    fill: var(--paper);
    font-weight: 700;
    text-anchor: middle;
    dominant-baseline: central;
  }
</style>
