<script lang="ts">
  /** What can be done with all nodes of a zone at once, its managers included. */
  import type { NodeView } from "../core";
  import Offers from "../experiment/Offers.svelte";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import MenuItem from "../widgets/MenuItem.svelte";
  import { perform } from "./actions";
  import { zoneActions } from "./node-actions";
  import { texts } from "./texts";

  interface Props {
    player: Player;
    zone: string;
    members: NodeView[];
    addNode: () => void;
    onclose: () => void;
  }
  let { player, zone, members, addNode, onclose }: Props = $props();

  let isAsking = $state(false);
  let selector = $derived(`${player.overview.zoneLabel}=${zone}`);
</script>

{#if isAsking}
  <Offers {player} subject={{ zone, selector }} {onclose} />
{:else}
  {#each zoneActions(selector, members, player.view?.cuts ?? []) as { label, line } (line)}
    <MenuItem {label} {line} onclick={() => perform(player, line)} {onclose} />
  {/each}
  {#if player.canAddNodes && player.canChange}<MenuItem label="{texts.addNode}…" onclick={addNode} {onclose} />{/if}
  {#if !player.isLesson}<MenuItem label={t.whatIf} onclick={() => (isAsking = true)} />{/if}
{/if}
