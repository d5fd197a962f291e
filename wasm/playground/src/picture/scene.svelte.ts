/** What the picture draws for the stop at which the narrator stands. */
import type { NarratorStop, NodeView, Why, WireMessage } from "../core";
import { preferences } from "../frame/preferences.svelte";
import type { Player } from "../simulation/player.svelte";
import { tally, verdicts, type Stamp } from "./nodes/stamps";

/** The time between two steps of a scene, in milliseconds. */
export const TURN_MS = 550;

export const covers = (stop: NarratorStop, { at_ns }: WireMessage) => stop.from_ns <= at_ns && at_ns <= stop.at_ns;

export class Scene {
  /** The stop that is drawn, with the scheduler's reasons if it has any. */
  #shown = $state.raw<{ stop: NarratorStop; why: Why | null } | null>(null);
  /** The stop that should be drawn. The run is sent again whenever more of it is known, so only its text is stable. */
  readonly #wanted: string | undefined;
  readonly #verdicts: Map<string, Stamp>;
  readonly messages: WireMessage[];
  /** How long the messages wait for the verdicts. */
  readonly delayMs: number;

  constructor(readonly player: Player) {
    const isRushed = $derived(preferences.playsThrough && player.isPlaying);
    this.#wanted = $derived(player.marked?.scene && !isRushed ? JSON.stringify(player.marked) : undefined);
    this.messages = $derived.by(() => {
      const { stop } = this;
      return stop ? (player.ahead?.messages ?? []).filter((one) => covers(stop, one)) : [];
    });
    this.#verdicts = $derived.by(() => {
      const why = this.#shown?.why;
      // The cards have the full verdicts about a task that is selected.
      if (!why || player.selected !== null) return new Map();
      const services = new Map(player.tasks.map((one) => [one.id as number | null, one.service]));
      const service = services.get(this.stop?.explained_task ?? null);
      const own = this.messages.filter((one) => services.get(one.task) === service);
      const names = (sent: WireMessage[]) => {
        const ids = new Set(sent.map(({ to }) => to));
        return (player.view?.nodes ?? []).filter(({ id }) => ids.has(id)).map(({ name }) => name);
      };
      const stamps = verdicts(why, player.serviceNames.get(service ?? -1) ?? "", names(own));
      // A node that is ruled out for this service can get a task of another at the same stop.
      for (const name of names(this.messages)) if (stamps.get(name)?.kind === "struck") stamps.delete(name);
      return stamps;
    });
    this.delayMs = $derived(TURN_MS * Math.max(0, ...[...this.#verdicts.values()].map(({ turn }) => turn + 1)));
  }

  get stop() {
    return this.#shown?.stop;
  }

  /** Keeps the scene current. It is the body of an effect. */
  follow() {
    this.#shown = null;
    if (!this.#wanted) return undefined;
    const stop = JSON.parse(this.#wanted) as NarratorStop;
    const task = stop.explained_task;
    let isCurrent = true;
    void Promise.resolve(task === null ? null : this.player.sim.ask("why", task, stop.at_ns)).then((why) => {
      if (isCurrent) this.#shown = { stop, why };
    });
    return () => void (isCurrent = false);
  }

  stamp(node: NodeView): Stamp | undefined {
    return this.stop && (tally(this.stop, node.id) ?? this.#verdicts.get(node.name));
  }
}
