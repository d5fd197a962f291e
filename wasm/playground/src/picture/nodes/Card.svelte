<script lang="ts">
  /** A node with its tasks, at its seat in the plan. */
  import NodeMenuButton from "../../build/NodeMenuButton.svelte";
  import type { NodeView } from "../../core";
  import { t } from "../../messages";
  import { textWidth } from "../../widgets/labels";
  import type { Drawing } from "../drawing.svelte";
  import { LETTER_SIZE, type Seat } from "../layout/plan";
  import { placed } from "../place";
  import { texts } from "../texts";
  import Name from "./Name.svelte";
  import Notes from "./Notes.svelte";
  import Stamp from "./Stamp.svelte";
  import { badgeOf, conditionStamp, describe, hasSeveralManagers, troubleStamp, waitStamp } from "./status";
  import TaskMark from "./TaskMark.svelte";

  interface Props {
    drawing: Drawing;
    node: NodeView;
    seat: Seat;
    /** How much of the name of each node and service another one has, too. */
    shared: Map<string, number>;
    /** The nodes and services that a page points out. */
    lit: string[];
  }
  let { drawing, node, seat, shared, lit }: Props = $props();

  const BADGE_PADDING = 6;
  const POINTED_COUNT_MAX = 2;

  let { player } = $derived(drawing);
  let { sight, scene } = $derived(player);
  let { card, detail } = $derived(seat);
  let { isSmall, stampLines } = $derived(detail);
  let label = $derived(`${node.name}, ${describe(player, node)}`);

  let { look, word } = $derived(badgeOf(player, node));
  let isElecting = $derived(sight.facts.quorum?.state !== "held");
  const fits = (text: string) => textWidth(text, LETTER_SIZE) <= seat.stamp.width - BADGE_PADDING;
  let rank = $derived(!isSmall && (isElecting || sight.hasDetails) ? sight.rank(node.id, fits) : undefined);
  /** A manager that is drained for good has no story that would explain Docker's word. */
  let aside = $derived((word === "drain" && texts.takesNoTasks.find(fits)) || word);
  /** Whether the machine is in a state that is news. */
  let isToned = $derived(!["ready", "aside", "unknown"].includes(look));

  let verdict = $derived(scene.stamp(node));
  let stamp = $derived.by(() => {
    // Among rows of small cards, only the winners stand out.
    const isCrowded = detail.tasks === "marked" && !seat.isManager && card !== seat.dock;
    if (verdict && (!isCrowded || verdict.kind === "winner")) return verdict;

    const tasks = drawing.tasksOn(node.id);
    const wait = isSmall && seat.facing ? undefined : waitStamp(player, node);
    const trouble = detail.tasks === "worded" ? undefined : troubleStamp(player, node, tasks);
    return wait ?? conditionStamp(player, node, tasks) ?? trouble;
  });
  /** A state that is no news leaves its line to a stamp that needs it. */
  let badge = $derived.by(() => {
    if (!isToned && stamp && (stamp === verdict || stampLines < 2)) return undefined;
    return look === "aside" ? (rank ?? aside) : word || rank;
  });

  /** A stop that is about many nodes points at none of them. */
  let isPointedAt = $derived(player.marked?.nodes.includes(node.id) && player.marked.nodes.length <= POINTED_COUNT_MAX);
  let isLit = $derived(lit.includes(node.name) || player.selectedNode === node.id || (!scene.stop && isPointedAt));
</script>

<article
  class="card {look}"
  class:small={isSmall}
  class:toned={isToned}
  class:nameless={!detail.hasNodeNames}
  class:lit={isLit}
  data-verdict={verdict?.kind}
  data-node={node.id}
  aria-label={label}
  {@attach placed(card)}
>
  <header {@attach placed(detail.hasNodeNames ? seat.header : card, card)}>
    <button class="node" title={label} aria-label={texts.explain(node.name)} onclick={() => player.selectNode(node.id)}>
      <strong class:hidden={!detail.hasNodeNames}><Name text={node.name} shared={shared.get(node.name)} /></strong>
    </button>
    {#if !isSmall}<NodeMenuButton {player} {node} />{/if}
  </header>

  {#if player.loop?.leader === node.id && hasSeveralManagers(player)}
    <span class="star" role="img" aria-label={t.ranks["leader"]} title={sight.rank(node.id)}>★</span>
  {/if}

  <ul
    style:grid-template-columns="repeat({seat.tasks.columns}, {seat.tasks.cell.width}px)"
    style:--pitch="{detail.pitch}px"
    {@attach placed(seat.tasks, card)}
  >
    {#each drawing.tasksOn(node.id) as task (task.id)}
      <li><TaskMark {player} {node} {task} {detail} isAnswering={drawing.answering.has(task.id)} {shared} {lit} /></li>
    {/each}
  </ul>

  {#if seat.notes.height > 0}
    <div {@attach placed(seat.notes, card)}><Notes {player} {node} place="card" width={seat.notes.width} /></div>
  {/if}

  {#if stampLines > 0 && (badge || stamp)}
    <div class="foot" {@attach placed(seat.stamp, card)}>
      <Stamp {badge} {stamp} width={seat.stamp.width} lineCount={stampLines} />
    </div>
  {/if}
</article>

<style>
  /* The edge is an outline, since a border would shift what the plan has placed inside. */
  .card {
    border-radius: 10px;
    outline: 1px solid var(--line-strong);
    outline-offset: -1px;
    background: var(--raised);
    transition: background-color 0.4s;
  }
  .small {
    border-radius: 8px;
  }
  .nameless {
    border-radius: 5px;
  }
  .drain {
    --tone: var(--drain);
    outline-color: var(--drain-line);
    background: var(--drain-wash);
  }
  .pause {
    --tone: var(--pause);
    outline-color: var(--pause-line);
    background: var(--pause-wash);
  }
  .left,
  .unsure {
    --tone: var(--muted);
    outline: 1px dashed var(--faint);
    background: var(--wash);
  }
  .down {
    --tone: var(--down);
    outline: 1.5px dashed var(--down);
    background: var(--down-wash);
  }
  .lit,
  [data-verdict="candidate"] {
    box-shadow: 0 0 0 3px color-mix(in srgb, var(--tone, var(--accent)) 25%, transparent);
  }
  [data-verdict="winner"] {
    outline-color: var(--good);
    box-shadow: 0 0 0 4px color-mix(in srgb, var(--good) 28%, transparent);
  }
  [data-verdict="struck"] {
    outline-style: dashed;
  }

  header {
    display: flex;
    align-items: center;
  }
  .node {
    min-width: 0;
    margin-right: auto;
    padding: 0;
    font-size: 15px;
  }
  .small .node {
    font-size: 13px;
  }
  .nameless .node {
    flex: 1;
    height: 100%;
  }
  strong {
    display: block;
  }
  .foot {
    display: flex;
  }
  .star {
    position: absolute;
    top: -9px;
    left: -7px;
    z-index: 3;
    width: 18px;
    border-radius: 50%;
    background: var(--good);
    color: var(--paper);
    font-size: 13px;
    line-height: 18px;
    text-align: center;
  }

  ul {
    display: grid;
    grid-auto-rows: var(--pitch);
    margin: 0;
    padding: 0;
    list-style: none;
    /* On a card without a name, a click between the marks is one on the node. */
    pointer-events: none;
  }
  li {
    pointer-events: auto;
  }
</style>
