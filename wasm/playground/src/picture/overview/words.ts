/** Free resources in words. */
import type { NodeView } from "../../core";
import { bytes, cpus } from "../../messages/format";
import { capacity, takesTasks, type Capacity } from "./capacity";
import { texts } from "../../messages/overview";

export const amounts = (cpu: number, memory: number) => `${cpus(cpu)} CPU, ${bytes(memory)}`;

/** Says what is free on a node. An overbooked one has less than nothing. */
export const freeOn = (node: NodeView) =>
  takesTasks(node) ? texts.free(amounts(node.cpu_free_nano, node.memory_free_bytes)) : texts.closed;

/** Says what is free in a group of nodes. */
export function freeIn(nodes: NodeView[]): string {
  const { cpu, memory, openCount } = capacity(nodes);
  return openCount > 0 ? texts.free(amounts(cpu.free, memory.free)) : texts.closed;
}

/** The largest free pieces, which can be on two nodes. Empty if nothing is free. */
export function largest({ cpu: { most: cpu }, memory: { most: memory } }: Capacity): string {
  if (cpu && cpu.node === memory?.node) return texts.most(`${amounts(cpu.free, memory.free)} (${cpu.node})`);
  const pieces = [cpu && `${cpus(cpu.free)} CPU (${cpu.node})`, memory && `${bytes(memory.free)} (${memory.node})`];
  return cpu || memory ? texts.most(pieces.filter(Boolean).join(", ")) : "";
}
