/** What the menu of a node offers, and the command lines that do it. */
import { availability, cutOff, type Action } from "./actions";
import { NODE_FAULTS, type CutView, type NodeView } from "./core";
import { texts } from "./messages/selection";

type Fault = (typeof NODE_FAULTS)[number];

/** Whether something about a node needs to be reverted, by the word that does it. */
const NEEDED: Record<Fault["undone_by"], (node: NodeView, cuts: CutView[]) => boolean> = {
  recover: (node) => !node.is_up,
  thaw: (node) => node.is_up && node.is_frozen,
  heal: (node, cuts) => node.is_data_blocked || cutOff(cuts, node.id) !== null,
};

/** The faults that the core knows, without those that a node has already; and what reverts these. */
function faults(node: NodeView, cuts: CutView[]): Action[] {
  const reverts = Object.entries(NEEDED).filter(([, isNeeded]) => isNeeded(node, cuts));
  // Without an engine only the machine and its network can fail.
  const isPossible = (fault: Fault) =>
    !NEEDED[fault.undone_by](node, cuts) && (node.is_up || fault.undone_by === "heal");
  return [
    ...reverts.map(([word]) => ({
      label: texts.reverts[word as Fault["undone_by"]],
      line: word === "heal" ? word : `${word} ${node.name}`,
    })),
    ...NODE_FAULTS.filter(isPossible).map(({ word, help }) => ({
      label: (texts.faults as Record<string, string>)[word] ?? help,
      line: `${word} ${node.name}`,
    })),
  ];
}

export function nodeActions(node: NodeView, cuts: CutView[] = []): Action[] {
  const actions: Action[] = [];
  if (node.availability !== "active") actions.push({ label: texts.activateShort, line: availability(node, "active") });
  if (node.availability !== "drain") actions.push({ label: texts.drainShort, line: availability(node, "drain") });
  if (node.availability !== "pause") actions.push({ label: texts.pauseNode, line: availability(node, "pause") });
  actions.push(
    node.role === "manager"
      ? { label: texts.demote, line: `docker node demote ${node.name}` }
      : { label: texts.promote, line: `docker node promote ${node.name}` },
  );
  return [...actions, ...faults(node, cuts)];
}
