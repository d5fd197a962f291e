/** The few words that a stop writes on a card: the scheduler's verdict, or the votes of a candidate. */
import type { Message, NarratorStop, Why, WhyRank } from "../core";
import { words } from "../messages";
import { texts } from "./texts";

export interface Stamp {
  kind: "struck" | "compared" | "winner" | "candidate";
  text: string;
  /** The stamps of a stop appear in this order. */
  turn: number;
}

/** Returns the shortest words for a comparison that a node has failed. */
function mismatch(message: Message): string {
  const { code, args } = message;
  if (code === "placement.not_available") return args.state === "ready" ? args.availability : args.state;
  return "constraint" in args ? texts.demands(String(args.constraint)) : words(message.text, message);
}

/** Returns the numbers by which the scheduler has compared a node with the others that passed. */
function comparison(own: WhyRank, { ranking, branches }: Why, service: string): string {
  if (ranking.length === 1) return texts.onlyNode;
  if (own.failures > 0 && !own.is_chosen) return texts.failures;
  const best = ranking.find((one) => one.is_chosen) ?? own;
  if (!own.is_candidate && branches.length > 0 && own.service_tasks < best.service_tasks) return texts.otherGroup;
  const had = texts.had(own.service_tasks, service);
  const rivals = ranking.filter((one) => one.service_tasks === best.service_tasks);
  if (ranking.every((one) => one === own || one.service_tasks > own.service_tasks)) return `${had}, ${texts.fewest}`;
  if (!rivals.includes(own) || rivals.length === 1) return had;
  if (rivals.some((one) => one.active_tasks !== best.active_tasks)) return `${had}, ${texts.inAll(own.active_tasks)}`;
  return branches.length > 0 ? had : `${had}, ${texts.tie}`;
}

/** Returns the verdicts by hostname. `receivers` are the nodes that got a task of the service at this stop. */
export function verdicts(why: Why, service: string, receivers: string[]): Map<string, Stamp> {
  const filters = [...new Set(why.matrix.flatMap((one) => one.counted_under ?? []))].sort((a, b) => a - b);
  const stamps = new Map<string, Stamp>();
  for (const { name, counted_under: filter, findings } of why.matrix) {
    const failed = findings[filter ?? -1]?.[0];
    if (filter === null || !failed) continue;
    stamps.set(name, {
      kind: "struck",
      text: `✗ ${texts.ruledOut}: ${mismatch(failed)}`,
      turn: filters.indexOf(filter),
    });
  }
  for (const own of why.ranking) {
    const [text, turn] = [comparison(own, why, service), filters.length];
    stamps.set(
      own.name,
      receivers.includes(own.name)
        ? { kind: "winner", text: `✓ ${texts.chosen}: ${text}`, turn }
        : { kind: "compared", text, turn },
    );
  }
  return stamps;
}

/** Returns the votes of a node, if it is a candidate at this stop. */
export function tally({ tallies, scene }: NarratorStop, node: number): Stamp | undefined {
  const own = tallies.find((one) => one.candidate === node);
  if (!own) return undefined;
  const count = own.voters.length;
  const votes = `${"●".repeat(count).padEnd(own.manager_count, "○")} ${texts.tally(count, own.manager_count)}`;
  if (scene === "victory") return { kind: "winner", text: `${texts.elected} ${votes}`, turn: 0 };
  const text = `${votes}, ${count < own.needed ? texts.needs(own.needed) : texts.majority}`;
  // The count rises once the votes have arrived.
  return { kind: "candidate", text, turn: scene === "votes" ? 2 : 0 };
}
