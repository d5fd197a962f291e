/** The user's stack files while they are reviewed. The core finds the stacks among them. */
import type { Named } from "../works/files";

export class OwnStack {
  files = $state.raw<Named[]>([]);
  /** The files that the swarm on the page was generated for. */
  deployed: Named[] | null;
  /** Whether the cluster is in view, in place of the files. A link opens with the same view. */
  showsCluster: boolean;

  /** The names of the stacks and their services, once the core has read them. */
  title = $state("");

  /** `onedit` is called before the files change. */
  constructor(
    files: Named[],
    isDeployed: boolean,
    showsCluster: boolean,
    private onedit: () => void,
  ) {
    this.files = files;
    this.deployed = isDeployed ? files : null;
    this.showsCluster = showsCluster;
  }

  /** Adds files, in place of those with the same names. */
  write(written: Named[]) {
    this.onedit();
    const byName = new Map([...this.files, ...written].map((file) => [file.name, file]));
    this.files = [...byName.values()];
  }
}

/** Checks a value from a link or the browser's store, which can hold anything. */
export const areFiles = (value: unknown): value is Named[] =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((file?: Partial<Named>) => typeof file?.name === "string" && typeof file.text === "string");
