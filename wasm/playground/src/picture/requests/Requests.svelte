<script lang="ts">
  /** Requests as dots that move over the map. */
  import type { Player } from "../../simulation/player.svelte";
  import { colour } from "../palette";
  import type { Task } from "../../simulation/tasks";
  import { box, type Places } from "../../places";
  import { besideClient, toNode, toTask } from "../layout/routes";
  import { Dots, way, type Point, type Stream } from "./stream";

  interface Props {
    player: Player;
    map: HTMLElement | undefined;
    places: Places;
    /** The tasks on the map, by ID. */
    tasks: Map<number, Task>;
    /** How many requests a dot stands for; 0 if there is none. */
    worth: number;
  }
  let { player, map, places, tasks, worth = $bindable() }: Props = $props();

  let canvas: HTMLCanvasElement | undefined = $state();
  const dots = new Dots();
  const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  let isMoving = $derived(player.isPlaying && !reducedMotion.matches);

  /** The paths of the current layout. Measuring is slow, so a path is only made when a dot takes it. */
  let paths = $derived.by(() => {
    void [places, tasks];
    return new Map<string, Stream["at"]>();
  });
  const along = (key: string, points: () => Point[]) => (part: number) => {
    const path = paths.get(key) ?? way(points());
    paths.set(key, path);
    return path(part);
  };

  function route(client: number, entry: number, task: number | null): Point[] {
    const points = toNode(places, client, entry);
    const host = tasks.get(task ?? -1)?.node ?? null;
    const icon = map?.querySelector(`[data-task="${task}"] i`);
    return map && icon && host !== null ? [...points, ...toTask(places, entry, host, box(map, icon))] : points;
  }

  const streams = () =>
    player.requests.flatMap(({ ways, counts }, client) => {
      const shown = ways.filter(({ door }) => places.cards.has(door));
      const found = shown.map(({ door, task, fate, count }): Stream => {
        const key = `${client} ${door} ${task} ${fate}`;
        const at = along(key, () => route(client, door, task));
        return { key, task, end: fate, rate: count, colour: colour(tasks.get(task ?? -1)?.service ?? null), at };
      });
      const key = `${client} timed out`;
      const at = along(key, () => besideClient(places, client));
      if (counts.timed_out > 0) found.push({ key, end: "timed_out", rate: counts.timed_out, colour: "", at });
      return found;
    });

  /** For each client, the SVG path to each node. */
  let lines = $derived(
    places.clients.map((_, client) =>
      [...places.cards.keys()].map((node) => {
        const points = toNode(places, client, node).map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`);
        return { node, path: `M${points.join("L")}` };
      }),
    ),
  );
  let usedLines = $derived(
    player.requests
      .flatMap(({ ways }, client) => {
        const used = new Set(ways.map(({ door }) => door));
        return lines[client]?.filter(({ node }) => used.has(node)).map(({ path }) => path) ?? [];
      })
      .join(""),
  );

  function draw() {
    const context = canvas?.getContext("2d");
    if (!canvas || !context) return;
    const ratio = devicePixelRatio || 1;
    const [width, height] = [Math.round(places.width * ratio), Math.round(places.height * ratio)];
    if (canvas.width !== width || canvas.height !== height) [canvas.width, canvas.height] = [width, height];
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.clearRect(0, 0, places.width, places.height);
    const style = getComputedStyle(canvas);
    const paint = (name: string) => style.getPropertyValue(name);
    dots.draw(context, paint("--raised"), paint("--trouble"), paint("--muted"));
  }

  $effect(() => {
    void [player.view, paths];
    dots.follow(streams(), player.motion === "jump" || reducedMotion.matches);
    dots.discardEnded((task) => player.running.has(task));
    worth = player.requests.length > 0 ? dots.worth : 0;
    if (!isMoving) draw();
  });

  $effect(() => {
    if (!isMoving) return;
    let last = performance.now();
    let isBlank = false;
    let turn = requestAnimationFrame(function move(now) {
      // The first frame can have begun before this effect.
      dots.pass((Math.min(100, Math.max(0, now - last)) / 1000) * Math.min(1, player.clock.speed));
      last = now;
      if (!isBlank || dots.count > 0) draw();
      isBlank = dots.count === 0;
      turn = requestAnimationFrame(move);
    });
    return () => cancelAnimationFrame(turn);
  });
</script>

<svg aria-hidden="true"><path d={usedLines} /></svg>
<canvas bind:this={canvas} aria-hidden="true"></canvas>

<style>
  svg,
  canvas {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    z-index: 3;
    pointer-events: none;
  }
  path {
    fill: none;
    stroke: var(--faint);
    stroke-dasharray: 1 3;
  }
</style>
