/** The expectations of an example are about its own story. They do not judge a run that a learner has changed. */
import titles from "virtual:titles";
import type { Line } from "../core";
import type { Player } from "../simulation/player.svelte";

/** A key `expect` at the top level, or in a variant, with the lines that belong to it. */
const TOP_LEVEL = /^expect:.*\n(([ #-].*)?\n)*/m;
const IN_VARIANT = /^( {2,4})expect:.*\n(\1[ -].*\n)*/gm;
const VARIANTS = /^variants:.*\n(([ #-].*)?\n)*/m;

export const isExample = (title: string | null | undefined) => Object.values(titles).includes(title ?? "");

/** Takes the expectations out of a file that the project or the core has written. */
export const withoutExpectations = (yaml: string) =>
  yaml.replace(TOP_LEVEL, "").replace(VARIANTS, (variants) => variants.replace(IN_VARIANT, ""));

/** Returns the events of a run, without the verdicts of an example that was changed. */
export function judgedLines(player: Player, isChanged: boolean): Line[] {
  if (!isChanged || !isExample(player.view?.title)) return player.lines;
  return player.lines.filter(({ kind }) => kind !== "holds" && kind !== "fails");
}
