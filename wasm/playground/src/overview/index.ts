/** What makes a large cluster readable. It comes in one later file with the mechanism, on which it builds. */
import { shown as loop } from "../loop";
import { shown as mechanism } from "../mechanism";
import type { Player } from "../simulation/player.svelte";
import WhatIf from "../experiment/WhatIf.svelte";
import Bar from "../sheet/services/Capacity.svelte";
import Finder from "../sheet/services/Finder.svelte";
import Free from "./Free.svelte";
import Groups from "./Groups.svelte";
import { Overview } from "../picture/overview/overview.svelte";
import Where from "../sheet/services/Where.svelte";
import "./layout.css";
import "./marks.css";

/** Everything that is added to the first picture of a swarm. */
export function shown(player: Player) {
  const parts = mechanism(player);
  return {
    ...parts,
    ...loop(player),
    overview: new Overview(player, parts.sight),
    Bar,
    Finder,
    Free,
    Groups,
    Where,
    WhatIf,
  };
}

export type Shown = ReturnType<typeof shown>;
