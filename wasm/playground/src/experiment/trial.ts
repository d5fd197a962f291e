/** Tries the offers of a menu in a worker of their own, and reports those that change nothing in this swarm. */
import type { Player } from "../simulation/player.svelte";
import { Sim } from "../simulation/sim";
import { editsOf, wish, type Offer } from "./offers";

/** An offer is withdrawn if nothing differs in so many runs of each variant. */
const ROUND_COUNT = 21;

/** Returns what ends the trial. */
export function tryOffers(player: Player, offers: Offer[], onidle: (offer: Offer) => void): () => void {
  const ignore = () => undefined;
  const sim = new Sim(ignore, ignore);

  async function differs(yaml: string): Promise<boolean> {
    const count = await sim.ask("experiment", yaml);
    let played = 0;

    // Most offers already differ in the first run of the two variants.
    for (const goal of [2, Math.min(count, 2 * ROUND_COUNT)]) {
      while (played < goal) played = await sim.ask("searchOn", goal);
      const { result } = await sim.ask("outcomes");
      if (result.rows.some((row) => row.differs || row.gap === "small")) return true;
    }
    return false;
  }

  void Promise.all([player.file(), sim.complete()]).then(async ([yaml]) => {
    for (const offer of offers.filter(({ change }) => change !== null)) {
      const edited = sim.ask("edit", yaml, editsOf(wish(player, offer, offer.times.at(-1) ?? "now")));
      // An offer that the core refuses stays, so that a click on it says why.
      const matters = await edited.then(differs).catch(() => true);
      if (!matters) onidle(offer);
    }
  });
  return () => sim.close();
}
