<script lang="ts">
  /** What can be done with a node, each with the line that does it. */
  import { openForm } from ".";
  import { labelForm, nodeForm, type Form } from "./forms";
  import MenuItem from "../widgets/MenuItem.svelte";
  import { texts } from "./texts";
  import type { NodeView } from "../core";
  import Offers from "../experiment/Offers.svelte";
  import type { Player } from "../simulation/player.svelte";
  import Popup from "../widgets/Popup.svelte";
  import { preferences } from "../frame/preferences.svelte";
  import { t } from "../messages";
  import { nodeActions } from "./node-actions";

  interface Props {
    player: Player;
    node: NodeView;
    card: HTMLElement;
    run: (line: string) => void;
    onclose: () => void;
  }
  let { player, node, card, run, onclose }: Props = $props();

  let isUnfolded = $state(preferences.showsAll);
  let all = $derived(player.view ? nodeActions(node, player.view, player.canChange) : []);
  let shown = $derived(all.filter((one) => isUnfolded || !one.isRare));

  function open(form: Form) {
    void openForm(player, form);
    onclose();
  }
</script>

<!-- A longer menu needs another place. -->
{#key isUnfolded}<Popup anchor={card} label={t.actions(node.name)} {onclose}>
    {#if !player.canChange}<button role="menuitem" class="muted" aria-disabled="true">{t.noChanges}</button>{/if}
    <div class="acts" style:--rows={isUnfolded ? 7 : 5}>
      {#each shown as action (action.line)}
        <MenuItem {...action} onclick={() => (run(action.line), onclose())} />
      {/each}
      {#if player.view && player.canChange && !node.has_left}
        {@const { view } = player}
        <MenuItem label="{texts.label}…" line="docker node update --label-add" onclick={() => open(labelForm(node))} />
        <!-- The machines of a lesson and of an experiment's column are given. -->
        {#if !player.isLesson && !("lead" in player)}
          <MenuItem
            label="{texts.addManager}…"
            line="docker swarm join"
            onclick={() => open(nodeForm(view, "manager"))}
          />
        {/if}
      {/if}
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
      grid: repeat(var(--rows), auto) / auto-flow auto;
    }
  }
  button {
    text-align: left;
  }
</style>
