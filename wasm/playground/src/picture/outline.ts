/** Turns the swarms on the page into what the layout needs. All variants share one outline, and so one plan. */
import { t } from "../messages";
import { EMPTY_CENSUS, fullest, PICTURED_NODES_MAX, PICTURED_TASKS_MAX, takeCensus } from "../simulation/census";
import type { Census, CountedNode } from "../simulation/census";
import type { Player } from "../simulation/player.svelte";
import type { Survey } from "../simulation/survey";
import { textWidth } from "../widgets/labels";
import { largest } from "./layout/blocks";
import { LETTER_SIZE, type GroupOutline, type NodeOutline, type Outline } from "./layout/plan";
import { noteRoom } from "./nodes/notes";
import { byName } from "./overview/groups";
import { texts } from "./texts";

/** Longer names are shortened. */
const NAME_WIDTH_MAX = 190;
const TITLE_WIDTH_MAX = 130;
/** The icon of a client, and the paddings around its words. */
const CLIENT_PADDING = 68;
const REGISTRY_WIDTH = 112;

export const nodeNameWidth = (name: string) => Math.min(NAME_WIDTH_MAX, textWidth(name, 15, "bold") + 3);

/** A survey samples a long run, or skips it. So a run also keeps the room that it has needed on the screen. */
const fullestSeen = new WeakMap<Survey, Census>();

/** Counts the fullest moments of a run. Roles and zones are those of the present moment. */
function censusOf({ ahead, view, tasks, mechanism, fadeMs }: Player): Census {
  const present = view ? takeCensus(view, tasks, mechanism, fadeMs) : EMPTY_CENSUS;
  if (!ahead) return present;

  const census = fullest(fullestSeen.get(ahead.survey) ?? ahead.survey.census, present);
  fullestSeen.set(ahead.survey, census);
  return census;
}

function groupsOf(workers: CountedNode[], label: string, outline: (node: CountedNode) => NodeOutline): GroupOutline[] {
  const zoneOf = (node: CountedNode) => node.member?.labels[label] ?? null;
  const zones = [...new Set(workers.flatMap((node) => zoneOf(node) ?? []))].sort(byName);

  return [...zones, null]
    .map((zone) => ({
      zone,
      titleWidth: zone === null ? 0 : Math.min(TITLE_WIDTH_MAX, textWidth(texts.zone(label, zone), 14, "bold")),
      nodes: workers.filter((node) => zoneOf(node) === zone).map(outline),
    }))
    .filter((group) => group.nodes.length > 0);
}

/** Returns the room for the longest thing that a client says in a run. */
function clientWidthOf({ requests, pulse }: Player): number {
  const highestRate = largest(pulse, ({ ok, failed, length_ns }) => Math.ceil((ok + failed) / (length_ns / 1e9)));
  // Only the number of digits counts, so that the plan stays while the run is being computed.
  const count = 10 ** Math.max(2, String(highestRate).length) - 1;

  const wordings = [texts.allFail, ...requests.map(({ client }) => texts.someFail(client, count, count))];
  return CLIENT_PADDING + largest(wordings, (words) => textWidth(words, 15, "bold"));
}

/** Returns null for swarms that are too large for the picture. */
export function outlineOf(players: Player[]): Outline | null {
  const [first] = players;
  if (!first || players.some(({ view }) => !view || view.nodes.length > PICTURED_NODES_MAX)) return null;

  const census = players.map(censusOf).reduce(fullest);
  if (census.nodes.reduce((sum, node) => sum + node.taskCount, 0) > PICTURED_TASKS_MAX) return null;

  const isManager = (node: CountedNode) => node.member?.role === "manager";
  const workers = census.nodes.filter((node) => !isManager(node));
  const outline = (node: CountedNode): NodeOutline => ({
    key: node.key,
    nameWidth: nodeNameWidth(node.name),
    taskCount: node.taskCount,
    ...noteRoom(first, node),
  });

  const racks = census.services
    .filter(({ slotCount }) => slotCount > 0)
    .map(({ key, slotCount, startsFirst }) => {
      const width = largest([texts.wants(slotCount, key), texts.lastHeard], (line) => textWidth(line, LETTER_SIZE));
      const widest = Math.max(width, textWidth(texts.paused, LETTER_SIZE, "bold"));
      return { service: key, captionWidth: Math.min(NAME_WIDTH_MAX, widest + 2), slotCount, startsFirst };
    });

  const taskNameWidth = largest(census.services, ({ key, slotCount }) => textWidth(`${key}.${slotCount}`, 14, "mono"));
  const clientCount = largest(players, (player) => player.requests.length);

  return {
    managers: census.nodes.filter(isManager).map(outline),
    groups: groupsOf(workers, first.overview.zoneLabel, outline),
    racks,
    clientCount,
    registryWidth: census.hasRegistry ? REGISTRY_WIDTH : 0,
    stuckCount: census.stuckCount,
    taskNameWidth: Math.min(NAME_WIDTH_MAX, taskNameWidth + 2),
    wordWidth: largest([t.readyTask, "preparing", "10.0.10.10"], (word) => textWidth(word, LETTER_SIZE, "bold")),
    clientWidth: largest(players, clientWidthOf),
  };
}
