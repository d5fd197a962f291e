/** Chooses the bars of memory that say something about a node. The census counts them, and the card draws them. */
import type { ContainerMemory, Mechanism, NodeView } from "../core";

export interface Piece {
  /** Null for a plain container, and for the tasks of a swarm that is too large to list them. */
  task: number | null;
  bytes: number;
  /** A piece that is `killed` or `refused` has found no room, and so passes the end of its bar. */
  state: "held" | "killed" | "refused";
}

export interface Gauge {
  /** One container under its limit, all containers of the node, or what the scheduler has reserved there. */
  kind: "limit" | "use" | "reserved";
  capacityBytes: number;
  pieces: Piece[];
}

/** A card has bars for so many containers with a limit. The node's sheet has all. */
const LIMIT_COUNT_MAX = 2;
/** A smaller share of a node's memory is no news, unless it grows. */
const USE_SHARE_MIN = 0.25;

export const totalBytes = (pieces: Piece[]) => pieces.reduce((sum, piece) => sum + piece.bytes, 0);

function useGauges(node: NodeView, mechanism: Mechanism | null, nowNs: number, showsAll: boolean): Gauge[] {
  const use = mechanism?.memory.find((entry) => entry.node === node.id);
  if (!use) return [];

  const leakingSeconds = Math.max(0, nowNs - use.at_ns) / 1e9;
  const pieceOf = ({ task, bytes, leak_bytes_per_second, kill }: ContainerMemory): Piece => ({
    task,
    bytes: bytes + leak_bytes_per_second * leakingSeconds,
    state: kill ? "killed" : "held",
  });

  const gauges = use.containers
    .filter(({ limit_bytes, kill }) => limit_bytes !== null && kill !== "node_full")
    .sort((a, b) => Number(b.kill !== null) - Number(a.kill !== null))
    .slice(0, showsAll ? undefined : LIMIT_COUNT_MAX)
    .map((it): Gauge => ({ kind: "limit", capacityBytes: it.limit_bytes ?? 0, pieces: [pieceOf(it)] }));

  const sharing = use.containers.filter(({ kill }) => kill !== "over_limit");
  const pieces = sharing.map(pieceOf);
  const growsFreely = sharing.some((it) => it.leak_bytes_per_second > 0 && it.limit_bytes === null);
  if (showsAll || growsFreely || totalBytes(pieces) > USE_SHARE_MIN * node.memory_bytes) {
    gauges.push({ kind: "use", capacityBytes: node.memory_bytes, pieces });
  }
  return gauges;
}

function reservedGauges(node: NodeView, mechanism: Mechanism | null, showsAll: boolean): Gauge[] {
  const listed = (mechanism?.reservations ?? [])
    .filter((reservation) => reservation.node === node.id)
    .map(({ task, bytes, lacks_room }): Piece => ({ task, bytes, state: lacks_room ? "refused" : "held" }));

  const reservedBytes = node.memory_bytes - node.memory_free_bytes;
  const isUnlisted = listed.length === 0 && reservedBytes > 0;
  const pieces: Piece[] = isUnlisted ? [{ task: null, bytes: reservedBytes, state: "held" }] : listed;
  return showsAll || pieces.length > 0 ? [{ kind: "reserved", capacityBytes: node.memory_bytes, pieces }] : [];
}

/** With `showsAll`, it also returns the bars that are empty. */
export const gaugesOf = (node: NodeView, mechanism: Mechanism | null, nowNs: number, showsAll = false): Gauge[] => [
  ...useGauges(node, mechanism, nowNs, showsAll),
  ...reservedGauges(node, mechanism, showsAll),
];
