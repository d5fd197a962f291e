<script lang="ts">
  /** The people and their requests. A request ends at the edge of a card, where the task that answers it pulses. */
  import type { Requests } from "../../core";
  import { projector } from "../../frame/projector.svelte";
  import type { Drawing } from "../drawing.svelte";
  import { pathOf } from "../layout/geometry";
  import { placed } from "../place";
  import { isStill } from "../wires/flights";
  import { texts } from "../texts";
  import Client from "./Client.svelte";
  import { Dots } from "./stream";
  import { fortuneOf, Roads, trafficOf } from "./traffic";

  let { drawing }: { drawing: Drawing } = $props();

  /** After a longer pause between two frames, the dots do not jump ahead. */
  const FRAME_MS_MAX = 100;
  /** Each drawing makes the browser go through the whole picture, so a crowded one gets thirty in a second. */
  const CROWDED_FRAME_MS = 30;
  const CROWDED_NODE_COUNT = 16;

  let { player, plan } = $derived(drawing);
  let roads = $derived(new Roads(plan, drawing.seats));
  let isMoving = $derived(player.isPlaying && !isStill());

  /** If the plan has no room for all clients, those whose requests fail come first. */
  let clients = $derived.by(() => {
    const harm = (requests: Requests) => Math.sign(fortuneOf(requests).failed);
    const isCrowded = player.requests.length > plan.clients.length;
    const ordered = isCrowded ? player.requests.toSorted((a, b) => harm(b) - harm(a)) : player.requests;

    return plan.clients.flatMap((rect, index) => {
      const requests = ordered[index];
      return requests ? { rect, requests, ...trafficOf(drawing, roads, requests, rect) } : [];
    });
  });

  const dots = new Dots();
  let canvas: HTMLCanvasElement | undefined = $state();

  function draw() {
    const context = canvas?.getContext("2d");
    if (!canvas || !context) return;

    const ratio = plan.scale * projector.zoom * (devicePixelRatio || 1);
    const width = Math.round(plan.width * ratio);
    const height = Math.round(plan.height * ratio);
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });

    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.clearRect(0, 0, plan.width, plan.height);
    dots.draw(context);
  }

  let drawnPlan: typeof plan | undefined;
  $effect(() => {
    const streams = clients.flatMap((client) => client.streams);
    dots.follow(streams, player.motion === "jump" || isStill() || plan !== drawnPlan);
    dots.discardEnded((task) => player.running.has(task));
    drawnPlan = plan;

    if (!isMoving) draw();
  });

  $effect(() => {
    if (!isMoving) return;

    let last = performance.now();
    let isBlank = false;
    let request = requestAnimationFrame(function move(now) {
      request = requestAnimationFrame(move);
      if (plan.seats.size >= CROWDED_NODE_COUNT && now - last < CROWDED_FRAME_MS) return;

      // The first frame can have begun before this effect.
      const passedMs = Math.min(FRAME_MS_MAX, Math.max(0, now - last));
      dots.pass((passedMs / 1000) * Math.min(1, player.clock.speed));
      last = now;

      if (!isBlank || dots.count > 0) draw();
      isBlank = dots.count === 0;
    });
    return () => cancelAnimationFrame(request);
  });
</script>

<svg class="layer" aria-hidden="true">
  {#each clients as { bands, hops, crosses, barrier }, index (index)}
    {#each bands as [path, state] (path)}
      <path class="band {state}" d={path}><title>{texts.about.band}</title></path>
      {#if state === "queues"}<path class="queue" d={path} />{/if}
    {/each}
    {#each hops as [path, state] (path)}
      <path class="hop {state}" d={path}><title>{texts.about[state === "fails" ? "deadEnd" : "hop"]}</title></path>
    {/each}
    {#if barrier}
      <path class="band fails" d={pathOf([barrier.start, barrier.turn])} />
      <path class="barrier" d="M{barrier.turn.x - 30} {barrier.turn.y}h60" />
    {/if}
    {#each crosses as { x, y }, place (place)}<path class="cross" d="M{x - 4} {y - 4}l8 8m0-8-8 8" />{/each}
  {/each}
</svg>
<canvas class="layer" bind:this={canvas} aria-hidden="true"></canvas>

{#each clients as { rect, requests }, index (index)}
  <div {@attach placed(rect)}><Client {player} {requests} /></div>
{/each}

<style>
  .band {
    fill: none;
    stroke: var(--band);
    stroke-width: 11;
    stroke-linejoin: round;
  }
  .band,
  .hop {
    pointer-events: stroke;
  }
  .band:not(.answers) {
    stroke: var(--down-wash);
  }
  .queue,
  .hop {
    fill: none;
    stroke: var(--faint);
    stroke-width: 1.5;
    stroke-dasharray: 4 3;
  }
  .hop.fails {
    stroke: var(--down);
    stroke-width: 2;
  }
  .queue {
    stroke: var(--down);
    stroke-width: 7;
    stroke-dasharray: 1.5 4;
  }
  .barrier,
  .cross {
    stroke: var(--down);
    stroke-width: 2.5;
    stroke-linecap: round;
  }
  .barrier {
    stroke-width: 4.5;
  }
</style>
