/** What a partition does to the link between two nodes. */
import { reaches } from "../../build/actions";
import type { CutView } from "../../core";

/** The directions in which a link is cut. `down` leads away from the leader. */
export type Cut = "" | "both" | "down" | "up";

export function cut(cuts: CutView[], hub: number, node: number): Cut {
  const goesDown = reaches(cuts, hub, node);
  const goesUp = reaches(cuts, node, hub);

  if (goesDown) return goesUp ? "" : "up";
  return goesUp ? "down" : "both";
}
