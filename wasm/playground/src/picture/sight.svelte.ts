/** What is shown of the mechanism of one swarm: the core's facts, and what the user has asked to see. */
import type { Mechanism, NodeView, RequestSight, TaskCondition } from "../core";
import type { Player } from "../simulation/player.svelte";
import type { Task } from "../simulation/tasks";
import { marks, type Mark } from "./nodes/marks";
import { restartLoops, type RestartLoop, type Trouble } from "./nodes/troubles";

import { texts } from "../messages/mechanism";

/** How long the way of a request stays after its end, in nanoseconds of the simulation. */
const REQUEST_NS = 10e9;

const NOTHING: Mechanism = {
  updates: [],
  quorum: null,
  request: null,
  refusing: [],
  overloaded: [],
  dead_ends: [],
  conditions: [],
  networks: [],
  volumes: [],
  standalones: [],
  memory: [],
  reservations: [],
  registries: null,
  lacks_details: false,
  lacks_updates: false,
  changes_at_ns: null,
  situation: [],
  timers: [],
};

export class Sight {
  /** Whether addresses and resources are shown without an occasion. */
  hasDetails = $state(false);
  /** The name of the network whose tasks are marked. */
  network = $state<string | null>(null);
  /** When the request that the user has closed was sent. */
  closedAt = $state<number | null>(null);

  readonly facts: Mechanism;
  readonly request: RequestSight | null;
  readonly marks: Map<number, Mark>;
  /** What the states of tasks hide, by their numbers. */
  readonly conditions: Map<number, TaskCondition>;
  readonly hasReservations: boolean;
  readonly #loops: Map<number, RestartLoop>;
  readonly #overloaded: Set<number>;

  constructor(readonly player: Player) {
    this.facts = $derived(player.mechanism ?? NOTHING);
    this.request = $derived.by(() => {
      const { request } = this.facts;
      if (!request || request.began_ns === this.closedAt) return null;

      const shownUntil = (request.ended_ns ?? Infinity) + REQUEST_NS;
      return (player.frame?.now ?? 0) < shownUntil ? request : null;
    });

    const network = $derived(this.facts.networks.find(({ name }) => name === this.network));
    this.marks = $derived(marks(this.facts, this.request, network));

    this.#loops = $derived(restartLoops(player.tasks, player.view?.services ?? [], (task) => player.imageOf(task)));
    this.conditions = $derived(new Map(this.facts.conditions.map(({ task, condition }) => [task, condition])));
    this.#overloaded = $derived(new Set(this.facts.overloaded));

    const reserves = (node: NodeView) =>
      node.cpu_free_nano < node.cpu_nano || node.memory_free_bytes < node.memory_bytes;
    this.hasReservations = $derived(player.view?.nodes.some(reserves) ?? false);
  }

  /** Without a leader nothing is placed, and the managers do not learn which tasks have ended. */
  get knowsFree() {
    return this.facts.quorum?.state === "held";
  }

  /** What keeps a task from doing its work, if its state does not say so. */
  troubleOf({ id }: Task): Trouble | undefined {
    // Only a task in a loop reads the clock, so the others are not checked in every frame.
    const loop = this.#loops.get(id);
    if (loop && (this.player.frame?.now ?? 0) / 1e6 < loop.untilMs) return loop.trouble;
    if (this.marks.get(id)?.refuses) return "refusing";
    return this.#overloaded.has(id) ? "overloaded" : undefined;
  }

  toggleDetails() {
    this.hasDetails = !this.hasDetails;
  }

  /** The name of a node. */
  name(node: number | null) {
    return this.player.view?.nodes.find(({ id }) => id === node)?.name ?? "?";
  }

  /** A manager whose process runs, where there are several. */
  voter(node: number) {
    const voters = this.facts.quorum?.voters ?? [];
    return voters.length > 1 ? voters.find((voter) => voter.node === node && voter.role !== "absent") : undefined;
  }

  /** What a manager takes itself for, and in which term if that fits. */
  rank(node: number, fits: (text: string) => boolean = () => true) {
    const voter = this.voter(node);
    if (!voter) return undefined;

    // The winner of an election leads the swarm only once a majority has its first entry.
    const isElect = voter.role === "leader" && this.player.stop?.scene === "votes" && this.player.loop?.leader === null;
    const role = texts.roles[isElect ? "candidate" : voter.role];
    const withTerm = `${role} · ${texts.term(voter.term)}`;
    return fits(withTerm) ? withTerm : role;
  }
}
