/** The link to what is open, and the values in it that its maker may not want to pass on. */
import type { Named } from "./files";
import type { Reader } from "../pages/reader.svelte";
import type { Player } from "../simulation/player.svelte";
import { load, OWN, PAGE } from "../examples/scenarios";
import { pack } from "./share";

export interface Link {
  fragment: string;
  /** The names of the variables and secrets whose values it holds. */
  values: string[];
}

/** It names a lesson or a scenario of the project, and contains a scenario that was changed. */
export async function link(player: Player, name: string, reader: Reader | null, stack?: Named[]): Promise<Link> {
  if (player.isLesson) return { fragment: location.hash.slice(1), values: [] };
  const page = reader?.reading;
  if (page && "name" in page.source && page.log.length === 0) return { fragment: PAGE + page.source.name, values: [] };
  const [yaml, at] = [await player.file(), Math.round(player.now)];
  if (!name.startsWith(OWN) && yaml === (await load(name))) return { fragment: `${name}@${at / 1e9}`, values: [] };
  // The log also has the lines that were undone.
  const typed = page?.log.map(({ line, text }) => text ?? line) ?? [];
  const markdown = page && "markdown" in page.source ? page.source.markdown : "";
  return {
    fragment: await pack({ yaml, at, page, stack }),
    values: valuesIn([yaml, markdown, ...typed, ...(stack ?? []).map(({ text }) => text)].join("\n")),
  };
}

/** The address of the page with a fragment, as a page of its own or as a part of another. */
export function addressOf(fragment: string, embed = ""): string {
  const address = new URL(location.href);
  if (embed) address.search = embed;
  else address.searchParams.delete("embed");
  address.hash = fragment;
  return address.href;
}

export const iframe = (fragment: string, isFigure = false) =>
  `<iframe src="${addressOf(fragment, isFigure ? "embed=picture" : "embed")}" title="swarmlab" width="720" height="480" loading="lazy" ` +
  `allow="fullscreen" style="border: 1px solid #8884; max-width: 100%"></iframe>`;

const PLACES = [
  // Flags of docker.
  /(?:^|\s)(?:-e|--env(?:-add)?)(?:\s+|=)["']*([A-Za-z_][\w.-]*)=/gm,
  // Variables of the shell, and lines of an env file.
  /(?:^\s*|\bexport\s+|\b(?:printf %s|echo) ["']*)([A-Za-z_]\w*)=(?!\$\()\S/gm,
  /\b([A-Z][A-Z\d_]+)=(?!\$\()\S/g,
  /\bsecret create\s+(?:-\S+\s+)*([\w.-]+)/g,
];

/** The names of the variables and secrets that a scenario gives values, in its lines or in the files they write. */
export function valuesIn(yaml: string): string[] {
  // A file that a line writes may stand in one quoted string.
  const text = yaml.replace(/\\r|\\(?=")/g, "").replaceAll("\\n", "\n");
  const names = PLACES.flatMap((place) => [...text.matchAll(place)].map(([, name]) => name));
  const lines = text.split("\n");
  const depth = (line: string) => line.search(/\S|$/);
  lines.forEach((line, place) => {
    const rest = /\b(?:environment|[Ee]nv):\s*(.*)/.exec(line)?.[1];
    if (rest === undefined) return;
    // Its entries follow in the same line, or in deeper ones; a list may be as deep as its key.
    const isEntry = (one: string) => one.trim() === "" || depth(one) + Number(/^\s*- /.test(one)) > depth(line);
    const end = lines.findIndex((one, other) => other > place && !isEntry(one));
    const block = [rest, ...lines.slice(place + 1, end < 0 ? undefined : end)].join("\n");
    const own = /^(\{[^}]*|\[[^\]]*)/.exec(block)?.[1] ?? block;
    for (const [, name] of own.matchAll(/(?:^[ -]*|[[{,] *)["'\\]*([A-Za-z_][\w.-]*)["']*(?:=|: +)\S/gm))
      names.push(name);
  });
  return [...new Set(names)].filter((name) => name !== undefined);
}
