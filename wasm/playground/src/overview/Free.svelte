<script lang="ts">
  /** On the cards of a large cluster, one line in place of the meters. Its bar is the resource that is scarcer. */
  import type { NodeView } from "../core";
  import { takesTasks } from "../picture/overview/capacity";
  import type { Overview } from "../picture/overview/overview.svelte";
  import { texts } from "../messages/overview";
  import { freeOn } from "../picture/overview/words";

  let { overview, node }: { overview: Overview; node: NodeView } = $props();

  const used = (free: number, all: number) => (all > 0 ? 1 - free / all : 0);
  let part = $derived(
    Math.max(used(node.cpu_free_nano, node.cpu_nano), used(node.memory_free_bytes, node.memory_bytes)),
  );
</script>

{#if overview.isLarge && overview.sight.knowsFree && overview.sight.hasReservations && !overview.sight.hasDetails}
  <p class="free" class:open={takesTasks(node)} style:--part={part} title={texts.freeAbout}>{freeOn(node)}</p>
{/if}

<style>
  p {
    margin: 0 0.4em 0.1em 0;
    padding-bottom: 0.25em;
    font-size: 0.88em;
    line-height: 1.35;
    font-variant-numeric: tabular-nums;
    color: var(--muted);
  }
  .open {
    background: linear-gradient(90deg, var(--muted) calc(var(--part) * 100%), var(--line) 0) bottom / 100% 0.2em
      no-repeat;
  }
</style>
