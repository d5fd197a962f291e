/** Puts placeholders in place of the secret values in what is shared or saved. The core decides which these are. */
import { show } from "../frame/alerts.svelte";
import type { Reading } from "../pages/reader.svelte";
import type { Player } from "../simulation/player.svelte";
import { asPairs, type Named } from "./files";
import { saveText } from "./save";
import type { Shared } from "./share";
import { texts } from "./texts";
import { withPlaceholders } from "./values";

/** What a link is made of. */
export interface Shareable extends Shared {
  page?: Reading | undefined;
  stack?: Named[] | undefined;
}

export interface Replaced<T> {
  safe: T;
  /** The variables, files and options whose values were replaced. */
  names: string[];
}

export async function forOthers(shared: Shareable): Promise<Replaced<Shareable>> {
  if (shared.page) return readingForOthers(shared, shared.page);

  const files = asPairs(shared.stack ?? []);
  const replaced = await withPlaceholders(shared.yaml, { files });
  const stack = shared.stack && replaced.files.map(([name, text]) => ({ name, text }));
  return { safe: { ...shared, yaml: replaced.yaml, stack }, names: replaced.names };
}

/** A page keeps its own texts. Only the files that its reader has brought can have secret values. */
async function readingForOthers(shared: Shareable, reading: Reading): Promise<Replaced<Shareable>> {
  const page = "markdown" in reading.source ? reading.source.markdown : "";
  const written = reading.scenario ?? undefined;
  const files = reading.log.map(({ line, text }): [string, string] => [line, text ?? ""]);
  const edits = reading.edits ?? [];
  const replaced = await withPlaceholders(shared.yaml, { page, written, files: [...files, ...asPairs(edits)] });

  const log = reading.log.map((typed, index) =>
    typed.text === undefined ? typed : { ...typed, text: replaced.files[index]?.[1] ?? "" },
  );
  const safeEdits = edits.map((edit, index) => ({ ...edit, text: replaced.files[files.length + index]?.[1] ?? "" }));
  const safeReading = { ...reading, log, edits: safeEdits };
  if (written) safeReading.scenario = (await withPlaceholders(written, { page, written })).yaml;
  return { safe: { ...shared, yaml: replaced.yaml, page: safeReading }, names: replaced.names };
}

/** Downloads a session. A lesson keeps its own files, without which a hand-in could not be marked. */
export async function saveScenario(fileName: string, yaml: string, player: Player) {
  const written = player.isLesson ? player.yaml : undefined;
  const replaced = await withPlaceholders(yaml, { isForOwner: true, written });
  saveReplaced(fileName, { safe: replaced.yaml, names: replaced.names }, async () => yaml);
}

/** Downloads the trace of the run with placeholders. */
export async function saveTrace({ sim }: Player) {
  const replaced = await withPlaceholders(await sim.ask("scenario"), {});
  const safe = await sim.ask("trace", replaced.names.length > 0 ? replaced.yaml : null);
  saveReplaced("trace.jsonl", { safe, names: replaced.names }, () => sim.ask("trace", null));
}

function saveReplaced(fileName: string, { safe, names }: Replaced<string>, withValues: () => Promise<string>) {
  saveText(fileName, safe);
  if (names.length === 0) return;

  const saveValues = { label: texts.saveWithValues, act: async () => saveText(fileName, await withValues()) };
  show({ about: "placeholders", text: texts.replaced(names), choices: [saveValues], isNews: true, details: [] });
}
