<script lang="ts">
  /** Votes and assignments. At a stop each has an arrow that stays, so the still picture says what the motion said. */
  import { untrack } from "svelte";
  import type { WireMessage } from "../../core";
  import { preferences } from "../../frame/preferences.svelte";
  import type { Player } from "../../simulation/player.svelte";
  import type { Drawing } from "../drawing.svelte";
  import { pathOf } from "../layout/geometry";
  import { covers } from "../scene.svelte";
  import { arrowsOf, headOf, labelOf, liveryOfMessage, type Wiring } from "./arrows";
  import { fly, isStill } from "./flights";

  /** The cells of a large cluster have wires, but no `drawing`. */
  let { player, wire, drawing }: { player: Player; wire: Wiring; drawing?: Drawing } = $props();

  /** More messages at once only get their arrows. */
  const FLIGHT_COUNT_MAX = 24;
  /** More arrows are drawn thin. */
  const BOLD_COUNT_MAX = 8;
  const FLIGHT_MS = 1_100;

  let { scene } = $derived(player);
  let arrows = $derived(arrowsOf(scene.messages, wire));
  let overlay: HTMLElement | undefined = $state();

  function launch(messages: WireMessage[], delayMs: number, duration: number): Animation[] {
    if (!overlay || isStill() || messages.length > FLIGHT_COUNT_MAX) return [];

    // An assignment begins in the leader's slot, never at the task that it replaces.
    const flights = messages.map((message) => {
      const points = [drawing?.slotOf(message.task), ...wire(message.from, message.to), drawing?.markOf(message.task)];
      return {
        message,
        points: points.filter((point) => point !== undefined),
        livery: liveryOfMessage(player, message),
      };
    });
    return fly(overlay, flights, delayMs, duration);
  }

  $effect(() => scene.follow());

  $effect(() => {
    if (!scene.stop) return;
    const animations = untrack(() => launch(scene.messages, scene.delayMs, FLIGHT_MS));
    return () => animations.forEach((animation) => animation.cancel());
  });

  /** Messages at which the clock does not wait fly as it passes them. */
  function launchPassed(from: number, to: number) {
    const halts = preferences.playsThrough || player.isLesson ? [] : player.halts;
    const passed = (player.ahead?.messages ?? [])
      .filter(({ at_ns }) => from < at_ns && at_ns <= to)
      .filter((message) => !halts.some((halt) => halt.scene && covers(halt, message)));
    launch(passed, 0, FLIGHT_MS / Math.max(1, Math.sqrt(player.clock.speed)));
  }

  let lastMoment = Infinity;
  $effect(() => {
    const now = player.frame?.now ?? 0;
    if (player.motion === "flow") untrack(() => launchPassed(lastMoment, now));
    lastMoment = now;
  });
</script>

<div class="messages layer" bind:this={overlay} aria-hidden="true" style:--delay="{scene.delayMs}ms">
  {#each arrows as arrow (JSON.stringify(arrow.messages[0]))}
    {@const { colour } = liveryOfMessage(player, arrow.messages[0])}
    {@const label = drawing && labelOf(drawing, arrow)}
    <svg class="arrow layer" class:thin={arrows.length > BOLD_COUNT_MAX} style:stroke={colour}>
      <path d={pathOf(arrow.points)} />
      <path d="M-9-6-1 0-9 6" transform={headOf(arrow)} />
    </svg>
    {#if label}
      <span style:left="{label.x}px" style:top="{label.y}px" style:border-color={colour}>{label.text}</span>
    {/if}
  {/each}
</div>

<style>
  .arrow {
    z-index: 1;
    fill: none;
    stroke-width: 3;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .thin {
    stroke-width: 1;
    opacity: 0.5;
  }
  .arrow,
  span {
    animation: appear 0.3s var(--delay) backwards;
  }
  span {
    position: absolute;
    z-index: 4;
    translate: -50% -50%;
    padding: 0 6px;
    border: 1.5px solid;
    border-radius: 10px;
    background: var(--raised);
    font-size: 13px;
    font-weight: 700;
    line-height: 16px;
    white-space: nowrap;
  }
  .messages :global(i) {
    position: absolute;
    top: -9px;
    left: -9px;
    z-index: 5;
    width: 18px;
    height: 18px;
    box-shadow: 0 0 0 2px var(--paper);
    color: var(--paper);
    font: 700 13px/18px var(--sans);
    text-align: center;
  }
</style>
