<script lang="ts">
  /** The way of one request in the picture: into its entry node, and from there through the mesh to the task. */
  import type { RequestSight } from "../../core";
  import type { Drawing } from "../drawing.svelte";
  import { footOf, pathOf, swing, type Point } from "../layout/geometry";
  import { hopPath } from "../layout/routes";
  import { hasFailed, lastHop } from "../nodes/marks";

  let { drawing, request }: { drawing: Drawing; request: RequestSight } = $props();

  const RADIUS = 10;

  let door = $derived(drawing.seats.get(request.entry ?? -1));
  let host = $derived(drawing.seats.get(request.receiver?.node ?? -1));
  let isFailure = $derived(hasFailed(request));

  let points = $derived.by((): Point[] => {
    if (!door || !host) return [door, host].flatMap((seat) => (seat ? footOf(seat.card) : []));

    const hasOwnWires = door.card === door.dock && host.card === host.dock;
    if (door !== host && hasOwnWires) return hopPath(drawing.plan, door, host);

    // The two ends stand apart, also on the same card.
    const start = footOf(door.card);
    const end = footOf(host.card);
    const level = Math.max(start.y, end.y) + 2 * RADIUS;
    return swing({ ...start, x: start.x - 2 * RADIUS }, { ...end, x: end.x + 2 * RADIUS }, level);
  });
</script>

{#snippet hop(at: Point | undefined, number: number, isEnd: boolean)}
  {#if at}
    <g class:failed={isFailure && isEnd} transform="translate({at.x} {at.y})">
      <circle r={RADIUS} /><text>{isFailure && isEnd ? "✗" : number}</text>
    </g>
  {/if}
{/snippet}

<svg class="hops layer" aria-hidden="true">
  <path class:failed={isFailure} d={pathOf(points)} />
  {#if door}{@render hop(points[0], 1, !host)}{/if}
  {#if host}{@render hop(points.at(-1), lastHop(request), true)}{/if}
</svg>

<style>
  svg {
    z-index: 5;
    color: var(--accent);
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
