/** What the picture shows of the mechanism. The first picture needs none of it, so it comes in one later file. */
import type { Player } from "../simulation/player.svelte";
import Facts from "./Facts.svelte";
import { flash } from "./flash";
import Hops from "../picture/requests/Hops.svelte";
import { projector } from "../frame/projector.svelte";
import { Sight } from "../picture/sight.svelte";
import Strips from "./Strips.svelte";
import Tools from "./Tools.svelte";
import "./lesson.css";
import "./marks.css";

/** The facts about a swarm, and the parts that draw them. */
export const shown = (player: Player) => ({
  sight: new Sight(player),
  flash,
  projector,
  Facts,
  Hops,
  Strips,
  Tools,
});
