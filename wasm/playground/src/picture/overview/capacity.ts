/** Sums of what the core reports as free: the resources of a node minus the reservations of its tasks. */
import type { NodeView } from "../../core";

export interface Amount {
  free: number;
  all: number;
  /** The node with the most of it: no task can reserve more. Null if none has any. */
  most: { node: string; free: number } | null;
}

export interface Capacity {
  cpu: Amount;
  memory: Amount;
  /** How many nodes are counted, and how many are not. */
  openCount: number;
  closedCount: number;
}

/** The managers may not have noticed yet that a node is lost, but its room is gone. */
export const takesTasks = (node: NodeView) => node.is_up && node.state === "ready" && node.availability === "active";

function amount(nodes: NodeView[], resourceOf: (node: NodeView) => { free: number; total: number }): Amount {
  const sum: Amount = { free: 0, all: 0, most: null };
  for (const node of nodes) {
    const { free, total } = resourceOf(node);
    // An overbooked node takes no room from the others.
    sum.free += Math.max(0, free);
    sum.all += total;
    if (free > (sum.most?.free ?? 0)) sum.most = { node: node.name, free };
  }
  return sum;
}

export function capacity(nodes: NodeView[]): Capacity {
  const open = nodes.filter(takesTasks);
  return {
    cpu: amount(open, (node) => ({ free: node.cpu_free_nano, total: node.cpu_nano })),
    memory: amount(open, (node) => ({ free: node.memory_free_bytes, total: node.memory_bytes })),
    openCount: open.length,
    closedCount: nodes.length - open.length,
  };
}
