/** Asks the core about the secret values in something that is about to be shared, saved or stored. */
import type { PlaceholderOptions } from "../simulation/protocol";
import type { Sim } from "../simulation/sim";
import { isLocalFile } from "./local-file";

type Core = Pick<Sim, "ask">;

let provideCore: (core: Core) => void;
const core = new Promise<Core>((resolve) => (provideCore = resolve));

/** Names the worker that answers. It has to last as long as the page. */
export const checkValuesWith = (sim: Core) => provideCore(sim);

export function textsIn(data: unknown): string[] {
  if (typeof data === "string") return [data];
  return typeof data === "object" && data !== null ? Object.values(data).flatMap(textsIn) : [];
}

/** The names of the variables and secrets that have values in any text of some data, such as a line that was undone. */
export async function valuesIn(data: unknown): Promise<string[]> {
  const texts = textsIn(data);
  return (await core).ask("secretNames", texts);
}

export async function withPlaceholders(yaml: string, options: PlaceholderOptions) {
  return (await core).ask("withPlaceholders", yaml, options);
}

/** The names of the values that keep some data out of the browser's storage, which local files can share. */
export const unstorableValuesIn = async (data: unknown) => (isLocalFile ? valuesIn(data) : []);
