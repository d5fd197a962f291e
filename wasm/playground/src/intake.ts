/** Takes what is dropped, pasted or chosen: a scenario is opened, other files are written to the node of the console. */
import { alert, withdraw } from "./alerts.svelte";
import { deployLine, freeName, isScenario, isStack, type Named } from "./files";
import type { Player } from "./player.svelte";
import { texts } from "./texts";

/** Files, folders that were dropped, or a pasted text. */
export type Brought = (File | FileSystemEntry)[] | string;

export interface Page {
  /** Called before another scenario is opened. */
  leave(): Promise<void>;
  /** Shows a scenario with its mistakes. */
  edit(yaml: string): Promise<void>;
  prefill(line: string, select: string): void;
  /** Hands a text to the console. */
  paste(text: string): void;
}

/** Every file becomes a part of the scenario, which is kept in the browser and put into links. */
const BYTES_MAX = 1_000_000;
const TOTAL_BYTES_MAX = 3_000_000;
const COUNT_MAX = 200;
/** The folders of tools, which hold nothing that a tutorial reads. */
const SKIPPED = [".git", "node_modules"];
/** So many refused files are named. */
const NAMED_MAX = 5;

/** The files in and below an entry, with their paths; null for one that cannot be read. */
async function* walk(one: File | FileSystemEntry): AsyncGenerator<[string, File | null]> {
  if (one instanceof File) return yield [one.name, one];
  const path = one.fullPath.slice(1);
  try {
    if (one.isFile)
      return yield [path, await new Promise<File>((...ends) => (one as FileSystemFileEntry).file(...ends))];
    if (SKIPPED.includes(one.name)) return;
    const reader = (one as FileSystemDirectoryEntry).createReader();
    // A reader gives a folder in parts.
    for (;;) {
      const part = await new Promise<FileSystemEntry[]>((...ends) => reader.readEntries(...ends));
      if (part.length === 0) return;
      for (const entry of part) yield* walk(entry);
    }
  } catch {
    yield [path, null];
  }
}

/** The texts of files, by names that need no quotes in a line. Why a file is missing is added to `refused`. */
async function read(brought: (File | FileSystemEntry)[], refused: string[]): Promise<Named[]> {
  const found: Named[] = [];
  let bytes = 0;
  for (const one of brought) {
    for await (const [path, file] of walk(one)) {
      if (file && file.size > BYTES_MAX) {
        refused.push(texts.tooLarge(path, Math.ceil(file.size / 1e5) / 10, BYTES_MAX / 1e6));
        continue;
      }
      if (found.length === COUNT_MAX || bytes + (file?.size ?? 0) > TOTAL_BYTES_MAX) {
        refused.unshift(texts.tooMany(path, COUNT_MAX, TOTAL_BYTES_MAX / 1e6));
        return found;
      }
      const text = await file?.text().catch(() => undefined);
      if (text === undefined) refused.push(texts.unreadable(path));
      else if (text.includes("\0")) refused.push(texts.noText(path));
      else {
        bytes += file?.size ?? 0;
        found.push({ name: freeName(path.replace(/[^\p{L}\p{M}\p{N}_.+@=,/-]+/gu, "-"), found), text });
      }
    }
  }
  return found;
}

/** False if it has mistakes: what is open then stays. */
const open = (player: Player, yaml: string, page: Page) =>
  player.change(async () => {
    if ((await player.sim.ask("check", yaml)).some(({ severity }) => severity === "error")) return false;
    await page.leave();
    if (!(await player.open(yaml))) return false;
    player.changes += 1;
    player.isPlaying = true;
    return true;
  });

export async function take(player: Player, brought: Brought, page: Page) {
  const isText = typeof brought === "string";
  if (isText && !isStack(brought) && !isScenario(brought)) return page.paste(brought);
  withdraw("files");
  const refused: string[] = [];
  const files = isText
    ? [{ name: freeName(isStack(brought) ? "compose.yml" : "scenario.yaml", player.files), text: brought }]
    : await read(brought, refused);
  const loose = files.filter(({ name }) => !name.includes("/"));
  // Among other files, one that only has a `version` is the configuration of some program.
  const scenario = loose.find(({ text }) => isScenario(text) && (files.length === 1 || /^cluster:/m.test(text)));
  if (scenario && !(await open(player, scenario.text, page))) {
    refused.push(texts.notOpened(scenario.name));
    await page.edit(scenario.text);
  }
  const written: Named[] = [];
  for (const file of files.filter((one) => one !== scenario)) {
    if (await player.write(file)) written.push(file);
    else refused.push(texts.notWritten(file.name));
  }
  const line = deployLine(written.filter((one) => loose.includes(one)));
  if (line && !scenario) page.prefill(line.text, line.select);
  const more = refused.length > NAMED_MAX ? [texts.moreRefused(refused.length - NAMED_MAX)] : [];
  if (refused.length > 0) alert("files", [...refused.slice(0, NAMED_MAX), ...more].join("\n"));
}
