/** What the menu of a node offers, and the command lines that do it. */
import { availability, cutOff, operand, rejoin, type Action } from "./actions";
import { quoted } from "./commands";
import { texts as building } from "./texts";
import { NODE_FAULTS, type CutView, type NodeView, type View } from "../core";
import { texts } from "../messages/selection";

type Fault = (typeof NODE_FAULTS)[number];

/** Whether something about a node needs to be reverted, by the word that does it. */
const NEEDED: Record<Fault["undone_by"], (node: NodeView, cuts: CutView[]) => boolean> = {
  recover: (node) => !node.is_up && !node.is_booting,
  thaw: (node) => node.is_up && node.is_frozen,
  heal: (node, cuts) => node.is_data_blocked || cutOff(cuts, node.id) !== null,
};

/** The actions that revert the faults of a node, and then the faults that it can still get. */
function faults(node: NodeView, cuts: CutView[]): Action[] {
  const reverts = Object.entries(NEEDED)
    .filter(([, isNeeded]) => isNeeded(node, cuts))
    .map(([word]) => ({
      label: texts.reverts[word as Fault["undone_by"]],
      line: word === "heal" ? word : `${word} ${node.name}`,
    }));

  // Without an engine only the machine and its network can fail.
  const isPossible = (fault: Fault) =>
    !NEEDED[fault.undone_by](node, cuts) && (node.is_up || fault.undone_by === "heal");
  const newFaults = NODE_FAULTS.filter(isPossible).map(({ word, help }) => ({
    label: (texts.faults as Record<string, string>)[word] ?? help,
    isRare: !["crash", "partition"].includes(word),
    line: `${word} ${node.name}`,
  }));

  return [...reverts, ...newFaults];
}

/** `selector` names all `members` of the zone at once, as in `zone=a`. */
export function zoneActions(selector: string, members: NodeView[], cuts: CutView[]): Action[] {
  const nodes = quoted(selector);
  const actions: Action[] = [];

  if (members.some((node) => node.has_power)) actions.push({ label: texts.faults.crash, line: `crash ${nodes}` });
  if (members.some((node) => NEEDED.recover(node, cuts)))
    actions.push({ label: texts.reverts.recover, line: `recover ${nodes}` });

  if (members.some((node) => NEEDED.heal(node, cuts))) actions.push({ label: texts.reverts.heal, line: "heal" });
  else actions.push({ label: texts.faults.partition, line: `partition ${nodes}` });
  return actions;
}

/** SwarmKit keeps a manager if the others that it reaches would be no majority, and demotes only members of Raft. */
function canBeDemoted(node: NodeView, { nodes, cuts }: View): boolean {
  const others = nodes.filter((other) => other.manager && other !== node);
  const reached = others.filter((other) => other.is_up && other.manager !== "unreachable" && !cutOff(cuts, other.id));
  return node.manager !== null && 2 * reached.length > others.length;
}

/** `canChange` if the managers take commands; faults need none. */
export function nodeActions(node: NodeView, view: View, canChange: boolean): Action[] {
  if (node.has_left) return canChange ? [rejoin(node, view)] : [];

  const labels = { active: texts.activateShort, drain: texts.drainShort, pause: texts.pauseNode };
  const actions = Object.entries(labels)
    .filter(([word]) => word !== node.availability)
    .map(([word, label]): Action => ({ label, line: availability(node, word), isRare: word === "pause" }));

  if (node.role !== "manager") {
    const hasOtherWorker = view.nodes.some((other) => other.role === "worker" && other.id !== node.id);
    const warning = hasOtherWorker ? undefined : building.lastWorker;
    actions.push({ label: texts.promote, warning, line: `docker node promote ${operand(node)}` });
  } else if (canBeDemoted(node, view)) {
    actions.push({ label: texts.demote, line: `docker node demote ${operand(node)}` });
  }

  for (const key of Object.keys(node.labels)) {
    actions.push({
      label: building.removeLabel(key),
      line: `docker node update --label-rm ${quoted(key)} ${operand(node)}`,
      isRare: true,
    });
  }

  return [...(canChange ? actions : []), ...faults(node, view.cuts)];
}
