/** Buttons, and the command lines that they run. */
import type { CutView, NodeView, ServiceView, View } from "./core";
import { t } from "./messages";
import type { Player } from "./player.svelte";

export interface Action {
  label: string;
  line: string;
}

export const availability = (node: NodeView, word: string) => `docker node update --availability ${word} ${node.name}`;

/** Whether messages from one node reach another. */
export const reaches = (cuts: CutView[], from: number, to: number) =>
  from === to || !cuts.some((cut) => stops(cut, from, to) || (cut.is_both_ways && stops(cut, to, from)));

const stops = (cut: CutView, from: number, to: number) =>
  cut.from.includes(from) && (cut.to ? cut.to.includes(to) : !cut.from.includes(to));

/** How a node is cut off: in both directions, or only what it sends; null if it is not. */
export function cutOff(cuts: CutView[], node: number): "whole" | "mute" | null {
  const own = cuts.filter((cut) => cut.from.includes(node));
  if (own.length === 0) return null;
  return own.some((cut) => cut.is_both_ways) ? "whole" : "mute";
}

export const scale = (service: ServiceView, replicas: number) => `docker service scale ${service.name}=${replicas}`;

export const remove = (service: ServiceView) => `docker service rm ${service.name}`;

/** Lines to be edited before they run; `select` is the part to change first. */
export const create = { line: "docker service create --name web --replicas 3 --publish 8080:80 nginx", select: "web" };

export const update = (service: ServiceView) => {
  const image = service.image.replace(/@.*$/, "");
  const next = image.includes(":") ? image : `${image}:alpine`;
  return { line: `docker service update --image ${next} ${service.name}`, select: next };
};

/**
 * The primary button: it starts a lost node, activates a drained one, or drains a worker. It never drains
 * the last active worker, and adds a replica instead.
 */
export function proposal(player: Player): Action | null {
  const nodes = player.view?.nodes ?? [];
  const services = player.view?.services ?? [];
  const lost = nodes.find((node) => !node.is_up);
  if (lost) return { label: t.activate(lost.name), line: `recover ${lost.name}` };
  // Managers are often drained for good.
  const isAway = (node: NodeView) => node.availability !== "active";
  const away = nodes.find((node) => node.role === "worker" && isAway(node)) ?? (nodes.every(isAway) && nodes[0]);
  if (away) return { label: t.activate(away.name), line: availability(away, "active") };
  if (services.length === 0) {
    const isEmpty = player.ahead?.complete && player.series.length === 0;
    return isEmpty ? { label: t.createFirst, line: create.line } : null;
  }
  const workers = nodes.filter((node) => node.role === "worker" && node.state === "ready");
  const worker = workers.at(-1);
  if (worker && workers.length > 1) return { label: t.drain(worker.name), line: availability(worker, "drain") };
  const service = services.find((one) => one.replicas !== null);
  if (!service) return null;
  return { label: t.moreReplicas(service.name), line: scale(service, (service.replicas ?? 0) + 1) };
}

/** A request to the published port; empty if the service has none. */
export function ask(service: ServiceView, view: View | null): string {
  const port = /^\d+/.exec(service.ports[0] ?? "")?.[0];
  const node = view?.nodes.find((one) => one.is_up);
  return port && node ? `curl ${node.address}:${port}` : "";
}

/** Runs a docker line on a manager if the console is at another node. */
export const at = (line: string, manager: string | null, here: string) =>
  line.startsWith("docker ") && manager !== null && manager !== here ? `@${manager} ${line}` : line;
