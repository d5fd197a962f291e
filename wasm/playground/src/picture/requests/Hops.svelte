<script lang="ts">
  /** The way of one request on the map: into its entry node, and from there to the task. */
  import type { RequestSight } from "../../core";
  import { box, type Places } from "../../places";
  import { toTask } from "../layout/routes";
  import type { Point } from "./stream";
  import type { Task } from "../../simulation/tasks";
  import { hasFailed, lastHop } from "../nodes/marks";

  interface Props {
    request: RequestSight;
    map: HTMLElement;
    places: Places;
    /** The tasks on the map, by ID. */
    tasks: Map<number, Task>;
  }
  let { request, map, places, tasks }: Props = $props();

  /** Where `toTask` leaves a card: so far below its top, in letters. */
  const ENTRY_EM = 1.5;

  let radius = $derived(Math.min(11, places.fontSize * 0.68));
  let door = $derived.by(() => {
    const card = places.cards.get(request.entry ?? -1);
    return card && { x: card.left, y: card.top + ENTRY_EM * places.fontSize };
  });
  let way = $state.raw<Point[]>([]);
  let end = $derived(way.at(-1));
  let isFailure = $derived(hasFailed(request));

  // The task is measured after its card has been drawn.
  $effect(() => {
    void tasks;
    const { receiver, entry } = request;
    const card = places.cards.get(receiver?.node ?? -1);
    if (!receiver || receiver.node === null || !card) return void (way = []);
    const icon = map.querySelector(`[data-task="${receiver.task}"] i`);
    // A task that has gone and a standalone container have no icon: the way ends at the foot of their card.
    const goal = icon ? box(map, icon) : { ...card, top: card.top + card.height - 2 * radius, height: 0 };
    const y = goal.top + goal.height / 2;
    const between = entry === null || entry === receiver.node ? [] : toTask(places, entry, receiver.node, goal);
    // Requests of clients come to every card from above; this one need not, where it comes from below.
    const isUpward = door !== undefined && door.y > card.top + card.height;
    const corners = between.slice(0, -1).filter((point) => !isUpward || point.y > card.top);
    // It ends at the edge of the card, where it hides no name.
    way = [...(door ? [door] : []), ...corners, { x: card.left, y }];
  });
</script>

{#snippet hop({ x, y }: Point, text: string | number, isBad: boolean)}
  <g class:failed={isBad} transform="translate({x} {y})">
    <circle r={radius} /><text font-size={radius * 1.35}>{text}</text>
  </g>
{/snippet}

<svg class="hops" aria-hidden="true">
  {#if end}<path class:failed={isFailure} d="M{way.map(({ x, y }) => `${x} ${y}`).join('L')}" />{/if}
  {#if door}{@render hop(door, isFailure && !end ? "✗" : 1, isFailure && !end)}{/if}
  {#if end}{@render hop(end, isFailure ? "✗" : lastHop(request), isFailure)}{/if}
</svg>

<style>
  svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    z-index: 4;
    pointer-events: none;
    color: var(--accent);
  }
  .failed {
    color: var(--trouble);
  }
  path {
    fill: none;
    stroke: currentColor;
    stroke-width: 3;
    stroke-linejoin: round;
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
