<script lang="ts">
  /** What can be done with a node, each with the line that does it. */
  import type { NodeView } from "../core";
  import Offers from "../experiment/Offers.svelte";
  import type { Player } from "../player.svelte";
  import Popup from "./Popup.svelte";
  import { layout } from "../layout.svelte";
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

  let isUnfolded = $state(layout.showsAll);
  let all = $derived(player.view ? nodeActions(node, player.view, player.canChange) : []);
  let shown = $derived(all.filter((one) => isUnfolded || !one.isRare));
</script>

<!-- A longer menu needs another place. -->
{#key isUnfolded}<Popup anchor={card} label={t.actions(node.name)} {onclose}>
    {#if !player.canChange}<button role="menuitem" class="muted" aria-disabled="true">{t.noChanges}</button>{/if}
    <div class="acts">
      {#each shown as action (action.line)}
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
    {#if shown.length < all.length}<button
        role="menuitem"
        class="muted"
        onclick={(event) => (event.stopPropagation(), (isUnfolded = true))}
      >
        {t.narrator.more}
      </button>{/if}
    {#if !player.isLesson && !node.has_left}<Offers {player} subject={{ node }} {onclose} />{/if}
  </Popup>{/key}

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
    font-size: max(var(--least), 11px);
  }
</style>
