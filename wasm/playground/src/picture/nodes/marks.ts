/** What is written at tasks beyond their state. */
import type { Mechanism, NetworkSight, RequestSight, UpdateSight } from "../../core";
import { texts } from "../../messages/mechanism";

export interface Mark {
  /** Classes of `marks.css`. */
  kinds: string;
  /** A few words beside the name. */
  tag?: string;
  /** What stands in place of its state. */
  how?: string;
}

/** Longer versions stand only in the line above the picture. */
const VERSION_LENGTH_MAX = 6;

/** An image without its digest. */
const plain = (image: string) => image.replace(/@.*$/, "");

/** The shortest part that tells the images of an update apart; empty where all tasks have the same. */
export function versions(images: string[]): (image: string) => string {
  const all = [...new Set(images.map(plain))];
  const name = (image: string) => image.replace(/:[^:/]*$/, "");
  if (all.length < 2) return () => "";
  // A tag that is only a number would read as a count.
  if (new Set(all.map(name)).size > 1 || all.some((image) => /:\d+$/.test(image)))
    return (image) => plain(image).replace(/^.*\//, "");
  return (image) => plain(image).slice(name(plain(image)).length + 1) || "latest";
}

/** The version of the old or of the new tasks of an update. */
export function versionOf({ tasks }: UpdateSight, isOld: boolean): string {
  const short = versions(tasks.map((one) => one.image));
  // Ended tasks of earlier updates are old, too: the newest is the one that is being replaced.
  const newest = tasks.filter((one) => one.is_old === isOld).toSorted((a, b) => b.task - a.task)[0];
  return newest ? short(newest.image) : "";
}

/** The marks of tasks, by their numbers. Where two want the tag, what the user has asked for wins. */
export function marks(mechanism: Mechanism, request: RequestSight | null, network?: NetworkSight): Map<number, Mark> {
  const found = new Map<number, Mark>();
  const add = (task: number, mark: Mark) => {
    const before = found.get(task);
    found.set(task, { ...before, ...mark, kinds: `${before?.kinds ?? ""} ${mark.kinds}` });
  };
  for (const { tasks } of mechanism.updates) {
    const short = versions(tasks.map((one) => one.image));
    const isShort = tasks.every((one) => short(one.image).length <= VERSION_LENGTH_MAX);
    for (const { task, is_old, is_in_batch, image } of tasks) {
      const kinds = `${is_old ? "is-old" : "is-new"}${is_in_batch ? " in-batch" : ""}`;
      add(task, { kinds, tag: `${is_old ? texts.old : texts.new} ${isShort ? short(image) : ""}`.trim() });
    }
  }
  for (const task of mechanism.refusing) add(task, { kinds: "refuses", how: texts.refuses });
  for (const { task, address } of network?.members ?? []) add(task, { kinds: "in-network", tag: address });
  if (request?.receiver) add(request.receiver.task, { kinds: hasFailed(request) ? "has-failed" : "has-answered" });
  return found;
}

export const hasFailed = ({ end, status }: RequestSight) =>
  end === "answered" ? (status ?? 0) >= 500 : end !== "waiting";

/** The number of the hop to the receiver: after the entry and the table, as far as there were any. */
export const lastHop = ({ entry, backends }: RequestSight) => 1 + Number(entry !== null) + Number(backends.length > 0);
