/** The link to what is open. */
import { load, OWN, PAGE } from "../examples/scenarios";
import type { Reading } from "../pages/reader.svelte";
import { placesOfRun } from "../simulation/history";
import type { Player } from "../simulation/player.svelte";
import type { Opened } from "./opened.svelte";
import { PACKED_FILE } from "./packed-format";
import { forOthers, type Shareable } from "./placeholders";
import { pack } from "./share";

export interface Link {
  /** The fragment for others, with placeholders. */
  fragment: string;
  /** The fragment with the real values. */
  withValues: string;
  /** The variables, files and options whose values were replaced. */
  replaced: string[];
}

/** The parameter by which `swarmlab playground FILE` admits its owner. */
const TOKEN = "token";

const withoutValues = (fragment: string): Link => ({ fragment, withValues: fragment, replaced: [] });

export async function linkTo(shared: Shareable): Promise<Link> {
  const { safe, names } = await forOthers(shared);
  return { fragment: await pack(safe), withValues: await pack(shared), replaced: names };
}

/** Leaves out the lines that were taken back, which the reader no longer sees and would not know to be in the link. */
function withoutRewinds(reading: Reading): Reading {
  const places = placesOfRun(reading.log).filter((place) => reading.log[place]?.returnsTo === undefined);
  const runs = reading.runs.flatMap((run) => {
    const start = places.indexOf(run.start);
    return start < 0 ? [] : { ...run, start, end: start + run.end - run.start };
  });
  return { ...reading, log: places.flatMap((place) => reading.log[place] ?? []), runs };
}

/** Returns a link that names a lesson, a page or a scenario of the project, or else contains what is open. */
export async function link(player: Player, opened: Opened): Promise<Link> {
  if (player.isLesson) return withoutValues(opened.lessonFragment);

  const page = opened.reader ? withoutRewinds(opened.reader.reading) : undefined;
  const isUnread = page?.log.length === 0 && !page.edits?.length;
  if (isUnread && "name" in page.source) return withoutValues(PAGE + page.source.name);

  const { name } = opened;
  const yaml = await player.file();
  const at = Math.round(player.now);
  const isUnchangedExample = !name.startsWith(OWN) && yaml === (await load(name));
  if (isUnchangedExample) return withoutValues(`${name}@${at / 1e9}`);

  return linkTo({ yaml, at, page, stack: opened.stack?.files, showsCluster: opened.stack?.showsCluster });
}

/** The address of the page with a fragment, as a page of its own or as a part of another. */
export function addressOf(fragment: string, embedQuery = ""): string {
  const address = new URL(location.href);
  // The token would give away the owner's files. Their server has the page without them under another name.
  if (address.searchParams.has(TOKEN)) address.pathname = PACKED_FILE;
  address.searchParams.delete(TOKEN);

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
