<script lang="ts">
  /** The selected node: all that a small card has no room for, its menu, and its explanation. */
  import NodeMenuButton from "../build/NodeMenuButton.svelte";
  import type { NodeView } from "../core";
  import { t } from "../messages";
  import Notes from "../picture/nodes/Notes.svelte";
  import { describe } from "../picture/nodes/status";
  import { freeOn } from "../picture/overview/words";
  import type { Player } from "../simulation/player.svelte";

  let { player, node }: { player: Player; node: NodeView } = $props();

  /** No sheet is narrower. */
  const NOTES_WIDTH = 260;
</script>

<button class="link" onclick={() => player.deselect()}>← {t.frame.closeNode}</button>
<div>
  <h2>{node.name}</h2>
  <NodeMenuButton {player} {node} />
</div>
<p class="muted">{[describe(player, node), node.message].filter(Boolean).join(" · ")}</p>
{#if node.has_left}<p>{t.leftAbout}</p>{/if}
{#if node.raft}<p class="muted">{t.raft(node.raft.role, node.raft.term, node.raft.last_index)}</p>{/if}
{#if player.sight.knowsFree}<p>{freeOn(node)}</p>{/if}
<Notes {player} {node} place="sheet" width={NOTES_WIDTH} />

{#await import("./Explanation.svelte") then { default: Explanation }}
  <Explanation {player} kind="node" name={node.name} />
{/await}

<style>
  div {
    display: flex;
    justify-content: space-between;
    margin-top: 0.4rem;
  }
  h2 {
    color: inherit;
    font-size: 1.15rem;
  }
  p {
    margin: 0.3rem 0;
  }
</style>
