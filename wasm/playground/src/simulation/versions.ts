/** Numbers the images that each service has had, so that a task can keep the look of its version for life. */
import { isOver, type Task } from "./tasks";

export interface Version {
  service: number | null;
  image: string;
  /** 0 for the first image of the service. A rollback returns to an earlier number. */
  number: number;
  /** Whether no other service had a task when this version appeared. */
  wasAlone: boolean;
}

/** The image of each task, by the task's number. */
export type Images = Map<number, string>;

export const withoutDigest = (image: string) => image.replace(/@.*$/, "");

export const findVersion = (versions: Version[], service: number | null, image: string | undefined) =>
  versions.find((version) => version.service === service && version.image === image);

/** Returns the known versions, followed by the new ones among some tasks. */
export function withVersionsOf(known: Version[], tasks: Task[], images: Images): Version[] {
  const versions = [...known];

  for (const { id, service } of tasks.toSorted((a, b) => a.id - b.id)) {
    const image = images.get(id);
    if (image === undefined || findVersion(versions, service, image)) continue;

    versions.push({
      service,
      image,
      number: versions.filter((version) => version.service === service).length,
      wasAlone: tasks.every((task) => task.service === service || isOver(task)),
    });
  }
  return versions.length === known.length ? known : versions;
}
