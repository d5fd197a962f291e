/** The lines below the tasks of a card: labels, goals, volumes, containers, images and resources. */
import type { NodeView } from "../../core";
import { cpus } from "../../messages/format";
import { texts as mechanism } from "../../messages/mechanism";
import type { CountedNode } from "../../simulation/census";
import { gaugesOf, type Gauge } from "../../simulation/gauges";
import type { Player } from "../../simulation/player.svelte";
import { isWanted } from "../../simulation/tasks";
import { textWidth } from "../../widgets/labels";
import { LETTER_SIZE } from "../layout/plan";
import { texts } from "../texts";

export interface Note {
  text: string;
  /** Words after the text, which stay whole if the text is shortened. */
  remark?: string;
  tone?: "warning" | "harm";
  /** A volume is a disk, which takes two lines. */
  disk?: "full" | "empty";
  /** How full the bar under the text is, from 0 to 1. */
  part?: number;
}

/** A card names so many volumes and containers. The node's sheet has all. */
export const THING_COUNT_MAX = 2;
const WIDTHS = {
  labelsMax: 190,
  goal: 170,
  disk: 150,
  container: 220,
  meter: 164,
  gauge: 104,
  image: 151,
  address: 110,
};
/** A card has so many lines about images. Those that it lacks come first. */
const IMAGE_LINES_MAX = 2;
/** A digest is shortened to so many digits. */
const DIGEST_LENGTH = 4;

/** A worker stands in the box of its zone. A manager does not, and so names its zone. */
function labelsText({ role, labels }: Pick<NodeView, "role" | "labels">, zoneLabel: string): string {
  return Object.entries(labels)
    .filter(([key]) => key !== zoneLabel || role === "manager")
    .map(([key, value]) => (key === zoneLabel ? texts.zone(key, value) : `${key}=${value}`))
    .join(" ");
}

/** Returns the room that `notesOf` and `shownGauges` need for a node at its fullest. */
export function noteRoom({ sight, overview, wanted }: Player, node: CountedNode) {
  const labels = node.member ? labelsText(node.member, overview.zoneLabel) : "";
  const widths = wanted.filter((goal) => goal.node === node.name).map(() => WIDTHS.goal);

  if (labels) widths.push(Math.min(WIDTHS.labelsMax, textWidth(labels, LETTER_SIZE) + 2));

  const { volumes, standalones, cpuMeters, gauges, allGauges, imageLines } = node.notes;
  const addLines = (count: number, width: number) => widths.push(...Array<number>(count).fill(width));
  const diskCount = Math.min(THING_COUNT_MAX, volumes);
  addLines(2 * diskCount, WIDTHS.disk);
  addLines(Math.min(THING_COUNT_MAX - diskCount, standalones), WIDTHS.container);
  addLines(Math.min(IMAGE_LINES_MAX, imageLines), WIDTHS.image);
  addLines(sight.hasDetails ? 1 : 0, WIDTHS.address);
  addLines(sight.hasDetails ? 1 : cpuMeters, WIDTHS.meter);
  addLines(2 * (sight.hasDetails ? allGauges : gauges), WIDTHS.gauge);

  return { noteCount: widths.length, noteWidth: Math.max(0, ...widths) };
}

function goals(player: Player, node: NodeView): Note[] {
  return player.wanted
    .filter((goal) => goal.node === node.name)
    .flatMap(({ service, count }) => {
      const running = [...player.running.values()].filter(
        (task) => task.node === node.id && isWanted(task) && player.serviceNames.get(task.service ?? -1) === service,
      ).length;
      if (count + running === 0) return [];

      const text = `${mechanism.goal}: ${service}`;
      if (running > count) return { text, remark: mechanism.surplus(running - count), tone: "warning" };
      return { text, remark: mechanism.filled(running, count), part: running / count };
    });
}

function things({ sight }: Player, node: NodeView): Note[] {
  const volumes = sight.facts.volumes
    .filter((volume) => volume.node === node.id)
    .sort((a, b) => Number(b.is_left_behind) - Number(a.is_left_behind))
    .map(({ name, is_used, is_left_behind, lacks_earlier_data }): Note => {
      const text = `${mechanism.volume} ${name}`;
      if (lacks_earlier_data) return { text, disk: "empty", remark: mechanism.startedEmpty, tone: "harm" };
      if (is_left_behind) return { text, disk: "full", remark: mechanism.leftBehind, tone: "warning" };
      return { text, disk: "full", remark: is_used ? "" : mechanism.unused };
    });

  const containers = sight.facts.standalones
    .filter((container) => container.node === node.id)
    .map(({ name, is_running }) => ({
      text: `${mechanism.container} ${name}`,
      remark: is_running ? "" : mechanism.exited,
    }));

  return [...volumes, ...containers];
}

function cpuMeter({ cpu_nano: total, cpu_free_nano: free }: NodeView, showsEmpty: boolean): Note[] {
  const part = total > 0 ? (total - free) / total : 0;
  return showsEmpty || part > 0
    ? [{ text: `${mechanism.cpuReserved} ${cpus(total - free)} / ${cpus(total)}`, part }]
    : [];
}

/** Returns `shop:1`, or `shop@9f3a…` for a digest, without the registry and the path. */
function shortImage(name: string): string {
  const [repository = "", digest] = name.replace(/^.*\//, "").split("@sha256:");
  return digest ? `${repository}@${digest.slice(0, DIGEST_LENGTH)}…` : repository;
}

/** Without its registry, a node can start only the images that it has under the name that a task asks for. */
function images({ sight }: Player, node: NodeView): Note[] {
  return (sight.facts.registries?.images ?? [])
    .filter((image) => image.node === node.id)
    .sort((a, b) => Number(a.is_present) - Number(b.is_present))
    .flatMap(({ needed, is_present, other_name }): Note[] => {
      if (is_present) return [{ text: `✓ ${mechanism.needsImage(shortImage(needed))}` }];

      const lack: Note = { text: `✗ ${mechanism.needsImage(shortImage(needed))}`, tone: "harm" };
      return other_name === null ? [lack] : [lack, { text: mechanism.hasOnlyImage(shortImage(other_name)) }];
    });
}

/** Returns the bars of memory for a node's card, or all of them for its sheet. */
export function shownGauges(player: Player, node: NodeView, place: "card" | "sheet"): Gauge[] {
  const { facts, hasDetails, knowsFree } = player.sight;
  // Only a leak reads the clock, so other cards are not drawn again in every frame.
  const leaks = facts.memory.some((use) => use.node === node.id && use.leak_bytes_per_second > 0);
  const gauges = gaugesOf(node, facts, leaks ? (player.frame?.now ?? 0) : 0, place === "sheet" || hasDetails);
  return gauges.filter(({ kind }) => knowsFree || kind !== "reserved");
}

/** Returns the notes of a node for its card, or all of them for its sheet. */
export function notesOf(player: Player, node: NodeView, place: "card" | "sheet"): Note[] {
  const isCard = place === "card";
  const hasDetails = !isCard || player.sight.hasDetails;
  const labels = labelsText(node, isCard ? player.overview.zoneLabel : "");

  return [
    ...goals(player, node),
    ...(labels ? [{ text: labels }] : []),
    ...things(player, node).slice(0, isCard ? THING_COUNT_MAX : undefined),
    ...images(player, node).slice(0, isCard ? IMAGE_LINES_MAX : undefined),
    ...(hasDetails ? [{ text: node.address }] : []),
    ...(player.sight.knowsFree ? cpuMeter(node, hasDetails) : []),
  ];
}
