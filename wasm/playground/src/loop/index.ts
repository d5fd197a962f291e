/** The drawing of what the managers do: slots, heartbeats, verdicts, votes and assignments. */
import type { Player } from "../player.svelte";
import { cut } from "./cuts";
import { detour } from "./detour";
import Heartbeats from "./Heartbeats.svelte";
import Messages from "./Messages.svelte";
import { Scene } from "./scene.svelte";
import Slots from "./Slots.svelte";
import Stamp from "./Stamp.svelte";

export const shown = (player: Player) => ({
  scene: new Scene(player),
  cut,
  detour,
  Heartbeats,
  Messages,
  Slots,
  Stamp,
});
