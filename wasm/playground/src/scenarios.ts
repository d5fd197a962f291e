/** The scenarios of the project, and the one that is shown first. */
import titles from "virtual:titles";
import { language, t } from "./messages";
import start from "../../../scenarios/playground.yaml?raw";

/** Marks what is no scenario of the project: a link, or with a number the user's own work. */
export const OWN = "own:";

/** The first paint is a running cluster: this is the moment at which it runs. */
export const first = { name: "playground", yaml: start, at: 5_500_000_000 };

/** The groups of the menu, in order. */
const TOPICS = {
  start:
    "playground machines first-cluster course scaling load-balancing visualizer rolling-update drain-and-return stack-deploy node-management",
  nodes:
    "node-lost node-returns lost-for-good zone-lost engine-lost pause database-moves lost-disk slow-link certificate-ended",
  placement:
    "impossible-constraint reservations workers-only global-service spread-over-zones preference-or-constraint max-replicas-per-node label-removed host-port-conflict",
  updates:
    "bad-image parallelism-and-delay start-first health-check-saves health-check-forgotten update-during-drain secret-rotation",
  requests:
    "traffic-drained-node traffic-stop-or-start-first traffic-update-without-health-check traffic-update-with-health-check traffic-update-parallelism traffic-host-mode-or-ingress traffic-slow-replica traffic-dnsrr-or-vip",
  managers:
    "leader-lost quorum-lost even-managers partition-leader promote-demote zone-lost-one-manager zone-lost-five-managers force-new-cluster autolock root-rotation",
  containers: "crash-loop deaf-to-sigterm slow-image nightly-batch",
} as const;

export type Topic = keyof typeof TOPICS | "more";

export interface Entry {
  name: string;
  title: string;
}

const entry = (name: string): Entry => ({ name, title: t.titles[name] ?? titles[name] ?? name });

/** The name of a scenario of the project, by the title in its file: works that began with one keep it. */
const named = new Map(Object.entries(titles).map(([name, title]) => [title, name]));

/** A title as it is shown: that of a scenario of the project in the language of the page. */
export const shownTitle = (title: string) => t.titles[named.get(title) ?? ""] ?? title;

/** What a scenario teaches, likewise. These texts are long, and fetched when one is shown. */
export async function shownDescription(title: string, description: string): Promise<string> {
  const name = named.get(title);
  if (language === "en" || !name) return description;
  const { descriptions } = await import("./messages/descriptions.ko");
  return descriptions[name] ?? description;
}

/** The menu. Scenarios without a group are at its end. */
export const menu: { topic: Topic; entries: Entry[] }[] = (() => {
  const left = new Set(Object.keys(titles));
  const topics = Object.entries(TOPICS).map(([topic, names]) => ({
    topic: topic as Topic,
    entries: names
      .split(" ")
      .filter((name) => left.delete(name))
      .map(entry),
  }));
  return [...topics, { topic: "more" as const, entries: [...left].map(entry) }].filter((one) => one.entries.length > 0);
})();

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
  const found = /^#([a-z][\w-]*)(?:@(\d+(?:\.\d+)?))?$/.exec(fragment);
  const name = found?.[1];
  if (!name || !(name in titles)) return null;
  return found[2] === undefined ? { name } : { name, at: Number(found[2]) * 1e9 };
}
