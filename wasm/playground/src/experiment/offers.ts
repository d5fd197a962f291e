/** What "What if…" offers for a node, a service, a step or the whole swarm, as changes in the words of `--set`. */
import type { ExperimentEdit, Line, NodeView, ServiceView } from "../core";
import { clock } from "../messages/format";
import type { Player } from "../simulation/player.svelte";
import { texts } from "./texts";

export type Subject =
  { node: NodeView } | { service: ServiceView } | { step: Line } | { zone: string; selector: string } | "swarm";

/** A variant to be made. */
export interface Wish {
  /** The rest of the question that "What if" begins. */
  what: string;
  set: string[];
  /** Changes that all variants get. */
  share?: string[] | undefined;
}

export interface Offer {
  what: string;
  /** A change, or none for a copy. */
  change: string | null;
  /** From when it can be made; `then` for a change that names its moment. */
  times: Time[];
  /** The service whose update shows the difference. */
  updated?: string;
  /** The nodes whose failure shows the difference. */
  failing?: string[];
}

export type Time = "now" | "start" | "then";

const { ifs } = texts;
const BOTH: Time[] = ["now", "start"];
/** A step is offered with the failure of so many nodes. */
const NODE_COUNT_MAX = 4;
/** A failure that an offer brings comes this long after the present moment. */
const LOSS_AFTER_NS = 3e9;

const duration = (ns: number) => `${(ns / 1e9).toFixed(9).replace(/\.?0+$/, "")}s`;
const offer = (what: string, change: string | null, ...times: Time[]): Offer => ({ what, change, times });
const updates = ({ lines }: Player) =>
  lines.filter(({ kind, text }) => kind === "command" && /service update .*--(image|force|env-)/s.test(text));

function forNode(player: Player, { name, role, is_up, availability, labels: { zone } }: NodeView) {
  return [
    is_up && offer(ifs.fails(name), `crash=${name}`, "now"),
    updates(player).length > 0 && offer(ifs.failsInUpdate(name), `crash=${name}@update`, "then"),
    zone !== undefined && offer(ifs.zoneFails(zone), `crash=zone=${zone}`, "now"),
    availability !== "drain" && offer(ifs.drained(name), `drain=${name}`, "now"),
    role === "worker" && offer(ifs.oneMore(name), `add-worker=${name}`, ...BOTH),
    ...(role === "manager" ? forManagers(player) : []),
    (role === "worker" || managerCount(player) > 1) && offer(ifs.without(name), `remove-node=${name}`, "start"),
  ];
}

const namesWithRole = ({ view }: Player, role: string) =>
  (view?.nodes ?? []).filter((node) => node.role === role).map((node) => node.name);

const managerCount = (player: Player) => namesWithRole(player, "manager").length;

/** Each count comes with the loss of half of the smaller group of managers. */
function forManagers(player: Player): Offer[] {
  const managers = namesWithRole(player, "manager");
  const otherCounts = [3, 5].filter((count) => count !== managers.length);

  return otherCounts.map((count) => {
    const lostCount = Math.ceil(Math.min(count, managers.length) / 2);
    return { ...offer(ifs.managers(count), `managers=${count}`, "start"), failing: managers.slice(0, lostCount) };
  });
}

/** Where tasks run, and how fast they start, matters once a worker is lost. */
const withLoss = (player: Player, plain: Offer): Offer => ({
  ...plain,
  failing: namesWithRole(player, "worker").slice(0, 1),
});

