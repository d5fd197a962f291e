/** The wires from the leader to the other nodes, and whether heartbeats arrive over them. */
import { leading } from "../../build/actions";
import type { HeartbeatState, NodeView } from "../../core";
import type { Drawing } from "../drawing.svelte";
import { pathOf, type Point, type Rect } from "../layout/geometry";
import { way } from "../requests/stream";
import { cut, type Cut } from "./cuts";

export interface Link {
  /** The numbers of the nodes that share the wire. */
  nodes: number[];
  path: string;
  /** Returns a point in the gap that the wire crosses: 0 is at the leader. */
  at: (part: number) => Point;
  /** `idle` if the node is well, but there is no leader to hear it. */
  state: HeartbeatState | "idle";
  cut: Cut;
  isBetweenManagers: boolean;
  hasRoomForWords: boolean;
}

/** The SVG paths of a heart, and of the crack in a broken one. */
export const HEART = "M0 8C-14-1-8-12 0-5 8-12 14-1 0 8Z";
export const CRACK = "M1-6-2-1 2 1-1 7";

/** A shared wire shows the best state of its nodes. The cards show which of them have failed. */
const BEST_FIRST: Link["state"][] = ["beating", "connecting", "idle", "silent"];
const WORDED_WIDTH_MIN = 150;

export function linksOf(drawing: Drawing): Link[] {
  const { view, loop } = drawing.player;
  const hub = view?.nodes.find(({ id }) => id === loop?.leader) ?? leading(view);
  if (!view || !hub) return [];

  function stateOf(node: NodeView): Link["state"] {
    if (!node.is_up) return "silent";
    if (loop?.leader === null) return "idle";
    // The core lists no heartbeats for a large swarm, or before its second half is loaded.
    const listed = loop?.heartbeats.find((heartbeat) => heartbeat.node === node.id);
    return listed?.state ?? (node.state === "down" ? "silent" : "beating");
  }

  const nodesByEnd = new Map<Rect, [NodeView, ...NodeView[]]>();
  for (const node of view.nodes) {
    const seat = drawing.seats.get(node.id);
    if (!seat || node.has_left) continue;
    const end = seat.isManager ? seat.card : seat.dock;
    nodesByEnd.set(end, [node, ...(nodesByEnd.get(end) ?? [])]);
  }

  return [...nodesByEnd].flatMap(([end, nodes]) => {
    const points = drawing.wire(hub.id, nodes[0].id);
    if (points.length === 0) return [];

    const isManager = drawing.seats.get(nodes[0].id)?.isManager ?? false;
    const states = nodes.map(stateOf);
    const cuts = nodes.map(({ id }) => cut(view.cuts, hub.id, id));
    return {
      nodes: nodes.map(({ id }) => id),
      path: pathOf(points),
      at: way(points),
      state: BEST_FIRST.find((state) => states.includes(state)) ?? "idle",
      cut: cuts.includes("") ? "" : (cuts[0] ?? ""),
      isBetweenManagers: isManager,
      hasRoomForWords: !isManager && end.width >= WORDED_WIDTH_MIN,
    };
  });
}
