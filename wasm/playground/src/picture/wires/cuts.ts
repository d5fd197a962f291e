/** What a partition does to the link between two nodes. */
import { reaches } from "../../build/actions";
import type { CutView } from "../../core";

/** What arrives over a link: all, nothing, or what goes one of the ways. */
export type Cut = "" | "both" | "down" | "up";

export function cut(cuts: CutView[], hub: number, node: number): Cut {
  const [down, up] = [reaches(cuts, hub, node), reaches(cuts, node, hub)];
  return down && up ? "" : !down && !up ? "both" : down ? "up" : "down";
}
