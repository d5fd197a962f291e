<script lang="ts">
  import type { Player } from "../simulation/player.svelte";
  import { settled } from "../simulation/sim";
  /** `isPlain` leaves out what the scenario is about. */
  let { player, isPlain }: { player: Player; isPlain: boolean } = $props();

  /** The first picture does not need it. */
  const eventsPart = settled.then(() => import("../sheet/Events.svelte"));
</script>

{#if player.selected === null}
  {#await eventsPart then { default: Events }}<Events {player} {isPlain} />{/await}
{:else}
  {@const id = player.selected}
  {#await import("../sheet/Inspector.svelte") then { default: Inspector }}
    <Inspector {player} {id} />
  {/await}
{/if}
