/** What really runs, beside what the managers believe. */
import { cutOff } from "../build/actions";
import type { CutView, NodeView, Requests, ServiceView, View } from "../core";
import { COMPLETE, isWanted, look, RUNNING, type Task } from "./tasks";

/** Whether the state of a task is only the last that its node has reported. Containers outlive their engine. */
export const isLost = (task: Task, node: NodeView) =>
  task.state === RUNNING ? node.dead_tasks.includes(task.id) : task.state < RUNNING && !node.is_up;

type NodeLook = "ready" | "drain" | "pause" | "unknown" | "unsure" | "left" | "down";

/** Returns the state that gives a node its colour, on its card and in a sentence. */
export function nodeLook(node: NodeView, cuts: CutView[]): NodeLook {
  if (node.has_left) return "left";
  if (node.is_booting) return "unsure";
  if (!node.is_up || node.is_frozen || node.is_data_blocked || node.state === "down" || cutOff(cuts, node.id))
    return "down";
  // After an election the managers do not know yet.
  if (node.state !== "ready") return "unknown";
  return node.availability === "drain" || node.availability === "pause" ? node.availability : "ready";
}

export interface Tally {
  /** The tasks that `docker service ls` counts. */
  listed: number;
  /** Those that are told to stop, and still run. */
  stopping: number;
  /** The tasks that should run, and really do. */
  alive: number;
  /** The completed and the failed tasks in the task history. For a job, that includes its earlier runs. */
  complete: number;
  failed: number;
}

export const NO_TASKS: Readonly<Tally> = { listed: 0, stopping: 0, alive: 0, complete: 0, failed: 0 };

export const isJob = (service: ServiceView) => service.mode.endsWith("job");

/** Counts the tasks of each service, by its number. */
export function tally(view: View | null, tasks: Task[]): Map<number | null, Tally> {
  const dead = new Set(view?.nodes.flatMap((node) => node.dead_tasks));
  const tallies = new Map<number | null, Tally>();

  for (const task of tasks) {
    const counts = tallies.get(task.service) ?? { ...NO_TASKS };
    if (task.state === RUNNING) {
      counts.listed += 1;
      if (!dead.has(task.id)) {
        if (isWanted(task)) counts.alive += 1;
        else counts.stopping += 1;
      }
    } else if (task.state === COMPLETE) counts.complete += 1;
    else if (look(task) === "failed") counts.failed += 1;
    tallies.set(task.service, counts);
  }

  return tallies;
}

/** Returns the tasks whose containers really run, by their numbers. */
export function runningTasks(view: View | null, tasks: Task[]): Map<number, Task> {
  const dead = new Set(view?.nodes.flatMap((node) => node.dead_tasks));
  return new Map(tasks.filter(({ id, state }) => state === RUNNING && !dead.has(id)).map((task) => [task.id, task]));
}

/**
 * Returns the requests of a client without the answers that are impossible at this moment. The core counts whole
 * seconds, and a task can end within one. The client keeps its rate while other tasks of the service run.
 */
export function presentRequests(requests: Requests, tasks: Task[], running: Map<number, Task>): Requests {
  const ways = requests.ways.filter(({ task }) => task === null || running.has(task));
  if (ways.length === requests.ways.length) return requests;

  const called = new Set(requests.ways.map(({ task }) => task));
  const services = new Set(tasks.filter(({ id }) => called.has(id)).map(({ service }) => service));
  const isServed = [...running.values()].some(({ service }) => services.has(service));
  return { ...requests, ways, counts: isServed ? requests.counts : { ...requests.counts, ok: 0 } };
}
