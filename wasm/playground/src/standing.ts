/** What really runs, beside what the managers believe. */
import type { NodeView, View } from "./core";
import { isWanted, RUNNING, type Task } from "./tasks";

/** Whether the state of a task is only the last that its node has reported. Containers outlive their engine. */
export const isLost = (task: Task, node: NodeView) =>
  task.state === RUNNING ? node.dead_tasks.includes(task.id) : task.state < RUNNING && !node.is_up;

export interface Tally {
  /** The tasks that `docker service ls` counts. */
  listed: number;
  /** Those that are told to stop, and still run. */
  stopping: number;
}

/** By the numbers of the services. */
export function tally(view: View | null, tasks: Task[]): Map<number | null, Tally> {
  const dead = new Set(view?.nodes.flatMap((node) => node.dead_tasks));
  const found = new Map<number | null, Tally>();
  for (const task of tasks) {
    if (task.state !== RUNNING) continue;
    const own = found.get(task.service) ?? { listed: 0, stopping: 0 };
    own.listed += 1;
    own.stopping += Number(!isWanted(task) && !dead.has(task.id));
    found.set(task.service, own);
  }
  return found;
}
