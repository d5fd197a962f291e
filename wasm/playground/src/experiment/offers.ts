/**
 * What "What if…" offers for a node, a service, a step or the whole swarm, as changes in the words of `--set`. A change
 * that is no event itself comes with the event that shows its effect.
 */
import type { ExperimentBoard, ExperimentEdit, Line, Message, NodeView, ServiceView } from "../core";
import { hasCode } from "../messages/code";
import { clock } from "../messages/format";
import { argumentTexts, clausesOf } from "../narrator/sentences";
import { texts as picture } from "../picture/texts";
import type { Player } from "../simulation/player.svelte";
import { isJob } from "../simulation/standing";
import { isOver, isWanted } from "../simulation/tasks";
import { texts } from "./texts";

/** What the offers need to know of a run. */
export type Situation = Pick<Player, "view" | "tasks" | "lines" | "stops" | "requests" | "now"> & {
  overview: { zoneLabel: string };
};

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
  /** What has to happen in all columns before the change makes a difference. */
  test?: Test;
  /** How long the change takes if it is made now. A loss during that time would hide what it is good for. */
  rolloutNs?: number;
}

type Test =
  /** The nodes lose power. Each has a name as events take it, such as `zone=a`. */
  | { kind: "loss"; nodes: string[] }
  | { kind: "update"; service: string }
  /** An update to a generated version of the image, which exits at once, or takes a while until it listens. */
  | { kind: keyof typeof VERSIONS; service: string; repository: string };

export type Time = "now" | "start" | "then";

const { ifs } = texts;
const BOTH: Time[] = ["now", "start"];
/** The newest version of Docker that the model knows, as the change `engine` takes it. */
const NEWEST_ENGINE = "29";
/** A step is offered with the failure of so many nodes. */
const NODE_COUNT_MAX = 4;
/** An event that an offer brings comes this long after the present moment. */
const LOSS_AFTER_NS = 3e9;
const UPDATE_AFTER_NS = 1e9;
/** An update takes about this long for each task. A loss waits for it up to the second time. */
const TASK_UPDATE_NS = 6e9;
const ROLLOUT_NS_MAX = 60e9;
/** The keys of the generated images, by their tags. */
const VERSIONS = { broken: ["exits.after=1s", "exits.code=1"], slow: ["warm_up=5s"] };
const LOSSES: Message["code"][] = [
  "fault.power_lost",
  "fault.engine_killed",
  "fault.engine_stopped",
  "fault.engine_frozen",
  "fault.cut_off",
];

const duration = (ns: number) => `${(ns / 1e9).toFixed(9).replace(/\.?0+$/, "")}s`;
const offer = (what: string, change: string | null, ...times: Time[]): Offer => ({ what, change, times });
const withLoss = (nodes: string[], plain: Offer): Offer => ({ ...plain, test: { kind: "loss", nodes } });
const updates = ({ lines }: Situation) =>
  lines.filter(({ kind, text }) => kind === "command" && /service update .*--(image|force|env-)/s.test(text));

const nodesWithRole = ({ view }: Situation, role: string) => (view?.nodes ?? []).filter((node) => node.role === role);
const namesWithRole = (run: Situation, role: string) => nodesWithRole(run, role).map((node) => node.name);
const liveTasks = ({ tasks }: Situation) => tasks.filter((task) => isWanted(task) && !isOver(task));

/** Returns the name of the node whose loss is felt most, or nothing if none of them is up. */
function busiest(run: Situation, nodes: NodeView[]): string[] {
  const load = ({ id }: NodeView) => liveTasks(run).filter((task) => task.node === id).length;
  const [node] = nodes.filter(({ is_up }) => is_up).sort((a, b) => load(b) - load(a));
  return node ? [node.name] : [];
}

function forNode(run: Situation, node: NodeView) {
  const { name, role } = node;
  const label = run.overview.zoneLabel || "zone";
  const zone = node.labels[label];
  const peers = nodesWithRole(run, role).filter(({ id }) => id !== node.id);

  return [
    node.is_up && offer(ifs.fails(name), `crash=${name}`, "now"),
    updates(run).length > 0 && offer(ifs.failsInUpdate(name), `crash=${name}@update`, "then"),
    zone !== undefined && offer(ifs.zoneFails(picture.zone(label, zone)), `crash=${label}=${zone}`, "now"),
    node.availability !== "drain" && offer(ifs.drained(name), `drain=${name}`, "now"),
    role === "worker" && withLoss(busiest(run, [node]), offer(ifs.oneMore(name), `add-worker=${name}`, ...BOTH)),
    ...(role === "manager" ? forManagers(run) : []),
    (role === "worker" || peers.length > 0) &&
      withLoss(busiest(run, peers), offer(ifs.without(name), `remove-node=${name}`, "start")),
  ];
}

