/** The expectations of an example are about its own story. They do not judge a run that a learner has changed. */
import titles from "virtual:titles";
import type { Line } from "../core";
import type { Player } from "../simulation/player.svelte";

/** A key `expect` at the top level, or in a variant, with the lines that belong to it. */
const TOP_LEVEL = /^expect:.*\n(([ #-].*)?\n)*/m;
const IN_VARIANT = /^( {2,4})expect:.*\n(\1[ -].*\n)*/gm;
const VARIANTS = /^variants:.*\n(([ #-].*)?\n)*/m;

/** Returns the name of the example that has this title. */
export const exampleWith = (title: string | null | undefined) =>
  Object.keys(titles).find((name) => titles[name] === title);

/** Returns the text of each expectation in a file that the core has written. */
function expectationsOf(yaml: string): string[] {
  const ofStory = TOP_LEVEL.exec(yaml)?.[0] ?? "";
  const ofVariants = VARIANTS.exec(yaml)?.[0].match(IN_VARIANT) ?? [];

  // A new variant moves the expectations of the story into the old variants, where they are indented.
  const lists = [ofStory, ...ofVariants].map((list) => list.replace(/^ +/gm, ""));
  return lists.flatMap((list) => list.split(/^- /m).slice(1));
}

/** Whether a file has an expectation that its example lacks. The core has to have written both. */
export function hasAddedExpectations(yaml: string, example: string): boolean {
  const original = expectationsOf(example);
  return expectationsOf(yaml).some((expectation) => !original.includes(expectation));
}

/** Takes the expectations out of a file that the project or the core has written. */
export const withoutExpectations = (yaml: string) =>
  yaml.replace(TOP_LEVEL, "").replace(VARIANTS, (variants) => variants.replace(IN_VARIANT, ""));

/** Returns the events of a run, without the verdicts of an example that was changed. */
export function judgedLines(player: Player, isChanged: boolean): Line[] {
  if (!isChanged || !exampleWith(player.view?.title)) return player.lines;
  return player.lines.filter(({ kind }) => kind !== "holds" && kind !== "fails");
}
