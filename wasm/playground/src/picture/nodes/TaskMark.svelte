<script lang="ts">
  /** A task on its card. One that simply runs has no word beside its name. */
  import type { NodeView } from "../../core";
  import { t } from "../../messages";
  import type { Player } from "../../simulation/player.svelte";
  import { isLost } from "../../simulation/standing";
  import { isOver, look, RUNNING, stateName, taskName, type Task } from "../../simulation/tasks";
  import Glyph from "../Glyph.svelte";
  import type { Detail } from "../layout/plan";
  import { texts } from "../texts";
  import Name from "./Name.svelte";

  interface Props {
    player: Player;
    node: NodeView;
    task: Task;
    detail: Detail;
    /** Whether it answers requests in this second. */
    isAnswering: boolean;
    shared: Map<string, number>;
    lit: string[];
  }
  let { player, node, task, detail, isAnswering, shared, lit }: Props = $props();

  let form = $derived(detail.tasks);
  let name = $derived(taskName(task, player.serviceNames));
  let service = $derived(player.serviceNames.get(task.service ?? -1) ?? "");
  let { colour, figure } = $derived(player.liveryOf(task));
  let mark = $derived(player.sight.marks.get(task.id));
  let phase = $derived(look(task));
  let isGone = $derived(isLost(task, node));
  let trouble = $derived(node.is_up && !isGone ? player.sight.troubleOf(task) : undefined);
  let condition = $derived(node.is_up && !isGone ? player.sight.conditions.get(task.id) : undefined);

  let shownLook = $derived.by(() => {
    if (isGone) return "stopped";
    if (trouble === "refusing") return "starting";
    // A process that is stopped as unhealthy may well exit with 0, but has earned no tick.
    return condition === "unhealthy" && phase === "complete" ? "failed" : phase;
  });

  let status = $derived.by(() => {
    if (condition) return `${stateName(task)}, ${texts.conditionsInFull[condition]}`;
    if (trouble) return texts.troublesInFull[trouble];
    if (isGone) return t.lastSeen(stateName(task));
    // The container hears no order to stop.
    if (task.state === RUNNING && (!node.is_up || node.state === "down")) return t.runsOn;
    if (phase === "leaving") return t.stopping;
    // Docker's word alone would read like that for a node that works.
    return stateName(task) === "ready" ? t.readyTask : stateName(task);
  });

  let word = $derived.by(() => {
    if (condition) return texts.conditions[condition];
    if (trouble) return texts.troubles[trouble];
    if (isGone) return texts.lost;
    return status === "running" ? mark?.word : status;
  });
  let label = $derived([name, status, mark?.tag].filter(Boolean).join(" "));
</script>

<button
  class="task {phase} {mark?.kinds ?? ''} {player.overview.emphasis(task.service)}"
  class:bare={form === "marked"}
  class:small={detail.isSmall}
  class:answering={isAnswering}
  class:pulsing={isAnswering && form !== "marked" && player.isPlaying}
  class:gone={isGone || isOver(task)}
  class:lit={lit.includes(service)}
  data-task={task.id}
  data-trouble={trouble}
  style:--colour={colour}
  aria-pressed={player.selected === task.id}
  aria-label={label}
  title={label}
  onclick={() => player.selectTask(task.id)}
>
  <Glyph look={shownLook} {colour} {figure} {trouble} isChecked={condition === "awaits_health"} />
  {#if form !== "marked"}<span class="name"><Name text={name} shared={shared.get(service)} /></span>{/if}
  {#if form === "worded" && word}<span class="how" data-word={word}></span>{/if}
</button>

<style>
  .task {
    --glyph: calc(var(--pitch) * 0.74);
    display: flex;
    align-items: center;
    width: 100%;
    height: 100%;
    padding: 0 3px 0 2px;
    text-align: left;
  }
  .bare {
    --glyph: calc(var(--pitch) * 0.8);
    justify-content: center;
    padding: 0;
  }
  .name {
    flex: 1;
    min-width: 0;
    margin-left: 7px;
    font: 14px/20px var(--mono);
  }
  .small:not(.bare) {
    padding: 0 0 0 1px;
  }
  .small .name {
    margin-left: 5px;
    font-size: 13px;
  }
  /* The pulse of a task that answers. It stands still with the clock, and among marks that may be hundreds. */
  .answering {
    position: relative;
  }
  .answering::before {
    content: "";
    position: absolute;
    width: var(--glyph);
    height: var(--glyph);
    border-radius: 50%;
    background: var(--colour);
    opacity: 0.25;
    scale: 1.45;
  }
  .bare.answering::before {
    scale: 1.25;
  }
  .pulsing::before {
    animation: pulse 1s ease-out infinite;
  }
  @keyframes pulse {
    from {
      opacity: 0.6;
      scale: 1;
    }
  }
  .how {
    color: color-mix(in srgb, var(--colour) 55%, var(--ink));
    font-size: 13px;
    font-weight: 700;
    white-space: nowrap;
  }
  /* The word abbreviates the button's label, and so is no text of the button. */
  .how::after {
    content: attr(data-word);
  }
  :is(.gone, .leaving, .running, .dimmed) .how,
  :is(.gone, .dimmed) .name {
    color: var(--muted);
    font-weight: 400;
  }
  .gone:not(.complete) .name {
    text-decoration: line-through;
  }
  .task[data-trouble] :is(.name, .how) {
    color: var(--down);
    font-weight: 700;
  }
  .task[data-trouble="refusing"] :is(.name, .how) {
    color: var(--drain);
  }
  .task.failed :is(.name, .how) {
    color: var(--down);
  }

  .lit,
  .marked,
  .in-network,
  [aria-pressed="true"] {
    background: color-mix(in srgb, var(--accent) 10%, transparent);
  }
  .dimmed > :global(i) {
    filter: grayscale(1) opacity(0.3);
  }
  .has-answered,
  [aria-pressed="true"] {
    box-shadow: inset 0 0 0 1.5px var(--accent);
  }
  .has-failed {
    box-shadow: inset 0 0 0 1.5px var(--trouble);
  }
</style>
