/** The link to what is open, and the values in it that its maker may not want to pass on. */
import { load, OWN, PAGE } from "../examples/scenarios";
import type { Player } from "../simulation/player.svelte";
import type { Opened } from "./opened.svelte";
import { pack, unpack } from "./share";
import { valuesIn } from "./values";

export interface Link {
  fragment: string;
  /** The names of the variables and secrets whose values it holds. */
  values: string[];
}

/** Returns a link that names a lesson, a page or a scenario of the project, or else contains what is open. */
export async function link(player: Player, opened: Opened): Promise<Link> {
  if (player.isLesson) {
    const fragment = opened.lessonFragment;
    return { fragment, values: await valuesIn(await unpack(fragment)) };
  }

  const page = opened.reader?.reading;
  if (page && "name" in page.source && page.log.length === 0) return { fragment: PAGE + page.source.name, values: [] };

  const { name } = opened;
  const yaml = await player.file();
  const at = Math.round(player.now);
  const isUnchangedExample = !name.startsWith(OWN) && yaml === (await load(name));
  if (isUnchangedExample) return { fragment: `${name}@${at / 1e9}`, values: [] };

  const shared = { yaml, at, page, stack: opened.stack?.files, showsCluster: opened.stack?.showsCluster };
  return { fragment: await pack(shared), values: await valuesIn(shared) };
}

/** The address of the page with a fragment, as a page of its own or as a part of another. */
export function addressOf(fragment: string, embedQuery = ""): string {
  const address = new URL(location.href);
  if (embedQuery) address.search = embedQuery;
  else address.searchParams.delete("embed");
  address.hash = fragment;
  return address.href;
}

/** The HTML that shows a link inside another page. A figure has only the picture and its sentence. */
export function iframe(fragment: string, isFigure = false): string {
  const address = addressOf(fragment, isFigure ? "embed=picture" : "embed");
  return (
    `<iframe src="${address}" title="swarmlab" width="720" height="480" loading="lazy" ` +
    `allow="fullscreen" style="border: 1px solid #8884; max-width: 100%"></iframe>`
  );
}
