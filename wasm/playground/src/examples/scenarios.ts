/** The scenarios of the project, and the one that is shown first. */
import { language, t } from "../messages";
import start from "../../../../scenarios/playground.yaml?raw";

/** Marks what is no scenario of the project: a link, or with a number the user's own work. */
export const OWN = "own:";

/** Stands before the name of a page of the project. */
export const PAGE = "page=";

/** The first paint is a running cluster: this is the moment at which it runs. */
export const first = { name: "playground", yaml: start, at: 5_500_000_000 };

/** What stands in the place of a cluster that cannot be had. */
export const NO_CLUSTER = "version: 1\ncluster: {managers: 1}\n";

/** Only a translation needs the English titles before the menu does. */
const titles = language === "en" ? {} : (await import("virtual:titles")).default;

const translatedTitles = new Map(Object.entries(titles).map(([name, title]) => [title, t.titles[name]]));

/** Returns a title in the language of the page, if the project has a translation for it. */
export const shownTitle = (title: string) => translatedTitles.get(title) ?? title;

/** Returns a description in the language of the page. The translations are long, and fetched when one is shown. */
export async function shownDescription(description: string): Promise<string> {
  if (language === "en") return description;
  const { translate } = await import("../messages/descriptions.ko");
  return translate(description);
}

export async function load(wanted: string): Promise<string | null> {
  if (wanted === first.name) return first.yaml;
  const { files } = await import("./scenario-files");
  const found = Object.entries(files).find(([path]) => path.endsWith(`/${wanted}.yaml`));
  return found ? await found[1]() : null;
}

/** The address of a scenario; what was made here has none of its own. */
export const address = (name: string) => location.pathname + location.search + (name.startsWith(OWN) ? "" : `#${name}`);

/** The scenario that a fragment names, and the moment in it: `#node-lost@20`. */
export function wanted(fragment: string): { name: string; at?: number } | null {
  const found = /^#((?:page=)?[a-z][\w-]*)(?:@(\d+(?:\.\d+)?))?$/.exec(fragment);
  const name = found?.[1];
  if (!name) return null;
  return found[2] === undefined ? { name } : { name, at: Number(found[2]) * 1e9 };
}
