<script lang="ts">
  /** What a card or a sheet says about a node, besides its tasks. */
  import type { NodeView } from "../../core";
  import type { Player } from "../../simulation/player.svelte";
  import Disk from "./Disk.svelte";
  import MemoryBar from "./MemoryBar.svelte";
  import { notesOf, shownGauges } from "./notes";

  interface Props {
    player: Player;
    node: NodeView;
    place: "card" | "sheet";
    /** The room for the words on a bar. */
    width: number;
  }
  let { player, node, place, width }: Props = $props();
</script>

{#each notesOf(player, node, place) as { text, remark, tone, disk, part }, index (index)}
  <p class="fact {tone ?? ''}" class:meter={part !== undefined} class:volume={disk} style:--part={part} title={text}>
    {#if disk}<Disk isFull={disk === "full"} />{/if}
    <span class="clipped">{text}</span>
    {remark}
  </p>
{/each}
{#each shownGauges(player, node, place) as gauge, index (index)}<MemoryBar {player} {gauge} {width} />{/each}

<style>
  p {
    display: flex;
    gap: 5px;
    margin: 0;
    color: var(--muted);
    font-size: 13px;
    line-height: 19px;
    white-space: nowrap;
  }
  .warning {
    color: var(--drain);
    font-weight: 600;
  }
  span {
    font-weight: 400;
  }
  .harm,
  .harm:not(.volume) span {
    color: var(--down);
    font-weight: 700;
  }
  .volume {
    position: relative;
    flex-direction: column;
    justify-content: center;
    gap: 0;
    height: 38px;
    padding-left: 36px;
    line-height: 16px;
  }
  .volume > :global(svg) {
    position: absolute;
    left: 0;
  }
  .meter {
    background: linear-gradient(90deg, var(--accent) calc(var(--part) * 100%), var(--line) 0) bottom / 100% 2px
      no-repeat;
  }
</style>
