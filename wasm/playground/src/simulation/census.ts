/** Counts what a picture needs room for: at one moment, over a whole run, or over all variants of an experiment. */
import type { Mechanism, NodeView, View } from "../core";
import { gaugesOf } from "./gauges";
import { countByNode, isStuck, isWanted, shownTasks, type Task } from "./tasks";

/** Larger clusters are drawn as cells on a canvas, and get no census. */
export const PICTURED_NODES_MAX = 30;
export const PICTURED_TASKS_MAX = 1_000;

/** What a card has below its tasks. */
export interface NoteCounts {
  volumes: number;
  /** The containers that no task manages. */
  standalones: number;
  cpuMeters: number;
  /** The bars of memory, without and with the details. */
  gauges: number;
  allGauges: number;
  /** The lines about the images that the node has or lacks. */
  imageLines: number;
}

export interface CountedNode {
  /** Names the node's place in the picture. See `seatKeys`. */
  key: string;
  name: string;
  /** Null for a machine outside of the swarm. */
  member: Pick<NodeView, "role" | "labels"> | null;
  taskCount: number;
  notes: NoteCounts;
}

export interface CountedService {
  key: string;
  slotCount: number;
  /** Whether a slot can hold an old and a new task at once. */
  startsFirst: boolean;
}

export interface Census {
  nodes: CountedNode[];
  services: CountedService[];
  /** The number of tasks that wait for a node or an address. */
  stuckCount: number;
  /** Whether a registry is away. One that always answers is not drawn. */
  hasRegistry: boolean;
}

export const EMPTY_CENSUS: Census = {
  nodes: [],
  services: [],
  stuckCount: 0,
  hasRegistry: false,
};

const NO_NOTES: NoteCounts = { volumes: 0, standalones: 0, cpuMeters: 0, gauges: 0, allGauges: 0, imageLines: 0 };

/**
 * Returns the key of each node's place, by the node's number. The key is the hostname, so a machine keeps its place
 * when it joins again, and has the same place in every variant. Older entries with that name get places of their own.
 */
export function seatKeys(nodes: NodeView[]): Map<number, string> {
  const newest = new Map(nodes.map(({ name, id }) => [name, id]));
  return new Map(nodes.map(({ name, id }) => [id, newest.get(name) === id ? name : `${name}#${id}`]));
}

function countNotes(node: NodeView, mechanism: Mechanism | null, nowNs: number): NoteCounts {
  const onNode = <T extends { node: number }>(entries: T[] = []) => entries.filter((entry) => entry.node === node.id);
  const images = onNode(mechanism?.registries?.images);

  return {
    volumes: onNode(mechanism?.volumes).length,
    standalones: onNode(mechanism?.standalones).length,
    cpuMeters: node.cpu_free_nano < node.cpu_nano ? 1 : 0,
    gauges: gaugesOf(node, mechanism, nowNs).length,
    allGauges: gaugesOf(node, mechanism, nowNs, true).length,
    imageLines: images.length + images.filter((image) => image.other_name !== null).length,
  };
}

/** Counts one moment of a run. */
export function takeCensus(view: View, tasks: Task[], mechanism: Mechanism | null, nowMs: number): Census {
  const keys = seatKeys(view.nodes);
  const shown = shownTasks(tasks, nowMs);
  const taskCounts = countByNode(shown);

  const members = view.nodes.map((node) => ({
    key: keys.get(node.id) ?? node.name,
    name: node.name,
    member: { role: node.role, labels: node.labels },
    taskCount: taskCounts.get(node.id) ?? 0,
    notes: countNotes(node, mechanism, nowMs * 1e6),
  }));
  const machines = view.machines.map((name) => ({ key: name, name, member: null, taskCount: 0, notes: NO_NOTES }));

  const services = view.services.map(({ id, name, mode, replicas }) => {
    const wantedCount = replicas ?? shown.filter((task) => task.service === id && isWanted(task)).length;
    return {
      key: name,
      slotCount: mode.endsWith("job") ? 0 : Math.max(1, wantedCount),
      startsFirst: mechanism?.updates.some((update) => update.service === id && update.starts_first) ?? false,
    };
  });

  return {
    nodes: [...members, ...machines],
    services,
    stuckCount: shown.filter(isStuck).length,
    hasRegistry: Boolean(mechanism?.registries),
  };
}

function mostNotes(first: NoteCounts, second: NoteCounts): NoteCounts {
  const most = { ...first };
  for (const kind of Object.keys(most) as (keyof NoteCounts)[]) most[kind] = Math.max(first[kind], second[kind]);
  return most;
}

function mergeByKey<T extends { key: string }>(entries: T[], merge: (earlier: T, later: T) => T): T[] {
  const merged = new Map<string, T>();
  for (const entry of entries) {
    const earlier = merged.get(entry.key);
    merged.set(entry.key, earlier ? merge(earlier, entry) : entry);
  }
  return [...merged.values()];
}

/** Returns a census with room for both. The order is that of the first; roles and labels are those of the second. */
export function fullest(first: Census, second: Census): Census {
  return {
    nodes: mergeByKey([...first.nodes, ...second.nodes], (earlier, later) => ({
      ...later,
      member: later.member ?? earlier.member,
      taskCount: Math.max(earlier.taskCount, later.taskCount),
      notes: mostNotes(earlier.notes, later.notes),
    })),
    services: mergeByKey([...first.services, ...second.services], (earlier, later) => ({
      key: later.key,
      slotCount: Math.max(earlier.slotCount, later.slotCount),
      startsFirst: earlier.startsFirst || later.startsFirst,
    })),
    stuckCount: Math.max(first.stuckCount, second.stuckCount),
    hasRegistry: first.hasRegistry || second.hasRegistry,
  };
}
