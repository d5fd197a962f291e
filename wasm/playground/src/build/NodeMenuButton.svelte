<script lang="ts">
  /** Opens the menu of a node, which the first picture does not load. */
  import type { NodeView } from "../core";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import MenuButton from "../widgets/MenuButton.svelte";

  let { player, node }: { player: Player; node: NodeView } = $props();
</script>

<MenuButton label={t.actions(node.name)}>
  {#snippet menu(onclose)}
    {#await import("./NodeMenu.svelte") then { default: NodeMenu }}<NodeMenu {player} {node} {onclose} />{/await}
  {/snippet}
</MenuButton>
