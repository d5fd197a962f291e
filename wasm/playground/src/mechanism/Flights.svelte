<script lang="ts">
  /** Tasks that fly along the links to their nodes. */
  import { colour } from "../palette";
  import { box, signs } from "../places";
  import type { Player } from "../player.svelte";
  import type { Point } from "../stream";
  import type { Task } from "../tasks";

  interface Props {
    player: Player;
    map: HTMLElement;
    /** The node from which the links come. */
    hub: number | undefined;
    /** The ends of the link to a node, and the SVG curve between two points. */
    ends: (node: number) => [Point, Point] | null;
    curve: (from: Point, to: Point) => string;
    /** Whether the icons of tasks are animated. */
    isAnimated: boolean;
  }
  let { player, map, hub: hubNode, ends, curve, isAnimated }: Props = $props();

  /** More moving tasks than these are not animated. */
  const FLIGHT_COUNT_MAX = 24;

  let overlay: HTMLElement | undefined = $state();
  let before = new Map<number, number | null>();

  /** Shows from where to where tasks went since the last frame, along the links. */
  $effect(() => {
    const known = player.tasks;
    const after = new Map<number, number | null>();
    const moved: Task[] = [];
    for (const task of known) {
      after.set(task.id, task.node);
      if (task.node !== null && before.get(task.id) === null) moved.push(task);
      // Created and placed within one frame.
      if (task.node !== null && !before.has(task.id) && before.size > 0 && task.slot !== 0) moved.push(task);
    }
    const isFlow = player.motion === "flow";
    before = after;
    // After a jump no task is moving.
    if (!isFlow) overlay?.replaceChildren();
    if (!isFlow || moved.length === 0 || moved.length > FLIGHT_COUNT_MAX) return;
    if (matchMedia("(prefers-reduced-motion: reduce)").matches) return;
    requestAnimationFrame(() => fly(moved, known));
  });

  function fly(moved: Task[], known: Task[]) {
    if (!overlay) return;
    const found = signs(map);
    const centre = (task: number) => {
      const sign = found.get(task);
      const it = sign && box(map, sign);
      return it ? `${it.left + it.width / 2} ${it.top + it.height / 2}` : null;
    };
    const flights = moved.flatMap((task) => {
      const [end, way] = [centre(task.id), task.node === null ? null : ends(task.node)];
      if (!end || !way) return [];
      const [hub, leaf] = way;
      const old = known.findLast(
        (one) =>
          one.service === task.service &&
          one.slot === task.slot &&
          one.id < task.id &&
          one.node !== null &&
          one.node !== task.node,
      );
      const start = old ? centre(old.id) : null;
      const from = old?.node != null ? ends(old.node) : null;
      let path = `M${hub.x} ${hub.y}`;
      if (start && from) path = `M${start}L${from[1].x} ${from[1].y}C${curve(from[1], from[0])}L${hub.x} ${hub.y}`;
      if (task.node !== hubNode) path += `C${curve(hub, leaf)}`;
      return [{ task, path: `${path}L${end}` }];
    });
    flights.forEach(({ task, path }, index) => {
      const dot = document.createElement("i");
      dot.style.background = colour(task.service);
      dot.style.offsetPath = `path("${path}")`;
      overlay?.append(dot);
      const duration = 900 / Math.max(1, Math.sqrt(player.clock.speed));
      const delay = index * 60;
      const options = { duration, delay, easing: "cubic-bezier(.45,.05,.35,1)", fill: "both" as const };
      const done = () => dot.remove();
      dot.animate([{ offsetDistance: "0%" }, { offsetDistance: "100%" }], options).finished.then(done, done);
      if (!isAnimated) return;
      const chip = found.get(task.id)?.parentElement;
      chip?.animate([{ opacity: 0.1 }, { opacity: 0.1, offset: 0.92 }, { opacity: 1 }], { duration: duration + delay });
    });
  }
</script>

<div class="flights" bind:this={overlay} aria-hidden="true"></div>

<style>
  .flights {
    position: absolute;
    inset: 0;
    pointer-events: none;
    z-index: 4;
    overflow: hidden;
  }
  .flights :global(i) {
    position: absolute;
    width: 0.95em;
    height: 0.95em;
    border-radius: 50%;
    offset-rotate: 0deg;
  }
</style>
