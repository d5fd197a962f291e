<script lang="ts">
  /** The name of a group of nodes, with its sums. */
  import { t } from "../../messages";
  import { capacity } from "./capacity";
  import type { Group } from "./groups";
  import type { Overview } from "./overview.svelte";
  import { texts } from "../../messages/overview";
  import { freeIn, largest } from "./words";

  let { overview, group }: { overview: Overview; group: Group } = $props();

  let { nodes } = $derived(group);
  let { knowsFree } = $derived(overview.sight);
  let count = $derived(nodes.reduce((sum, node) => sum + (overview.counts.get(node.id) ?? 0), 0));
  let marked = $derived(nodes.reduce((sum, node) => sum + (overview.markedCounts.get(node.id) ?? 0), 0));
</script>

<strong>{group.title}</strong>
<span class="muted" title={knowsFree ? largest(capacity(nodes)) : undefined}>
  {t.nodes(nodes.length)}, {t.tasks(count)}{overview.marked ? ` (${texts.marked(marked)})` : ""}
  {knowsFree ? `· ${freeIn(nodes)}` : ""}
</span>

<style>
  strong {
    margin-right: 0.4em;
    font-family: var(--mono);
    font-weight: 600;
    color: var(--ink);
    overflow-wrap: anywhere;
  }
  span {
    font-family: var(--sans);
    font-weight: 400;
    font-variant-numeric: tabular-nums;
  }
</style>
