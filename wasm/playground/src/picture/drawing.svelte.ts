/** One swarm on one plan: where its nodes and tasks are at this moment. Nothing is measured in the document. */
import { seatKeys } from "../simulation/census";
import type { Player } from "../simulation/player.svelte";
import { renewed, shownTasks, type Task } from "../simulation/tasks";
import { centre, type Point } from "./layout/geometry";
import { cellAt, markAt, type Plan, type Seat } from "./layout/plan";
import { wire } from "./layout/routes";
import { filledRacks, type FilledRack } from "./nodes/slots";

const byServiceAndSlot = (a: Task, b: Task) => (a.service ?? 0) - (b.service ?? 0) || a.slot - b.slot || a.id - b.id;

export class Drawing {
  readonly plan: Plan;
  /** By the numbers of the nodes. */
  readonly seats: Map<number, Seat>;
  readonly racks: FilledRack[];
  /** The tasks that answer requests in this second. */
  readonly answering: Set<number | null>;
  readonly #tasksByNode: Map<number | null, Task[]>;

  constructor(
    readonly player: Player,
    plan: () => Plan,
  ) {
    this.plan = $derived(plan());
    this.racks = $derived(filledRacks(player, this.plan.racks));

    this.answering = $derived.by(() => {
      const answered = player.requests.flatMap(({ ways }) => ways.filter(({ fate }) => fate === "ok"));
      // The requests are those of a whole second, in which a task can have ended.
      return new Set(answered.map(({ task }) => task).filter((task) => player.running.has(task ?? -1)));
    });

    const nodes = $derived(player.view?.nodes ?? []);
    let lastSeats = new Map<number, Seat>();
    this.seats = $derived.by(() => {
      const seats = new Map<number, Seat>();
      for (const [node, key] of seatKeys(nodes)) {
        const seat = this.plan.seats.get(key);
        if (seat) seats.set(node, seat);
      }

      // Nodes change more often than their seats, and a new map would have all paths made again.
      const isSame = seats.size === lastSeats.size && [...seats].every(([node, seat]) => lastSeats.get(node) === seat);
      if (!isSame) lastSeats = seats;
      return lastSeats;
    });

    let drawn: Task[] = [];
    this.#tasksByNode = $derived.by(() => {
      drawn = renewed(shownTasks(player.tasks, player.fadeMs), drawn).sort(byServiceAndSlot);

      const byNode = new Map<number | null, Task[]>(nodes.map(({ id }) => [id, []]));
      for (const task of drawn) byNode.get(task.node)?.push(task);
      return byNode;
    });
  }

  tasksOn(node: number): Task[] {
    return this.#tasksByNode.get(node) ?? [];
  }

  /** Returns the wire from a manager to another node; empty if they have none. */
  wire(from: number, to: number): Point[] {
    const start = this.seats.get(from);
    const end = this.seats.get(to);
    return start && end ? wire(this.plan, start, end) : [];
  }

  /** Returns the node of a task that is drawn, its seat, and the task's place on the card. */
  placeOf(task: number | null): { node: number; seat: Seat; index: number } | undefined {
    const node = this.player.task(task)?.node ?? -1;
    const seat = this.seats.get(node);
    const index = this.tasksOn(node).findIndex(({ id }) => id === task);
    return seat && index >= 0 ? { node, seat, index } : undefined;
  }

  /** Returns the centre of a task's mark on its card. */
  markOf(task: number | null): Point | undefined {
    const place = this.placeOf(task);
    return place && markAt(place.seat, place.index);
  }

  /** Returns the centre of the slot that a task fills. */
  slotOf(task: number | null): Point | undefined {
    for (const { rack, slots } of this.racks) {
      const index = slots.findIndex((slot) => slot.task?.id === task);
      if (index >= 0) return centre(cellAt(rack.slots, index));
    }
    return undefined;
  }
}
