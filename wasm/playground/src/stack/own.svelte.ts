/** The user's stack files while they are reviewed. The first is a stack file. */
import type { Named } from "../works/files";

export class OwnStack {
  files = $state.raw<Named[]>([]);
  /** The files that the swarm on the page was generated for. */
  deployed: Named[] | null;

  constructor(files: Named[], isDeployed: boolean) {
    this.files = files;
    this.deployed = isDeployed ? files : null;
  }

  /** Adds files, in place of those with the same names. */
  write(written: Named[]) {
    this.files = [...new Map([...this.files, ...written].map((one) => [one.name, one])).values()];
  }
}

/** Links and the browser's store can hold anything. */
export const areFiles = (it: unknown): it is Named[] =>
  Array.isArray(it) &&
  it.length > 0 &&
  it.every((one?: Partial<Named>) => typeof one?.name === "string" && typeof one.text === "string");