/** Each count comes with the loss of half of the smaller group of managers. */
function forManagers(run: Situation): Offer[] {
  const managers = namesWithRole(run, "manager");
  const otherCounts = [3, 5].filter((count) => count !== managers.length);

  return otherCounts.map((count) => {
    const lostCount = Math.ceil(Math.min(count, managers.length) / 2);
    return withLoss(managers.slice(0, lostCount), offer(ifs.managers(count), `managers=${count}`, "start"));
  });
}

/** Returns the busiest node with a task of a service. It is a worker if possible, so that the quorum stays out of it. */
function busiestHost(run: Situation, service: ServiceView): string[] {
  const hasTask = ({ id }: NodeView) => liveTasks(run).some((task) => task.service === service.id && task.node === id);
  return ["worker", "manager"].flatMap((role) => busiest(run, nodesWithRole(run, role).filter(hasTask))).slice(0, 1);
}

/** Returns the zone that has most tasks of a service, as `zone=a`, or nothing if there are no zones. */
function fullestZone(run: Situation, service: ServiceView, label: string): string[] {
  const counts = new Map<string, number>();
  for (const { id, labels } of run.view?.nodes ?? []) {
    const zone = labels[label];
    const count = liveTasks(run).filter((task) => task.service === service.id && task.node === id).length;
    if (zone !== undefined) counts.set(zone, (counts.get(zone) ?? 0) + count);
  }

  const [fullest] = [...counts].sort(([, a], [, b]) => b - a);
  return fullest ? [`${label}=${fullest[0]}`] : [];
}

function forPlacement(run: Situation, service: ServiceView) {
  const { name, replicas, constraints } = service;
  const set = (what: string, change: string) => offer(what, `${name}.${change}`, ...BOTH);

  const rolloutNs = Math.min(ROLLOUT_NS_MAX, service.wanted * TASK_UPDATE_NS);
  const place = (what: string, change: string) => ({ ...set(what, change), rolloutNs });

  const onWorkers =
    !constraints.some((constraint) => constraint.includes("node.role")) &&
    withLoss(busiest(run, nodesWithRole(run, "manager")), place(ifs.onWorkers(name), "constraint=node.role==worker"));
  if (replicas === null) return [onWorkers];

  const host = busiestHost(run, service);
  const doubled = Math.max(1, 2 * replicas);
  const label = run.overview.zoneLabel || "zone";
  const zone = fullestZone(run, service, label);

  return [
    withLoss(host, set(ifs.replicas(name, doubled), `replicas=${doubled}`)),
    // Only the run knows on which node the one task is.
    replicas > 1 && withLoss([`node-of:${name}.1`], set(ifs.replicas(name, 1), "replicas=1")),
    onWorkers,
    withLoss(host, place(ifs.onePerNode(name), "max-per-node=1")),
    zone.length > 0 && withLoss(zone, place(ifs.spread(name, label), `spread=node.labels.${label}`)),
  ];
}

function forUpdates({ name, image }: ServiceView): Offer[] {
  const set = (what: string, change: string, test: Test = { kind: "update", service: name }) => ({
    ...offer(what, `${name}.${change}`, ...BOTH),
    test,
  });
  // The name becomes part of a path, in which a dot would begin another key.
  const repository = /([\w-]+)(:[^/]*)?$/.exec(image.replace(/@.*/, ""))?.[1] ?? "app";

  return [
    set(ifs.order(name, "start-first"), "update-order=start-first"),
    set(ifs.order(name, "stop-first"), "update-order=stop-first"),
    set(ifs.twoAtOnce(name), "update-parallelism=2"),
    set(ifs.rollsBack(name), "update-failure-action=rollback", { kind: "broken", service: name, repository }),
    set(ifs.healthCheck(name), "health-check=on", { kind: "slow", service: name, repository }),
  ];
}

/** A job is never updated task by task. */
const forService = (run: Situation, service: ServiceView) => [
  ...forPlacement(run, service),
  ...(isJob(service) ? [] : forUpdates(service)),
];

function forStep({ view }: Situation, { at_ns: at }: Line) {
  const nodes = view?.nodes.slice(-NODE_COUNT_MAX) ?? [];
  return [
    offer(ifs.skipped(clock(at, 1)), `skip=${duration(at)}`, "then"),
    ...nodes.map(({ name }) =>
      offer(ifs.failsAt(name, clock(at + 1e9, 1)), `crash=${name}@${duration(at + 1e9)}`, "then"),
    ),
  ];
}

