/** The expectations of an example are about its own story. They do not judge a run that a learner has changed. */
import titles from "virtual:titles";
import type { Line } from "../core";
import type { Player } from "../simulation/player.svelte";

/** Returns the name of the example that has this title. */
export const exampleWith = (title: string | null | undefined) =>
  Object.keys(titles).find((name) => titles[name] === title);

/** Returns the events of a run, without the verdicts of an example that was changed. */
export function judgedLines(player: Player, isChanged: boolean): Line[] {
  if (!isChanged || !exampleWith(player.view?.title)) return player.lines;
  return player.lines.filter(({ kind }) => kind !== "holds" && kind !== "fails");
}
