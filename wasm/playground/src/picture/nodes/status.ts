/** What a card says about its node. A healthy node shows only its name. */
import { cutOff } from "../../build/actions";
import type { NodeView } from "../../core";
import { nodeState, t } from "../../messages";
import { left, texts } from "../../messages/mechanism";
import type { Player } from "../../simulation/player.svelte";
import { isLost, nodeLook } from "../../simulation/standing";
import type { Task } from "../../simulation/tasks";
import { texts as picture } from "../texts";
import type { Stamp } from "./stamps";

/** Returns the faults of the machine, which the managers may not have noticed yet. */
export function faultsOf({ view }: Player, node: NodeView): string[] {
  const cut = cutOff(view?.cuts ?? [], node.id);
  const faults: string[] = [];

  if (node.is_up && node.is_frozen) faults.push(t.frozen);
  if (cut) faults.push(cut === "whole" ? t.isCut : t.isMute);
  if (node.is_data_blocked) faults.push(t.isDataBlocked);
  return faults;
}

export const hasSeveralManagers = ({ view }: Player) =>
  (view?.nodes.filter(({ role }) => role === "manager").length ?? 0) > 1;

/** Returns the role and all states of a node: `worker, ready, drain`. */
export function describe(player: Player, node: NodeView): string {
  // A single manager always leads, so its rank says nothing.
  const rank = node.manager && hasSeveralManagers(player) ? (t.ranks[node.manager] ?? node.manager) : t.manager;
  const availability = node.is_up && node.availability !== "active" ? [node.availability] : [];
  return [node.role === "manager" ? rank : node.role, nodeState(node), ...availability, ...faultsOf(player, node)].join(
    ", ",
  );
}

/** Returns the look of a card, and the one thing that its badge has room for. */
export function badgeOf(player: Player, node: NodeView) {
  const look = nodeLook(node, player.view?.cuts ?? []);

  if (look === "drain" || look === "pause") {
    // Managers are often drained for good, which is no news.
    return { look: node.role === "manager" ? "aside" : look, word: node.availability };
  }
  if (look === "ready") return { look, word: "" };
  return { look, word: (node.is_up && faultsOf(player, node)[0]) || nodeState(node) };
}

/** Returns the trouble of the first task that has one, for a card whose tasks have no room for words. */
export function troubleStamp(player: Player, node: NodeView, tasks: Task[]): Stamp | undefined {
  for (const task of node.is_up ? tasks : []) {
    const trouble = isLost(task, node) ? undefined : player.sight.troubleOf(task);
    if (!trouble) continue;

    return {
      // Many tasks refuse requests for a moment while they start, which is no failure yet.
      kind: trouble === "refusing" ? "remark" : "trouble",
      text: picture.troublesInFull[trouble],
      brief: picture.troubles[trouble],
      turn: 0,
    };
  }
  return undefined;
}

/** Returns what holds a task of a node back, or has just ended one, if its state does not say that. */
export function conditionStamp({ sight }: Player, node: NodeView, tasks: Task[]): Stamp | undefined {
  if (!node.is_up) return undefined;

  // A kill stays on its bar for longer than its task stays on the card.
  const containers = sight.facts.memory.find((use) => use.node === node.id)?.containers ?? [];
  const conditions = tasks.flatMap((task) => sight.conditions.get(task.id) ?? []);
  const condition = containers.some(({ kill }) => kill) ? "out_of_memory" : conditions[0];
  if (!condition) return undefined;

  return {
    kind: condition === "awaits_health" ? "remark" : "trouble",
    text: picture.conditionsInFull[condition],
    brief: picture.conditions[condition],
    turn: 0,
  };
}

/** Returns what a node waits for, or how it has voted, for the times when it has no verdict. */
export function waitStamp(player: Player, node: NodeView): Stamp | undefined {
  const { sight } = player;
  const { quorum } = sight.facts;
  const plain = (text: string, brief = ""): Stamp => ({ kind: "remark", text, brief, turn: 0 });

  function countdown(from: number, until: number, words: (rest: string) => string): Stamp {
    const now = player.frame?.now ?? 0;
    const rest = left(until, now);
    return {
      kind: "countdown",
      text: words(rest),
      brief: rest,
      turn: 0,
      part: (until - now) / Math.max(1, until - from),
    };
  }

  // At a stop, the arrows and the tally show the votes.
  const voter = player.scene.stop && !sight.hasDetails ? undefined : sight.voter(node.id);
  if (voter?.role === "candidate") return plain(texts.votes(voter.votes, quorum?.needed ?? 0), texts.roles.candidate);
  if (voter?.timeout) return countdown(voter.timeout.from_ns, voter.timeout.until_ns, texts.timeout);

  const vote = voter?.vote ?? node.id;
  const showsVotes = sight.hasDetails || quorum?.state !== "held";
  if (showsVotes && vote !== node.id && sight.voter(vote)) return plain(texts.voted(sight.name(vote)));

  const timer =
    player.isLesson || (player.scene.stop && node.is_up)
      ? undefined
      : player.timers.find((running) => running.node === node.id);
  if (timer) {
    const isBoot = timer.message.code === "narration.awaits_boot";
    // The state of a node that boots says "starting" already.
    const words = (rest: string) => (isBoot ? rest : `${t.narrator.heartbeat} ${rest}`);
    const stamp = countdown(player.stop?.at_ns ?? 0, timer.until_ns, words);
    // Below "no power", a bare number would read as the length of the outage.
    return isBoot ? stamp : { ...stamp, brief: texts.timeoutIn(stamp.brief) };
  }

  return node.state === "down" && !node.has_left
    ? { ...plain(texts.markedDown, node.state), summary: texts.markedDownBriefly }
    : undefined;
}
