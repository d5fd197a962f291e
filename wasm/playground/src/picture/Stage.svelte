<script lang="ts">
  /** The box of one swarm. It holds the picture, the cells of a larger cluster, or the table. */
  import { frame } from "../frame/state.svelte";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import Picture from "./Picture.svelte";
  import type { Planner } from "./planner.svelte";

  interface Props {
    player: Player;
    planner: Planner;
    lit?: string[] | undefined;
    isGuessing: boolean;
    /** For how many nodes the cells are laid out at least, to match the swarms beside them. */
    nodeCount?: number;
  }
  let { player, planner, lit = [], isGuessing, nodeCount = 0 }: Props = $props();
</script>

<div class="stage" class:scrolls={frame.isTable} {@attach planner.measure}>
  {#if !player.view}
    <p class="muted">{t.loading}</p>
  {:else if frame.isTable}
    {#await import("./overview/Tables.svelte") then { default: Tables }}
      <Tables {player} overview={player.overview} />
    {/await}
  {:else if planner.plan}
    <Picture {player} plan={planner.plan} {lit} {isGuessing} />
  {:else if planner.width > 0}
    {#await import("./overview/Large.svelte") then { default: Large }}<Large {player} {nodeCount} />{/await}
  {/if}
</div>

<style>
  .stage {
    position: relative;
    flex: 1;
    min-height: 0;
    overflow: clip;
    contain: strict;
  }
  .scrolls {
    overflow: auto;
  }
  p {
    padding: 1rem;
  }
</style>
