<script lang="ts">
  /** Votes and assignments. At a stop each has an arrow that stays, so the still picture says what the motion said. */
  import { untrack } from "svelte";
  import type { WireMessage } from "../../core";
  import { preferences } from "../../frame/preferences.svelte";
  import { colour } from "../palette";
  import { way, type Point } from "../requests/stream";
  import { taskName } from "../../simulation/tasks";
  import { pathOf, type Wiring } from "../../wires";
  import { fly } from "./flights";
  import { covers, type Scene } from "../scene.svelte";
  import { texts } from "../texts";

  let { scene, wire }: { scene: Scene; wire: Wiring } = $props();

  /** More messages at once only get their arrows, and more arrows have no words. */
  const [FLIGHT_COUNT_MAX, WORDED_COUNT_MAX] = [24, 6];
  /** An arrow names so many tasks, and counts more. */
  const NAME_COUNT_MAX = 2;
  /** In pixels: the length of a short arrow, and the room that its words may need. */
  const [SHORT_LENGTH, LABEL_WIDTH] = [330, 220];
  const FLIGHT_MS = 1_100;
  const COLOURS = { vote_request: "var(--accent)", vote: "var(--good)", refusal: "var(--down)" };

  let { player } = $derived(scene);
  let overlay: HTMLElement | undefined = $state();
  let width = $state(0);

  const taskOf = ({ task }: WireMessage) => player.tasks.find(({ id }) => id === task);
  const colourOf = (it: WireMessage) =>
    it.kind === "assignment" ? colour(taskOf(it)?.service ?? null) : COLOURS[it.kind];

  function label(all: [WireMessage, ...WireMessage[]]): string {
    const { kind } = all[0];
    if (kind !== "assignment") return texts[kind];
    if (all.length > (width < 3 * LABEL_WIDTH ? 1 : NAME_COUNT_MAX)) return texts.assignments(all.length);
    const tasks = all.flatMap((one) => taskOf(one) ?? []);
    return texts.assignment(tasks.map((one) => taskName(one, player.serviceNames)).join(", "));
  }

  /** Returns a place beside an arrow that is so short that its words would cover it. */
  function beside(start: Point, tip: Point, points: Point[]) {
    const [left, right] = [Math.min(...points.map(({ x }) => x)), Math.max(...points.map(({ x }) => x))];
    if (start.y === tip.y || right - left + Math.abs(tip.y - start.y) > SHORT_LENGTH) return undefined;
    const isLeft = tip.x < start.x ? left > LABEL_WIDTH : width - right < Math.min(left - 1, LABEL_WIDTH);
    return { x: isLeft ? left : right, y: (start.y + tip.y) / 2, side: isLeft ? "left" : "right" };
  }

  let arrows = $derived.by(() => {
    const groups: Record<string, [WireMessage, ...WireMessage[]]> = {};
    for (const one of scene.messages) {
      const key = `${one.kind} ${one.from} ${one.to}`;
      if (!groups[key]?.push(one)) groups[key] = [one];
    }
    return Object.entries(groups).flatMap(([key, all]) => {
      const points = wire(all[0].from, all[0].to);
      if (points.length < 2) return [];
      const at = way(points);
      const [start, before, tip] = [at(0), at(0.94), at(1)];
      const head = `translate(${tip.x} ${tip.y}) rotate(${(Math.atan2(tip.y - before.y, tip.x - before.x) * 180) / Math.PI})`;
      const isAnswer = all[0].kind === "vote" || all[0].kind === "refusal";
      // The wires meet at the leader or the candidate, so the words stand nearer to the other end.
      const place = beside(start, tip, points) ?? { ...at(isAnswer ? 0.35 : 0.65), side: "" };
      return [{ key, path: pathOf(points), head, place, colour: colourOf(all[0]), text: label(all) }];
    });
  });

  function launch(messages: WireMessage[], delayMs: number, duration: number): Animation[] {
    if (!overlay || messages.length === 0 || messages.length > FLIGHT_COUNT_MAX) return [];
    const flights = messages.map((message) => ({
      message,
      wire: wire(message.from, message.to),
      colour: colourOf(message),
    }));
    return fly(overlay, flights, delayMs, duration);
  }

  $effect(() => scene.follow());

  $effect(() => {
    if (!scene.stop) return;
    const animations = untrack(() => launch(scene.messages, scene.delayMs, FLIGHT_MS));
    return () => animations.forEach((one) => one.cancel());
  });

  // Messages at which the clock does not stop fly as it passes them.
  let before = Infinity;
  $effect(() => {
    const [from, to] = [before, (before = player.frame?.now ?? 0)];
    if (player.motion !== "flow") return;
    untrack(() => {
      const stops = preferences.playsThrough || player.isLesson ? [] : player.stops;
      const passed = (player.ahead?.messages ?? []).filter(({ at_ns }) => from < at_ns && at_ns <= to);
      const unstopped = passed.filter((one) => !stops.some((stop) => stop.scene && covers(stop, one)));
      launch(unstopped, 0, FLIGHT_MS / Math.max(1, Math.sqrt(player.clock.speed)));
    });
  });
</script>

<div class="messages" bind:this={overlay} bind:clientWidth={width} aria-hidden="true" style:--delay="{scene.delayMs}ms">
  <svg class:many={arrows.length > WORDED_COUNT_MAX}>
    {#each arrows as { key, path, head, colour } (key)}
      <g class="arrow" data-message={key} style:color={colour}>
        <path d={path} fill="none" /><path d="M0 0-14-6-10 0-14 6Z" transform={head} />
      </g>
    {/each}
  </svg>
  {#each arrows.length > WORDED_COUNT_MAX ? [] : arrows as { key, place, colour, text } (key)}
    <span class={place.side} style:left="{place.x}px" style:top="{place.y}px" style:border-color={colour}>{text}</span>
  {/each}
</div>

<style>
  .messages,
  svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    pointer-events: none;
    overflow: hidden;
  }
  svg {
    z-index: 2;
    fill: currentColor;
    stroke-width: 3;
  }
  .many {
    stroke-width: 1;
    opacity: 0.4;
  }
  .arrow {
    stroke: currentColor;
    stroke-linejoin: round;
  }
  .arrow,
  span {
    animation: appear 0.3s var(--delay) backwards;
  }
  span {
    position: absolute;
    z-index: 4;
    translate: -50% -50%;
    padding: 0 0.5em;
    border: 2px solid;
    border-radius: 1em;
    background: var(--raised);
    font-size: max(12px, var(--least), 0.7em);
    font-weight: 600;
    line-height: 1.25;
    white-space: nowrap;
  }
  .left {
    translate: calc(-100% - 8px) -50%;
  }
  .right {
    translate: 8px -50%;
  }
  .messages :global(i) {
    position: absolute;
    z-index: 4;
    width: 1.3em;
    height: 1.3em;
    border-radius: 50%;
    box-shadow: 0 0 0 2px var(--paper);
    color: var(--paper);
    font: 700 1em/1.3 var(--sans);
    text-align: center;
    offset-rotate: 0deg;
  }
  @keyframes appear {
    from {
      opacity: 0;
    }
  }
</style>
