/** The few words that a stop writes on a card: the scheduler's verdict, or the votes of a candidate. */
import type { Message, NarratorStop, Why, WhyRank } from "../../core";
import { words } from "../../messages";
import { hasCode } from "../../messages/code";
import { texts } from "../texts";

export interface Stamp {
  kind: "struck" | "compared" | "winner" | "candidate" | "countdown" | "remark" | "trouble";
  text: string;
  /** A shorter text that still gives the reason. */
  summary?: string | undefined;
  /** What a card says if it has no room for the text. */
  brief: string;
  /** How much of a countdown is left, from 0 to 1. */
  part?: number;
  /** The stamps of a stop appear in this order. */
  turn: number;
}

/** If more nodes get a task at once, those without room for their reason show only a tick. */
const WORDED_WINNERS_MAX = 5;

/** Returns the shortest words for a comparison that a node has failed. */
function mismatch(message: Message): string {
  if (hasCode(message, "placement.not_available")) {
    return message.args.state === "ready" ? message.args.availability : message.args.state;
  }
  const { args } = message;
  return "constraint" in args ? texts.demands(String(args.constraint)) : words(message.text, message);
}

/** Names the kind of a comparison whose words are often too long for a card. */
function obstacleOf({ code, args }: Message): string | undefined {
  if (code === "placement.short_of_memory") return `✗ ${texts.lacksMemory}`;
  return "constraint" in args ? `✗ ${texts.failsConstraint}` : undefined;
}

/** Returns the shortest words for the rule by which a node has won or lost; null if its zone has lost as a whole. */
function comparison(node: WhyRank, { reason }: Why, service: string, isReceiver: boolean): string | null {
  const rule = node.is_chosen ? reason.rule : reason.rivals.find((rival) => rival.node === node.name)?.rule;
  const had = texts.had(node.service_tasks, service);

  switch (rule) {
    case "only-node":
      return texts.onlyNode;
    case "fewer-failures":
      return isReceiver ? had : texts.failures;
    case "fewer-service-tasks":
      return node.is_chosen ? `${had}, ${texts.fewest}` : had;
    case "fewer-tasks":
      return `${had}, ${texts.inAll(node.active_tasks)}`;
    case "tie":
      return `${had}, ${texts.tie}`;
    case "share":
    case "group-tie":
    case "full-group":
    case "filled-first":
    case "handed-on-share":
      return isReceiver ? had : null;
    default:
      return had;
  }
}

/** Returns the verdicts by hostname. `receivers` are the nodes that got a task of the service at this stop. */
export function verdicts(why: Why, service: string, receivers: string[]): Map<string, Stamp> {
  const filters = [...new Set(why.matrix.flatMap((node) => node.counted_under ?? []))].sort((a, b) => a - b);
  const stamps = new Map<string, Stamp>();

  for (const { name, counted_under: filter, findings } of why.matrix) {
    const failed = findings[filter ?? -1]?.[0];
    if (filter === null || !failed) continue;
    stamps.set(name, {
      kind: "struck",
      text: `✗ ${texts.ruledOut}: ${mismatch(failed)}`,
      summary: obstacleOf(failed),
      brief: `✗ ${texts.ruledOut}`,
      turn: filters.indexOf(filter),
    });
  }

  const turn = filters.length;
  const chosen = new Set(receivers).size > WORDED_WINNERS_MAX ? "✓" : `✓ ${texts.chosen}`;
  for (const node of why.ranking) {
    const isReceiver = receivers.includes(node.name);
    const text = comparison(node, why, service, isReceiver);
    if (text === null) continue;

    stamps.set(
      node.name,
      isReceiver
        ? { kind: "winner", text: `✓ ${texts.chosen}: ${text}`, brief: chosen, turn }
        : { kind: "compared", text, brief: texts.had(node.service_tasks, service), turn },
    );
  }
  return stamps;
}

const zoneCount = (count: number): Stamp => ({ kind: "compared", text: texts.hadTasks(count), brief: "", turn: 0 });

/**
 * Returns the verdict on a zone, if the service is spread over the zones. `zones` has the hostnames in each of them.
 */
export function zoneVerdict({ branches, ranking }: Why, zone: string, zones: Map<string, string[]>): Stamp | undefined {
  const branch = branches.find(({ value }) => value === zone);
  if (!branch) {
    // The scheduler has not asked this zone. Its count is known if all of its nodes have passed the filters.
    const members = zones.get(zone) ?? [];
    const ranked = ranking.filter(({ name }) => members.includes(name));
    const isKnown = branches.some(({ value }) => zones.has(value)) && ranked.length === members.length;
    return isKnown ? zoneCount(ranked.reduce((sum, node) => sum + node.service_tasks, 0)) : undefined;
  }

  // The scheduler asks a zone again when another one cannot take its share.
  const turns = branches.filter(({ value, level }) => value === zone && level === branch.level);
  const takenCount = turns.reduce((sum, { took }) => sum + took, 0);
  if (takenCount === 0) return zoneCount(branch.tasks);

  // A zone takes several tasks at once, so the count in the reason for one of them lies in this range.
  const growth = texts.grows(branch.tasks, branch.tasks + takenCount);
  return { kind: "winner", text: `✓ ${growth}`, brief: "✓", turn: 0 };
}

/** Returns the votes of a node, if it is a candidate at this stop. */
export function tally({ tallies, scene }: NarratorStop, node: number): Stamp | undefined {
  const ballot = tallies.find((counted) => counted.candidate === node);
  if (!ballot) return undefined;

  const count = ballot.voters.length;
  const dots = "●".repeat(count).padEnd(ballot.manager_count, "○");
  const votes = `${dots} ${texts.tally(count, ballot.manager_count)}`;
  if (scene === "victory") return { kind: "winner", text: `${texts.elected} ${votes}`, brief: texts.elected, turn: 0 };

  const text = `${votes}, ${count < ballot.needed ? texts.needs(ballot.needed) : texts.majority}`;
  // The count rises once the votes have arrived.
  return { kind: "candidate", text, brief: dots, turn: scene === "votes" ? 2 : 0 };
}
