/**
 * Takes what is dropped, pasted or chosen: a scenario is opened, the output of `docker inspect` is imported, and other
 * files are written to the node of the console.
 */
import { alert, withdraw } from "../frame/alerts.svelte";
import { importCluster } from "../cluster/import";
import { offerPlan, runningStack } from "../cluster/plan";
import { deployLine, freeName, isFile, isInspected, isMarkdown, isScenario, isStack, type Named } from "./files";
import { isEmbedded } from "../frame/preferences.svelte";
import type { Player } from "../simulation/player.svelte";
import { first } from "../examples/scenarios";
import type { OwnStack } from "../stack/own.svelte";
import { texts } from "./texts";

/** Files, folders that were dropped, or a pasted text. */
export type Brought = (File | FileSystemEntry)[] | string;

export interface Page {
  /** Called before another scenario is opened. */
  leave: () => Promise<void>;
  /** Opens a Markdown page. */
  read: (markdown: string) => Promise<boolean>;
  /** Opens stack files on a cluster of their own. */
  review: (files: Named[]) => Promise<void>;
  /** The stack files that are open in that way. */
  stack: OwnStack | null;
  /** Whether the first minute was open, whose steps are not the user's work. */
  isFirstPage: boolean;
  /** Shows a scenario with its mistakes. */
  edit(yaml: string): Promise<void>;
  prefill: (line: string, select: string) => void;
  /** Hands a text to the console. */
  paste(text: string): void;
}

/** Every file becomes a part of the scenario, which is kept in the browser and put into links. */
const BYTES_MAX = 1_000_000;
const TOTAL_BYTES_MAX = 3_000_000;
const COUNT_MAX = 200;
/** The output of `docker inspect` is not kept, and has much that an import leaves out. */
const INSPECTED_BYTES_MAX = 20_000_000;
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

/** The text of a file; none if it cannot be read. `>` in Windows PowerShell writes UTF-16. */
async function decode(file: File): Promise<string | undefined> {
  const bytes = await file.arrayBuffer().catch(() => undefined);
  if (!bytes) return undefined;
  const mark = new Uint8Array(bytes.slice(0, 2)).join();
  return new TextDecoder({ "255,254": "utf-16le", "254,255": "utf-16be" }[mark]).decode(bytes);
}

/** The texts of files, by names that need no quotes in a line. Why a file is missing is added to `refused`. */
async function read(brought: (File | FileSystemEntry)[], refused: string[]): Promise<Named[]> {
  const found: Named[] = [];
  let bytes = 0;
  for (const one of brought) {
    for await (const [path, file] of walk(one)) {
      const size = file?.size ?? 0;
      const text = file && size <= INSPECTED_BYTES_MAX ? await decode(file) : undefined;
      const isKept = !text || !isInspected(text);
      if (isKept && size > BYTES_MAX) {
        const limit = /\.jsonl?$/.test(path) && size > INSPECTED_BYTES_MAX ? INSPECTED_BYTES_MAX : BYTES_MAX;
        refused.push(texts.tooLarge(path, Math.ceil(size / 1e5) / 10, limit / 1e6));
        continue;
      }
      if (found.length === COUNT_MAX || (isKept && bytes + size > TOTAL_BYTES_MAX)) {
        refused.unshift(texts.tooMany(path, COUNT_MAX, TOTAL_BYTES_MAX / 1e6));
        return found;
      }
      if (text === undefined) refused.push(texts.unreadable(path));
      else if (text.includes("\0")) refused.push(texts.noText(path));
      else {
        if (isKept) bytes += size;
        found.push({ name: freeName(path.replace(/[^\p{L}\p{M}\p{N}_.+@=,/-]+/gu, "-"), found), text });
      }
    }
  }
  return found;
}

/** Opens a scenario as a new work. False if it has mistakes: what is open then stays. */
export const open = (player: Player, yaml: string, leave: () => Promise<void>, at = 0) =>
  player.change(async () => {
    if ((await player.sim.ask("check", yaml)).some(({ severity }) => severity === "error")) return false;
    await leave();
    if (!(await player.open(yaml, at))) return false;
    player.changes += 1;
    player.begin();
    return true;
  });

const pastedName = (text: string) =>
  isMarkdown(text) ? "page.md" : isStack(text) ? "compose.yml" : isScenario(text) ? "scenario.yaml" : "pasted.json";

export async function take(player: Player, brought: Brought, page: Page) {
  const isText = typeof brought === "string";
  if (isText && !isFile(brought)) return page.paste(brought);
  withdraw("files");
  withdraw("plan");
  withdraw("page");
  const refused: string[] = [];
  const given = isText
    ? [{ name: freeName(pastedName(brought), page.stack ? [] : player.active.terminal.files), text: brought }]
    : await read(brought, refused);
  // Among the files of a project, a README is only a file.
  const markdown = given.find(
    ({ name, text }) =>
      /^[^/]*\.(md|markdown)$/i.test(name) && (given.length === 1 || (isMarkdown(text) && !/^readme/i.test(name))),
  );
  if (markdown) await page.read(markdown.text);
  const all = given.filter((one) => one !== markdown);
  const inspected = all.filter(({ text }) => !isStack(text) && !isScenario(text) && isInspected(text));
  const files = all.filter((one) => !inspected.includes(one));
  /** Shows the mistakes of a scenario that does not open. */
  const openOrEdit = async (yaml: string) => (await open(player, yaml, page.leave)) || (await page.edit(yaml), false);
  if (inspected.length > 0) await importCluster(player, inspected, openOrEdit);
  const loose = files.filter(({ name }) => !name.includes("/"));
  // Among other files, one that only has a `version` is the configuration of some program.
  const scenario = loose.find(({ text }) => isScenario(text) && (files.length === 1 || /^cluster:/m.test(text)));
  if (scenario && !(await openOrEdit(scenario.text))) refused.push(texts.notOpened(scenario.name));
  // The demo has its own images and ports. A stack goes to it only if the user has prepared it, as with a secret.
  const isDemo = page.isFirstPage || (player.yaml === first.yaml && !player.history?.undoCount);
  const own = loose.filter(({ text }) => isStack(text));
  const isReviewed =
    !scenario &&
    !markdown &&
    inspected.length === 0 &&
    !isEmbedded &&
    !player.experiment &&
    (page.stack !== null || (isDemo && own.length > 0));
  if (isReviewed && own.length > 0) await page.review([...new Set([...own, ...files])]);
  else if (isReviewed) page.stack?.write(files);

  const written: Named[] = [];
  for (const file of files.filter((one) => one !== scenario && !isReviewed)) {
    if (await player.write(file)) written.push(file);
    else refused.push(texts.notWritten(file.name));
  }
  const stacks = written.filter((one) => loose.includes(one) && isStack(one.text));
  if (stacks.length > 0 && !scenario && !markdown) {
    const running = await runningStack(player.active, stacks);
    const line = deployLine(stacks, running);
    if (line) page.prefill(line.text, line.select);
    offerPlan(player.active, stacks, page.prefill);
  }
  const more = refused.length > NAMED_MAX ? [texts.moreRefused(refused.length - NAMED_MAX)] : [];
  if (refused.length > 0) alert("files", [...refused.slice(0, NAMED_MAX), ...more].join("\n"));
}
