/** The menu of scenarios, by topic. The first picture does not need it. */
import titles from "virtual:titles";
import { t } from "../messages";
import { questionNames } from "./questions";

export interface Entry {
  name: string;
  title: string;
}

export const entry = (name: string): Entry => ({ name, title: t.titles[name] ?? titles[name] ?? name });

/** The groups of the menu, in order. */
const TOPICS = {
  start:
    "playground machines first-cluster course scaling load-balancing visualizer rolling-update drain-and-return stack-deploy node-management",
  experiments: questionNames.join(" "),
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
