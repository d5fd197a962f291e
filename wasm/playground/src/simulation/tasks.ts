/** Tasks arrive as rows of numbers, because a frame can have ten thousand of them. */
import { TASK_ROW_LENGTH, TASK_STATES } from "../core";

export type TaskState = (typeof TASK_STATES)[number];

const place = (state: TaskState) => TASK_STATES.indexOf(state);
export const PENDING = place("pending");
export const RUNNING = place("running");
export const COMPLETE = place("complete");

/** What a glyph shows: several states can share one look. */
export type Look =
  "waiting" | "assigned" | "preparing" | "starting" | "running" | "leaving" | "complete" | "stopped" | "failed";

export interface Task {
  id: number;
  /** Null for a task without a service. */
  service: number | null;
  node: number | null;
  slot: number;
  state: number;
  desired: number;
  sinceMs: number;
  isTroubled: boolean;
}

export function read(rows: Uint32Array, index: number): Task {
  const at = index * TASK_ROW_LENGTH;
  const value = (offset: number) => rows[at + offset] ?? 0;
  return {
    id: value(0),
    service: value(1) === 0 ? null : value(1) - 1,
    node: value(2) === 0 ? null : value(2) - 1,
    slot: value(3),
    state: value(4),
    desired: value(5),
    sinceMs: value(6),
    isTroubled: value(7) === 1,
  };
}

export const count = (rows: Uint32Array) => rows.length / TASK_ROW_LENGTH;

export const all = (rows: Uint32Array): Task[] => Array.from({ length: count(rows) }, (_, index) => read(rows, index));

/** The tasks of a new frame. One that has not changed stays the same object, and so is not drawn again. */
export function renewed(tasks: Task[], before: Task[]): Task[] {
  const known = new Map(before.map((task) => [task.id, task]));
  const isSame = (a: Task, b: Task) => (Object.keys(a) as (keyof Task)[]).every((key) => a[key] === b[key]);
  return tasks.map((task) => {
    const old = known.get(task.id);
    return old && isSame(old, task) ? old : task;
  });
}

/** The name of a task, `web.3`; a task of a global service is named like the service. */
export function taskName(task: Task, services: Map<number, string>): string {
  const service = services.get(task.service ?? -1) ?? "?";
  return task.slot === 0 ? service : `${service}.${task.slot}`;
}

export const stateName = (task: Task): TaskState => TASK_STATES[task.state] ?? "new";

export const isOver = (task: Task) => task.state > RUNNING;

/** Whether its desired state is to run or, in a job, to complete. */
export const isWanted = (task: Task) => task.desired <= COMPLETE;

/** The scheduler sees a task only once the allocator has given it its addresses. */
export const lacksAddress = (task: Task) => task.state < PENDING && isWanted(task);

/** Whether a task waits for an address, or the scheduler has found no node for it. */
export const isStuck = (task: Task) =>
  task.node === null && task.state <= PENDING && isWanted(task) && (task.isTroubled || lacksAddress(task));

export function look(task: Task): Look {
  const state = stateName(task);
  if (!isOver(task) && !isWanted(task)) return "leaving";
  switch (state) {
    case "new":
    case "pending":
      return "waiting";
    case "assigned":
    case "accepted":
      return "assigned";
    case "preparing":
    case "ready":
      return "preparing";
    case "starting":
      return "starting";
    case "running":
      return "running";
    case "complete":
      return "complete";
    case "shutdown":
    case "remove":
      return "stopped";
    default:
      return "failed";
  }
}

/** Counts tasks by the numbers of their nodes. */
export function countByNode(tasks: Task[]): Map<number | null, number> {
  const counts = new Map<number | null, number>();
  for (const { node } of tasks) counts.set(node, (counts.get(node) ?? 0) + 1);
  return counts;
}

/** How long an ended task is still drawn, in milliseconds of the simulation. */
export const AFTERGLOW_MS = 4_000;

/** Whether it is drawn at this moment. */
export const isShown = (task: Task, nowMs: number) =>
  !isOver(task) || (nowMs >= task.sinceMs && nowMs - task.sinceMs < AFTERGLOW_MS);

/** Returns the tasks on the cards. Of those that have ended in one slot and on one node, only the last is drawn. */
export function shownTasks(tasks: Task[], nowMs: number): Task[] {
  const shown = tasks.filter((task) => isShown(task, nowMs));
  const placeOf = ({ service, slot, node }: Task) => `${service} ${slot} ${node}`;

  const lastEnded = new Map<string, number>();
  for (const task of shown.filter(isOver)) {
    lastEnded.set(placeOf(task), Math.max(task.id, lastEnded.get(placeOf(task)) ?? 0));
  }
  return shown.filter((task) => !isOver(task) || lastEnded.get(placeOf(task)) === task.id);
}