function forService({ view }: Player, { name, replicas, constraints }: ServiceView) {
  const set = (what: string, change: string) => offer(what, `${name}.${change}`, ...BOTH);
  const inUpdate = (what: string, change: string) => ({ ...set(what, change), updated: name });

  const counts = replicas === null ? [] : [Math.max(1, 2 * replicas)];
  if (replicas !== null && replicas > 1) counts.push(1);
  const hasZones = view?.nodes.some(({ labels }) => "zone" in labels);

  return [
    ...counts.map((count) => set(ifs.replicas(name, count), `replicas=${count}`)),
    inUpdate(ifs.order(name, "start-first"), "update-order=start-first"),
    inUpdate(ifs.order(name, "stop-first"), "update-order=stop-first"),
    inUpdate(ifs.twoAtOnce(name), "update-parallelism=2"),
    set(ifs.rollsBack(name), "update-failure-action=rollback"),
    inUpdate(ifs.healthCheck(name), "health-check=on"),
    !constraints.some((constraint) => constraint.includes("node.role")) &&
      set(ifs.onWorkers(name), "constraint=node.role==worker"),
    replicas !== null && set(ifs.onePerNode(name), "max-per-node=1"),
    replicas !== null && hasZones && set(ifs.spread(name), "spread=node.labels.zone"),
  ];
}

function forStep({ view }: Player, { at_ns: at }: Line) {
  const nodes = view?.nodes.slice(-NODE_COUNT_MAX) ?? [];
  return [
    offer(ifs.skipped(clock(at, 1)), `skip=${duration(at)}`, "then"),
    ...nodes.map(({ name }) =>
      offer(ifs.failsAt(name, clock(at + 1e9, 1)), `crash=${name}@${duration(at + 1e9)}`, "then"),
    ),
  ];
}

const forSwarm = (player: Player) => [
  ...forManagers(player),
  withLoss(player, offer(ifs.moreWorkers, "workers=+1", "start")),
  player.view?.nodes.some(({ role }) => role === "worker") &&
    withLoss(player, offer(ifs.fewerWorkers, "workers=-1", "start")),
  player.requests.length > 0 && withLoss(player, offer(ifs.traffic, "traffic=10x", "start")),
  withLoss(player, offer(ifs.slowImage, "slow-image=30s", "start")),
  offer(ifs.typed, null, "now"),
];

export function offers(player: Player, subject: Subject): Offer[] {
  const possible = (candidates: (Offer | false | undefined)[]) => candidates.filter((candidate) => !!candidate);

  if (subject === "swarm") return possible(forSwarm(player));
  if ("zone" in subject) return [offer(ifs.zoneFails(subject.zone), `crash=${subject.selector}`, "now")];
  if ("node" in subject) return possible(forNode(player, subject.node));
  return possible("service" in subject ? forService(player, subject.service) : forStep(player, subject.step));
}

/** Returns the steps that all columns need before an offer makes a difference. */
function sharedSteps(player: Player, { updated, failing = [] }: Offer, from: number, now: number) {
  // A way to update shows nothing without an update.
  if (updated) {
    const hasUpdate = updates(player).some((line) => line.at_ns >= from && line.text.split(/\s/).includes(updated));
    if (!hasUpdate) return [`update=${updated}@${duration(now + 1e9)}`];
  }

  // A run that has a failure of its own needs no further one.
  if (failing.length === 0 || player.lines.some(({ kind }) => kind === "fault")) return undefined;
  return failing.map((node) => `crash=${node}@${duration(now + LOSS_AFTER_NS)}`);
}

/** Returns the variant that an offer makes at the present moment. */
export function wish(player: Player, taken: Offer, time: Time): Wish {
  // A tenth of a second reads better in the file.
  const now = Math.ceil(player.now / 1e8) * 1e8;
  const from = time === "now" ? now : 0;
  const suffix = time === "now" ? `@${duration(now)}` : "";

  return {
    what: taken.what,
    set: taken.change === null ? [] : [taken.change + suffix],
    share: sharedSteps(player, taken, from, now),
  };
}

/** Returns the edits that add a variant to a file. `like` is the column that the variant starts from. */
export const editsOf = ({ what, set, share }: Wish, like: number | null = null, name = what): ExperimentEdit[] => [
  { add: { name, set, like, first_name: texts.asItIs } },
  ...(share ? [{ share }] : []),
];
