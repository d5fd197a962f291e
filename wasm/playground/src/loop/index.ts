/** The drawing of what the managers do: slots, heartbeats, verdicts, votes and assignments. */
import type { Player } from "../simulation/player.svelte";
import { cut } from "../picture/wires/cuts";
import { detour } from "./detour";
import Heartbeats from "../picture/wires/Heartbeats.svelte";
import Messages from "../picture/wires/Messages.svelte";
import { Scene } from "../picture/scene.svelte";
import Slots from "../picture/nodes/Slots.svelte";
import Stamp from "../picture/nodes/Stamp.svelte";

export const shown = (player: Player) => ({
  scene: new Scene(player),
  cut,
  detour,
  Heartbeats,
  Messages,
  Slots,
  Stamp,
});
