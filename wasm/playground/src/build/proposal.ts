/** What the main button offers in free play: a repair if something is wrong, or else something not tried yet. */
import { availability, leading, operand, rejoin, scale, type Action } from "./actions";
import type { Line, NodeView, ServiceView, View } from "../core";
import { t } from "../messages";
import { isOver, isStuck, type Task } from "../simulation/tasks";
import { addNode, forceUpdate, quoted, rollBack } from "./commands";
import { texts } from "./texts";

export interface Proposal extends Action {
  /** Whether it comes before the rest of the run, in which the same tasks would only fail again. */
  isUrgent?: boolean;
}

const FIRST_SERVICE = "docker service create --name web --replicas 3 --publish 8080:80 nginx";
/** The fewest managers that survive the loss of one. */
const MANAGER_COUNT = 3;
/** The main button offers another manager only in a cluster with fewer nodes than this. */
const NODE_COUNT_MAX = 20;
const LABELS = "node.labels.";

function repair(view: View, canChange: boolean): Proposal | null {
  const { nodes, services } = view;
  const paused = services.find(({ update }) => update === "paused");
  if (paused && canChange) return { ...rollBack(paused), isUrgent: true };

  const lost = nodes.find((node) => !node.is_up && !node.has_left && !node.is_booting);
  if (lost) return { label: texts.activate(lost.name), line: `recover ${lost.name}` };

  const frozen = nodes.find((node) => node.is_up && node.is_frozen);
  if (frozen) return { label: texts.activate(frozen.name), line: `thaw ${frozen.name}` };

  if (view.cuts.length > 0) return { label: texts.heal, line: "heal" };
  if (!canChange) return null;

  const left = nodes.find((node) => node.has_left);
  if (left) return rejoin(left, view);

  // Managers are often drained for good.
  const isInactive = (node: NodeView) => node.availability !== "active";
  const inactiveWorker = nodes.find((node) => node.role === "worker" && isInactive(node));
  const inactive = inactiveWorker ?? (nodes.every(isInactive) ? nodes[0] : undefined);
  if (inactive) return { label: texts.activate(inactive.name), line: availability(inactive, "active") };

  const lacksNode = services.some(
    ({ alive, wanted, constraints }) => alive < wanted && constraints.join().includes("node.role"),
  );
  const hasOnlyManagers = nodes.every(({ role }) => role === "manager");
  return lacksNode && hasOnlyManagers ? { label: texts.addWorker, line: addNode(view, "worker") } : null;
}

/** Gives a node a label that a service asks for, and that no node has. */
function addMissingLabel({ nodes }: View, { constraints }: ServiceView): Action | null {
  const demands = constraints.map((constraint) => /^\s*(\S+?)\s*(==|!=)\s*(.*?)\s*$/.exec(constraint) ?? []);
  const valueOf = (node: NodeView, key: string) => {
    if (key === "node.role") return node.role;
    return key === "node.hostname" ? node.name : node.labels[key.replace(LABELS, "")];
  };
  const unmetBy = (node: NodeView) =>
    demands.filter(([, key = "", operator, value]) => (valueOf(node, key) === value) !== (operator === "=="));

  const usable = nodes.filter((node) => node.state === "ready" && node.availability === "active");
  // If a node meets all constraints, the tasks wait for something else.
  if (usable.some((node) => unmetBy(node).length === 0)) return null;

  for (const node of usable.toReversed()) {
    const unmet = unmetBy(node);
    // Another value would take the node away from the services that ask for the present one.
    const lacksOnlyLabels = unmet.every(([, key = ""]) => key.startsWith(LABELS) && valueOf(node, key) === undefined);
    if (!lacksOnlyLabels) continue;

    const labels = unmet.map(([, key = "", , value]) => `${key.slice(LABELS.length)}=${value}`);
    const flags = labels.map((label) => `--label-add ${quoted(label)}`).join(" ");
    return {
      label: texts.giveLabel(node.name, labels.join(", ")),
      line: `docker node update ${flags} ${operand(node)}`,
    };
  }
  return null;
}

/** Leads through a drain, a rolling update and an election. */
function untried(view: View, lines: Line[], tasks: Task[]): Action | null {
  const { nodes, services } = view;
  const lastTyped = (command: RegExp) =>
    lines.findLastIndex(({ kind, text }) => kind === "command" && command.test(text));
  const service = services.find(({ replicas }) => replicas !== null);

  const workers = nodes.filter((node) => node.role === "worker" && node.state === "ready");
  if (workers.length > 1) {
    // A worker that has just come gets no tasks by itself.
    const hasIdleWorker = lastTyped(/token:worker|--availability.active/) > lastTyped(/service (create|scale|update)/);
    if (service && (service.replicas ?? 0) > 1 && hasIdleWorker)
      return { label: texts.spread(service.name), line: forceUpdate(service) };

    const hasDrained = lastTyped(/--availability.drain/) >= 0;
    const worker = workers.findLast(({ id }) => tasks.some((task) => task.node === id && !isOver(task)));
    if (worker && !hasDrained) return { label: texts.drain(worker.name), line: availability(worker, "drain") };
  }

  const leader = leading(view);
  const managers = nodes.filter(({ role }) => role === "manager");
  if (managers.length < MANAGER_COUNT) {
    if (nodes.length < NODE_COUNT_MAX) return { label: texts.addManager, line: addNode(view, "manager") };
  } else if (leader && !lines.some(({ kind }) => kind === "fault")) {
    return { label: texts.crashLeader, line: `crash ${leader.name}` };
  }

  if (!service) return null;
  return { label: t.moreReplicas(service.name), line: scale(service, (service.replicas ?? 0) + 1) };
}

/** `isEmpty` if the run never has a service. `lines` are its events up to the moment of the view. */
export function proposal(
  view: View,
  tasks: Task[],
  canChange: boolean,
  isEmpty: boolean,
  lines: Line[] = [],
): Proposal | null {
  const needed = repair(view, canChange);
  if (needed || !canChange) return needed;

  // While a task waits for a node, an offer that is about something else would be taken for its remedy.
  const waiting = view.services.filter(({ id }) => tasks.some((task) => task.service === id && isStuck(task)));
  if (waiting.length > 0) return waiting.flatMap((service) => addMissingLabel(view, service) ?? [])[0] ?? null;

  if (view.services.length > 0) return untried(view, lines, tasks);
  return isEmpty ? { label: texts.create, line: FIRST_SERVICE } : null;
}
