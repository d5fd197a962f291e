<script lang="ts">
  /** A large cluster as cells on a canvas, with a caption for what the pointer is on. */
  import { projector } from "../../frame/projector.svelte";
  import type { Player } from "../../simulation/player.svelte";
  import { pointOf } from "../../widgets/pointer";
  import type { Point } from "../layout/geometry";
  import { layout, spotAt } from "./cells";
  import { paint } from "./paint";
  import { nodeState, t } from "../../messages";
  import Messages from "../wires/Messages.svelte";
  import Heading from "./Heading.svelte";

  import { texts } from "../../messages/overview";
  import { freeOn } from "./words";
  import { countByNode, isShown, stateName, type Task } from "../../simulation/tasks";
  import type { Wiring } from "../wires/arrows";

  interface Props {
    player: Player;

    /** For how many nodes it is laid out at least, to match the swarms beside it. */
    room: number;
  }
  let { player, room }: Props = $props();

  /** The cells make room for so many more marks at a time. */
  const MARK_STEP = 4;

  let canvas: HTMLCanvasElement | undefined = $state();
  let width = $state(0);
  let height = $state(0);
  let pointer = $state.raw<Point | null>(null);

  let { overview } = $derived(player);
  let groups = $derived(overview.groups);
  let nodes = $derived(groups?.flatMap((group) => group.nodes) ?? player.view?.nodes ?? []);
  let tasks = $derived(player.tasks.filter((task) => isShown(task, player.fadeMs)));

  let struck = $derived(
    new Set(nodes.filter((node) => player.scene.stamp(node)?.kind === "struck").map(({ id }) => id)),
  );
  let scene = $derived({
    nodes,
    tasks,
    marked: overview.marked ?? null,
    liveryOf: (task: Task) => player.liveryOf(task),
    struck,
    leader: player.loop?.leader ?? null,
  });

  let sizes = $derived(groups?.map((group) => group.nodes.length));
  /** What the cells were last laid out for. They keep that while it fits. */
  let kept = $derived.by(() => {
    // Another scenario starts anew.
    void player.yaml;
    return { markCount: 0 };
  });
  let markCount = $derived.by(() => {
    const most = Math.max(0, ...countByNode(tasks.filter((task) => task.node !== null)).values());
    if (most > kept.markCount) kept.markCount = most + MARK_STEP;
    return kept.markCount;
  });

  let plan = $derived(layout(Math.max(room, nodes.length), width, height, { groups: sizes, markCount }));
  const wire: Wiring = (from, to) =>
    (from === to ? [] : [from, to]).flatMap((id) => {
      const corner = plan.corners[nodes.findIndex((node) => node.id === id)];
      return corner ? [{ x: corner.x + plan.cellWidth * 0.8, y: corner.y + plan.cellHeight * 0.8 }] : [];
    });

  let spot = $derived(pointer && spotAt(plan, scene, pointer));
  let legend = $derived([texts.marks, struck.size > 0 && texts.struckMarks].filter(Boolean).join("   "));
  let caption = $derived.by(() => {
    if (!spot) return plan.pitch === 0 ? texts.heat : legend;

    const { node, task, count } = spot;
    if (task) {
      const service = player.serviceNames.get(task.service ?? -1) ?? "?";
      return `${node.name}: ${service}.${task.slot || node.name} ${stateName(task)}`;
    }

    const free = overview.sight.knowsFree ? `, ${freeOn(node)}` : "";
    return `${node.name}: ${nodeState(node)}, ${node.availability}, ${t.tasks(count)}${free}`;
  });

  $effect(() => {
    const context = canvas?.getContext("2d");
    if (!canvas || !context || !player.view || width === 0) return;

    const ratio = (devicePixelRatio || 1) * projector.zoom;
    if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(plan.height * ratio)) {
      canvas.width = Math.round(width * ratio);
      canvas.height = Math.round(plan.height * ratio);
    }

    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    paint(context, plan, scene);
  });

  function onclick(event: MouseEvent) {
    const clicked = spotAt(plan, scene, pointOf(event));
    if (clicked?.task) player.selectTask(clicked.task.id);
    else if (clicked) player.selectNode(clicked.node.id);
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div
  class="cells"
  class:grouped={groups}
  tabindex={groups ? 0 : undefined}
  bind:clientWidth={width}
  bind:clientHeight={height}
>
  <!-- The table is the way for those who do not point. -->
  <!-- svelte-ignore a11y_no_interactive_element_to_noninteractive_role -->
  <canvas
    bind:this={canvas}
    style:width="{width}px"
    style:height="{plan.height}px"
    role="img"
    aria-label={t.nodes(player.view?.nodes.length ?? 0)}
    onmousemove={(event) => (pointer = pointOf(event))}
    onmouseleave={() => (pointer = null)}
    {onclick}
  ></canvas>
  <Messages {player} {wire} />
  {#each groups ?? [] as group, index (group.title)}
    <h2 style:top="{plan.tops[index]}px"><Heading {overview} {group} /></h2>
  {/each}
</div>
<p class:mono={spot}>{caption}</p>

<style>
  .cells {
    position: absolute;
    inset: 0.2rem 1.25rem 1.7rem;
  }
  .grouped {
    overflow: hidden auto;
    scrollbar-gutter: stable;
  }
  h2 {
    position: absolute;
    max-width: 100%;
    max-height: 2lh;
    overflow: hidden;
    translate: 0 calc(-100% - 2px);
    line-height: 1.3;
    font-size: 12px;
  }

  canvas {
    position: absolute;
  }
  p {
    position: absolute;
    left: 1.25rem;
    bottom: 0.2rem;
    margin: 0;
    color: var(--muted);
    font-size: 12px;
    white-space: pre-wrap;
    pointer-events: none;
  }
</style>
