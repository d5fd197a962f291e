/** Buttons, and the command lines that they run. */
import type { CutView, NodeView, QuorumSight, ServiceView, View } from "../core";
import { frame } from "../frame/state.svelte";
import { t } from "../messages";
import type { Player } from "../simulation/player.svelte";
import { isOver, type Task } from "../simulation/tasks";

/** A command that fails within this time was refused at once. */
const REFUSAL_NS = 1e9;

export interface Action {
  label: string;
  /** One command, or several with a line each. */
  line: string;
  warning?: string | undefined;
  /** Whether a menu folds the action away at first. */
  isRare?: boolean;
}

/** How commands name a node. */
export const operand = (node: NodeView) => node.id_text ?? node.name;

/** Where lines about the swarm are typed: the leader, or else a manager that answers. */
export function leading(view: View | null): NodeView | undefined {
  const managers = view?.nodes.filter((node) => node.role === "manager") ?? [];
  return managers.find((node) => node.manager === "leader") ?? managers.find((node) => node.is_up) ?? managers[0];
}

/** Whether the leading manager takes commands. The quorum is not known before the whole core is loaded. */
export function takesChanges(view: View | null, quorum: QuorumSight | null | undefined): boolean {
  const manager = leading(view);
  return !!manager?.is_up && !manager.is_frozen && (!quorum || quorum.state === "held");
}

/** The machines outside of the swarm that could join it. */
export const joinable = (view: View) => view.machines.filter((name) => !view.stopped_machines.includes(name));

/** A machine whose node was removed by force still takes itself for a member. */
export const joinLine = (machine: string) => `@${machine} docker swarm leave --force >/dev/null 2>&1; join ${machine}`;

/** Brings back a node that has left. Its entry is removed first, or its name would mean two nodes from then on. */
export function rejoin(node: NodeView, view: View): Action {
  const manager = `@${leading(view)?.name}`;
  const id = operand(node);
  const demote = node.manager ? `${manager} docker node demote ${id} && sleep 1 && ` : "";
  const line = `${demote}${manager} docker node rm --force ${id}`;

  const isBack = view.nodes.some((other) => other.name === node.name && !other.has_left);
  return isBack
    ? { label: t.forget(node.name), line }
    : { label: t.rejoin(node.name), line: `${line} && join ${node.name}` };
}

export const availability = (node: NodeView, word: string) =>
  `docker node update --availability ${word} ${operand(node)}`;

/** Whether messages from one node reach another. */
export const reaches = (cuts: CutView[], from: number, to: number) =>
  from === to || !cuts.some((cut) => stops(cut, from, to) || (cut.is_both_ways && stops(cut, to, from)));

const stops = (cut: CutView, from: number, to: number) =>
  cut.from.includes(from) && (cut.to ? cut.to.includes(to) : !cut.from.includes(to));

/** How a node is cut off: in both directions, or only what it sends; null if it is not. */
export function cutOff(cuts: CutView[], node: number): "whole" | "mute" | null {
  const outgoingCuts = cuts.filter((cut) => cut.from.includes(node));
  if (outgoingCuts.length === 0) return null;
  return outgoingCuts.some((cut) => cut.is_both_ways) ? "whole" : "mute";
}

export const scale = (service: ServiceView, replicas: number) => `docker service scale ${service.name}=${replicas}`;

export const remove = (service: ServiceView) => `docker service rm ${service.name}`;

/** Returns the address of the first of `ports` that is published for TCP; empty if no node serves it. */
export function entrance(service: ServiceView, view: View | null, tasks: Task[], ports = service.ports): string {
  const [, port, isHostMode] = /^([1-9]\d*)→\d+\/tcp( \(host\))?/m.exec(ports.join("\n")) ?? [];
  if (!port) return "";

  const hasTask = (node: number) =>
    tasks.some((task) => task.node === node && task.service === service.id && !isOver(task));
  const node = view?.nodes.find(({ id, is_up }) => is_up && (!isHostMode || hasTask(id)));
  return node ? `${node.address}:${port}` : "";
}

/** Runs a docker line on a manager if the console is at another node. */
export const at = (line: string, manager: string | null, here: string) =>
  line.startsWith("docker") && manager !== null && manager !== here ? `@${manager} ${line}` : line;

/** Types the commands of an action one after the other, up to the first that fails. */
export function perform(player: Player, lines: string, beginsAt?: number) {
  const [line = "", ...laterLines] = lines.split("\n");
  void player.type(at(line, player.manager, player.machine), beginsAt).then((answer) => {
    // The console stays folded to leave room for the picture, unless docker refuses the command.
    if (answer?.hasFailed && answer.to - answer.from < REFUSAL_NS) frame.openConsole();
    if (laterLines.length > 0 && answer?.exitCode === 0) perform(player, laterLines.join("\n"), answer.to);
  });
}
