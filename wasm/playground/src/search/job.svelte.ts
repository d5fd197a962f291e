/** A search in a worker of its own: the page goes on while hundreds of runs are played. */
import { t } from "../messages";
import { Sim } from "../simulation/sim";

export class Job<T> {
  count = $state(0);
  played = $state(0);
  result = $state.raw<T | null>(null);
  failure = $state("");
  readonly sim = new Sim(
    () => undefined,
    (why) => (this.failure = why || t.crashed),
  );

  /** `begin` prepares the runs and says how many there are; `end` asks for the result. */
  constructor(begin: (sim: Sim) => Promise<number>, end: (sim: Sim) => Promise<T>) {
    const search = async () => {
      this.count = await begin(this.sim);
      while (this.played < this.count) this.played = await this.sim.ask("searchOn");
      this.result = await end(this.sim);
    };
    search().catch((error: unknown) => (this.failure = String(error)));
  }
}
