<script lang="ts">
  /** The cards in groups. Small groups stand beside each other. */
  import type { Snippet } from "svelte";
  import type { NodeView } from "../core";
  import Heading from "../picture/overview/Heading.svelte";
  import type { Overview } from "../picture/overview/overview.svelte";

  let { overview, card }: { overview: Overview; card: Snippet<[NodeView]> } = $props();
</script>

<div class="groups">
  {#each overview.groups ?? [] as group (group.title)}
    <div role="group" aria-label={group.title}>
      <h2><Heading {overview} {group} /></h2>
      <div class="members">
        {#each group.nodes as node (node.id)}{@render card(node)}{/each}
      </div>
    </div>
  {/each}
</div>

<style>
  .groups,
  .members {
    display: flex;
    flex-wrap: wrap;
    align-items: flex-start;
    gap: 0.7em 2.4em;
  }
  .members {
    gap: 1em;
  }
  h2 {
    margin-bottom: 0.35em;
    font-size: max(11.5px, 0.92em);
    letter-spacing: 0;
    text-transform: none;
  }
  @media (max-width: 640px) {
    [role="group"] {
      width: 100%;
    }
  }
</style>
