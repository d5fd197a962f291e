<script lang="ts">
  /** What can be done with a node, each with the line that does it. */
  import type { NodeView } from "../core";
  import Offers from "../experiment/Offers.svelte";
  import type { Player } from "../player.svelte";
  import Popup from "./Popup.svelte";
  import { t } from "../messages";
  import { nodeActions } from "../node-actions";

  interface Props {
    player: Player;
    node: NodeView;
    card: HTMLElement;
    run: (line: string) => void;
    onclose: () => void;
  }
  let { player, node, card, run, onclose }: Props = $props();
</script>

<Popup anchor={card} label={t.actions(node.name)} {onclose}>
  {#if !player.canChange}<button role="menuitem" class="muted" aria-disabled="true">{t.noChanges}</button>{/if}
  <div class="acts">
    {#each player.view ? nodeActions(node, player.view, player.canChange) : [] as action (action.line)}
      <button
        role="menuitem"
        onclick={() => {
          run(action.line);
          onclose();
        }}
      >
        {action.label}<span class="mono muted">{action.line}</span>
      </button>
    {/each}
  </div>
  {#if !player.isLesson && !node.has_left}<Offers {player} subject={{ node }} {onclose} />{/if}
</Popup>

<style>
  .acts {
    display: grid;
  }
  @media (min-width: 640.1px) {
    .acts {
      grid: repeat(6, auto) / auto-flow auto;
    }
  }
  button {
    display: grid;
    text-align: left;
  }
  .mono {
    font-size: 11px;
  }
</style>
