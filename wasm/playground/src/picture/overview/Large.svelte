<script lang="ts">
  /** A cluster that is too large for the picture: its cells, and below them its slots, clients and waiting tasks. */
  import type { Player } from "../../simulation/player.svelte";
  import type { Rack } from "../layout/plan";
  import { filledRacks } from "../nodes/slots";
  import Slots from "../nodes/Slots.svelte";
  import Waiting from "../nodes/Waiting.svelte";
  import Client from "../requests/Client.svelte";
  import Cells from "./Cells.svelte";

  let { player, nodeCount }: { player: Player; nodeCount: number } = $props();

  const CAPTION = { x: 0, y: 0, width: 130, height: 42 };
  const SLOTS = { x: 138, y: 0, width: 240, height: 42 };
  const TRAY_WIDTH = 320;

  /** One rack, whose slots are as large as lets those of any service fit. */
  let rack = $derived.by((): Rack => {
    const count = Math.max(1, ...(player.loop?.services ?? []).map(({ slots }) => slots.length));
    const capacity = (pitch: number) => Math.floor(SLOTS.width / pitch) * Math.floor(SLOTS.height / pitch);
    const pitch = [14, 10, 7, 5, 4].find((size) => capacity(size) >= count) ?? 3;
    const slots = { ...SLOTS, columns: Math.floor(SLOTS.width / pitch), cell: { width: pitch, height: pitch } };
    return { service: null, caption: CAPTION, slots, isFramed: false };
  });
</script>

<div class="nodes"><Cells {player} room={nodeCount} /></div>
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="below" tabindex="0">
  {#each player.requests as requests, index (index)}<div><Client {player} {requests} /></div>{/each}
  {#each filledRacks(player, [rack]) as filled (filled.service)}
    <div style:width="{SLOTS.x + SLOTS.width}px" style:height="{SLOTS.height}px"><Slots {player} {filled} /></div>
  {/each}
  <div><Waiting {player} width={TRAY_WIDTH} /></div>
</div>

<style>
  .nodes {
    position: absolute;
    inset: 8px 0 56px;
  }
  .below {
    position: absolute;
    inset: auto 1rem 0;
    display: flex;
    align-items: center;
    gap: 1rem;
    height: 56px;
    overflow: auto hidden;
  }
  .below > div {
    position: relative;
    flex: none;
  }
</style>
