<script lang="ts">
  /** What can be done with a node, each with the line that does it. Rare actions and questions are one click further. */
  import { openForm } from ".";
  import type { NodeView } from "../core";
  import Offers from "../experiment/Offers.svelte";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import MenuItem from "../widgets/MenuItem.svelte";
  import { perform } from "./actions";
  import { labelForm, nodeForm } from "./forms";
  import { nodeActions } from "./node-actions";
  import { texts } from "./texts";

  let { player, node, onclose }: { player: Player; node: NodeView; onclose: () => void } = $props();

  let page = $state<"usual" | "rare" | "questions">("usual");
  let { view } = $derived(player);
  let actions = $derived(view ? nodeActions(node, view, player.canChange) : []);
</script>

{#snippet items(isRare: boolean)}
  {#each actions.filter((action) => !!action.isRare === isRare) as { label, line, warning } (line)}
    <MenuItem {label} {line} {warning} onclick={() => perform(player, line)} {onclose} />
  {/each}
{/snippet}

{#if page === "questions"}
  <Offers {player} subject={{ node }} {onclose} />
{:else if page === "rare"}
  {@render items(true)}
  {#if view && player.canChange && player.canAddNodes}
    {@const form = nodeForm(view, { role: "manager" })}
    <MenuItem label="{texts.addManager}…" line="docker swarm join" onclick={() => openForm(player, form)} {onclose} />
  {/if}
{:else}
  {#if !player.canChange}<button role="menuitem" class="muted" aria-disabled="true">{t.noChanges}</button>{/if}
  {@render items(false)}
  {#if player.canChange && !node.has_left}
    <MenuItem label="{texts.label}…" onclick={() => openForm(player, labelForm(node))} {onclose} />
  {/if}
  {#if !player.isLesson && !node.has_left}<MenuItem label={t.whatIf} onclick={() => (page = "questions")} />{/if}
  {#if actions.some((action) => action.isRare)}<MenuItem label={t.narrator.more} onclick={() => (page = "rare")} />{/if}
{/if}