function forSwarm(run: Situation) {
  const workers = nodesWithRole(run, "worker");
  // Where tasks run, and how fast they start, matters once a node is lost.
  const lost = busiest(run, workers.length > 0 ? workers : nodesWithRole(run, "manager"));

  return [
    ...forManagers(run),
    withLoss(lost, offer(ifs.moreWorkers, "workers=+1", "start")),
    // The last worker is the one that goes.
    workers.length > 0 && withLoss(busiest(run, workers.slice(0, -1)), offer(ifs.fewerWorkers, "workers=-1", "start")),
    run.requests.length > 0 && withLoss(lost, offer(ifs.traffic, "traffic=10x", "start")),
    withLoss(lost, offer(ifs.slowImage, "slow-image=30s", "start")),
    offer(ifs.engine(NEWEST_ENGINE), `engine=${NEWEST_ENGINE}`, "start"),
    offer(ifs.typed, null, "now"),
  ];
}

export function offers(run: Situation, subject: Subject): Offer[] {
  const possible = (candidates: (Offer | false | undefined)[]) => candidates.filter((candidate) => !!candidate);

  if (subject === "swarm") return possible(forSwarm(run));
  if ("zone" in subject) {
    const title = picture.zone(run.overview.zoneLabel, subject.zone);
    return [offer(ifs.zoneFails(title), `crash=${subject.selector}`, "now")];
  }
  if ("node" in subject) return possible(forNode(run, subject.node));
  return possible("service" in subject ? forService(run, subject.service) : forStep(run, subject.step));
}

/** Whether the run has such an event of its own while the change holds, and so needs no further one. */
function hasTest(run: Situation, test: Test, from: number): boolean {
  const isLater = ({ at_ns }: { at_ns: number }) => at_ns >= from;

  if (test.kind === "loss") {
    const losses = run.lines.filter(isLater).filter(({ message }) => message && LOSSES.includes(message.code));
    // The loss of a worker says nothing about managers.
    const managers = namesWithRole(run, "manager");
    if (!test.nodes.every((node) => managers.includes(node))) return losses.length > 0;
    return losses.some(({ message }) => argumentTexts(message).some((name) => managers.includes(name)));
  }

  const ownUpdates = updates(run).filter((line) => isLater(line) && line.text.split(/\s/).includes(test.service));
  if (test.kind === "update") return ownUpdates.length > 0;
  if (test.kind === "slow") return ownUpdates.some(({ text }) => text.includes("--image"));
  return run.stops
    .filter(isLater)
    .flatMap((stop) => clausesOf(stop.headline))
    .some((clause) => hasCode(clause, "narration.update_paused") && clause.args.services.includes(test.service));
}

/** Returns the changes that bring an event shortly after a moment. */
function stepsOf(test: Test, after: number): string[] {
  if (test.kind === "loss") return test.nodes.map((node) => `crash=${node}@${duration(after + LOSS_AFTER_NS)}`);

  const at = duration(after + UPDATE_AFTER_NS);
  if (test.kind === "update") return [`update=${test.service}@${at}`];

  const image = `${test.repository}:${test.kind}`;
  return [`${test.service}.image=${image}@${at}`, ...VERSIONS[test.kind].map((key) => `images.${image}.${key}`)];
}

/** Returns the variant that an offer makes at the present moment. */
export function wish(run: Situation, { what, change, test, rolloutNs = 0 }: Offer, time: Time): Wish {
  // A tenth of a second reads better in the file.
  const now = Math.ceil(run.now / 1e8) * 1e8;
  const from = time === "now" ? now : 0;
  const suffix = time === "now" ? `@${duration(now)}` : "";
  const share = test && !hasTest(run, test, from) ? stepsOf(test, time === "now" ? now + rolloutNs : now) : [];

  return {
    what,
    set: change === null ? [] : [change + suffix],
    share: share.length > 0 ? share : undefined,
  };
}

/** Whether the runs so far have put a change to use, and differ in anything. */
export function showsEffect({ result, answers }: ExperimentBoard): boolean {
  const isUntried = answers.some(({ sentences }) => sentences.some(({ code }) => code === "answer.cannot_tell"));
  // The expectations of a file stay with its first variant, so their rows always differ.
  const rows = result.rows.filter(({ topic }) => topic !== "expectation");
  return !isUntried && rows.some((row) => row.differs || row.gap === "small");
}

/** Returns the edits that add a variant to a file. `like` is the column that the variant starts from. */
export const editsOf = ({ what, set, share }: Wish, like: number | null = null, name = what): ExperimentEdit[] => [
  { add: { name, set, like, first_name: texts.asItIs } },
  ...(share ? [{ share }] : []),
];
