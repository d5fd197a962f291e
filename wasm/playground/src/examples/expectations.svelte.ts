/** The expectations of an example are about its own story. They do not judge a run that a learner has changed. */
import titles from "virtual:titles";
import type { Line } from "../core";
import type { Player } from "../simulation/player.svelte";
import { load } from "./scenarios";

/** Returns the name of the example that has this title. */
export const exampleWith = (title: string | null | undefined) =>
  Object.keys(titles).find((name) => titles[name] === title);

/** Whether the open file expects more than an example does. */
async function addsExpectations(player: Player, name: string): Promise<boolean> {
  const { yaml } = player;
  const example = await load(name);
  return example !== null && example !== yaml && player.sim.ask("hasOwnExpectations", yaml, example);
}

/** The events of a run, without the verdicts of an example that was changed. A component owns it. */
export class JudgedRun {
  readonly isChanged: boolean;
  readonly lines: Line[];
  #hasOwnExpectations = $state(false);

  constructor(player: () => Player) {
    this.isChanged = $derived((player().history?.undoCount ?? 0) > 0);
    const changedExample = $derived(this.isChanged ? exampleWith(player().view?.title) : undefined);

    this.lines = $derived.by(() => {
      const { lines } = player();
      if (!changedExample || this.#hasOwnExpectations) return lines;
      return lines.filter(({ kind }) => kind !== "holds" && kind !== "fails");
    });

    $effect(() => {
      this.#hasOwnExpectations = false;
      if (!changedExample || player().experiment) return undefined;

      let isCurrent = true;
      void addsExpectations(player(), changedExample).then((adds) => {
        if (isCurrent) this.#hasOwnExpectations = adds;
      });
      return () => void (isCurrent = false);
    });
  }
}
