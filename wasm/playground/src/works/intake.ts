/**
 * Takes what is dropped, pasted or chosen: a scenario is opened, the output of `docker inspect` is imported, and other
 * files are written to the node of the console.
 */
import { alert, show, withdraw } from "../frame/alerts.svelte";
import { importCluster } from "../cluster/import";
import { offerPlan, runningStack } from "../cluster/plan";
import {
  asPairs,
  deployLine,
  freeName,
  isFile,
  isInspected,
  isMarkdown,
  isScenario,
  isStack,
  type Named,
} from "./files";
import { isEmbedded } from "../frame/preferences.svelte";
import type { Player } from "../simulation/player.svelte";
import { first, NO_CLUSTER } from "../examples/scenarios";
import type { OwnStack } from "../stack/own.svelte";
import { readFiles, type FileOrFolder } from "./read-files";
import { texts } from "./texts";

/** Files, folders that were dropped, or a pasted text. */
export type Brought = FileOrFolder[] | string;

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

/** How many refused files are named. */
const NAMED_MAX = 5;
/** A stack is named after its file. */
const PASTED_STACK = "app.yml";

/** Opens a scenario as a new work. False if it has mistakes: what is open then stays. */
export const open = (player: Player, yaml: string, leave: () => Promise<void>, at = 0) =>
  player.change(async () => {
    const diagnostics = await player.sim.ask("check", yaml);
    if (diagnostics.some(({ severity }) => severity === "error")) return false;

    await leave();
    if (!(await player.open(yaml, at))) return false;

    player.changes += 1;
    player.begin();
    return true;
  });

/** Opens a scenario, or else shows it with its mistakes. */
async function openOrEdit(player: Player, yaml: string, page: Page): Promise<boolean> {
  const isOpen = await open(player, yaml, page.leave);
  if (!isOpen) await page.edit(yaml);
  return isOpen;
}

function pastedName(text: string): string {
  if (isMarkdown(text)) return "page.md";
  if (isStack(text)) return "compose.yml";
  return isScenario(text) ? "scenario.yaml" : "pasted.json";
}

const isEmptyList = (text: string) => /^\s*\[\s*\]\s*$/.test(text);
const isTopLevel = ({ name }: Named) => !name.includes("/");
const isTopLevelStack = (file: Named) => isTopLevel(file) && isStack(file.text);

/** The files that came together, by what is done with them. */
interface SortedFiles {
  markdown: Named | undefined;
  inspected: Named[];
  scenario: Named | undefined;
  others: Named[];
}

function sortFiles(files: Named[]): SortedFiles {
  // Among the files of a project, a README is only a file.
  const markdown = files
    .filter((file) => isTopLevel(file) && /\.(md|markdown)$/i.test(file.name))
    .find(({ name, text }) => files.length === 1 || (isMarkdown(text) && !/^readme/i.test(name)));

  const inspected = files
    .filter((file) => file !== markdown)
    .filter(({ text }) => !isStack(text) && !isScenario(text) && isInspected(text));
  const remaining = files.filter((file) => file !== markdown && !inspected.includes(file));

  // Among other files, one that only has a `version` is the configuration of some program.
  const scenario = remaining
    .filter(isTopLevel)
    .find(({ text }) => isScenario(text) && (remaining.length === 1 || /^cluster:/m.test(text)));

  return { markdown, inspected, scenario, others: remaining.filter((file) => file !== scenario) };
}

/** Whether the files belong to a stack on a cluster of its own, and not to the open cluster. */
function isForReview(player: Player, { markdown, inspected, scenario }: SortedFiles, hasStack: boolean, page: Page) {
  const bringsCluster = scenario || markdown || inspected.length > 0;
  if (bringsCluster || isEmbedded || player.experiment) return false;
  if (page.stack) return true;

  // The frame lags behind a line that has just been typed.
  const latest = player.terminal.log.at(-1) ?? player.history;
  // The demo has its own images and ports. A stack goes to it only if the user has prepared it, as with a secret.
  const isUnprepared = [first.yaml, NO_CLUSTER].includes(player.yaml) && !latest?.undoCount;
  return hasStack && (page.isFirstPage || isUnprepared);
}

/** Returns the stack files among some, in the order in which the core deploys them. */
async function stackFilesAmong(player: Player, files: Named[], refusals: string[]): Promise<Named[]> {
  try {
    const stacks = files.length > 0 ? await player.sim.ask("findStacks", asPairs(files)) : [];
    const names = stacks.flatMap((stack) => stack.files);
    if (names.length > 0) return names.flatMap((name) => files.find((file) => file.name === name) ?? []);
  } catch (why) {
    refusals.push(why instanceof Error ? why.message : String(why));
  }

  // Docker's error names the mistake that hides the services of such a file.
  return files.filter(isTopLevelStack);
}

/** Whether files that were dropped only add to the open stacks, as an override or a secret does. */
async function completes(player: Player, open: Named[], added: Named[]): Promise<boolean> {
  const count = async (files: Named[]) => (await player.sim.ask("findStacks", asPairs(files)).catch(() => [])).length;
  const openCount = await count(open);
  return openCount > 0 && openCount === (await count([...open, ...added]));
}

async function review(player: Player, files: Named[], stackFiles: Named[], page: Page) {
  const { stack } = page;
  const kept = stack?.files.filter(({ name }) => files.every((file) => file.name !== name)) ?? [];
  // Another main file begins another project.
  const keepsMainFile = stack && kept[0] === stack.files[0];
  const addsToStack = keepsMainFile && (stackFiles.length === 0 || (await completes(player, kept, files)));

  if (!addsToStack) await page.review([...new Set([...stackFiles, ...files])]);
  // The files that are replaced stay in the earlier work.
  else if (kept.length < stack.files.length) await page.review([...kept, ...files]);
  else stack.write(files);

  const usesVariables = [...stackFiles, ...(addsToStack ? kept : [])].some(({ text }) => text.includes("${"));
  if (usesVariables && files.some(({ name }) => /(^|\/)\.env$/.test(name))) {
    show({ about: "files", text: texts.dotEnv, choices: [], isNews: true, details: [] });
  }
}

/** Writes files to the node of the console, and returns those that it has taken. */
async function writeFiles(player: Player, files: Named[], refusals: string[]): Promise<Named[]> {
  const written: Named[] = [];
  for (const file of files) {
    if (await player.write(file)) written.push(file);
    else refusals.push(texts.notWritten(file.name));
  }
  return written;
}

async function offerDeployment(player: Player, stacks: Named[], page: Page) {
  const line = deployLine(stacks, await runningStack(player.active, stacks));
  if (line) page.prefill(line.text, line.select);
  offerPlan(player.active, stacks, page.prefill);
}

function reportWritten({ active }: Player, files: Named[]) {
  const text = texts.onlyWritten(
    files.map(({ name }) => name),
    active.machine,
  );
  if (files.length > 0) show({ about: "files", text, choices: [], isNews: true, details: [] });
}

function reportRefusals(refusals: string[]) {
  const lines = refusals.slice(0, NAMED_MAX);
  if (refusals.length > NAMED_MAX) lines.push(texts.moreRefused(refusals.length - NAMED_MAX));
  if (lines.length > 0) alert("files", lines.join("\n"));
}

export async function take(player: Player, brought: Brought, page: Page) {
  const isText = typeof brought === "string";
  if (isText && !isFile(brought)) return page.paste(brought);

  withdraw("files");
  withdraw("plan");
  withdraw("page");

  const refusals: string[] = [];
  const existingFiles = page.stack ? [] : player.active.terminal.files;
  const files = isText
    ? [{ name: freeName(pastedName(brought), existingFiles), text: brought }]
    : await readFiles(brought, refusals, player.sim);
  if (files.length === 0 && refusals.length === 0) refusals.push(texts.noFiles);

  const emptyLists = files.length === 1 ? files.filter(({ text }) => isEmptyList(text)) : [];
  refusals.push(...emptyLists.map(({ name }) => texts.noObjects(name)));
  const sorted = sortFiles(files.filter((file) => !emptyLists.includes(file)));

  // What brings a cluster comes first, so that the other files are written to that cluster.
  const { markdown, inspected, scenario, others } = sorted;
  if (markdown) await page.read(markdown.text);
  if (inspected.length > 0) await importCluster(player, inspected, (yaml) => openOrEdit(player, yaml, page));
  if (scenario && !(await openOrEdit(player, scenario.text, page))) refusals.push(texts.notOpened(scenario.name));

  const stackFiles = await stackFilesAmong(player, others, refusals);
  if (!isForReview(player, sorted, stackFiles.length > 0, page)) {
    const written = await writeFiles(player, others, refusals);
    const stacks = stackFiles.filter((file) => written.includes(file));
    if (stacks.length > 0 && !scenario && !markdown) await offerDeployment(player, stacks, page);
    if (stacks.length === 0 && written.length === files.length) reportWritten(player, written);
  } else if (isText) {
    await page.review([{ name: PASTED_STACK, text: brought }]);
  } else {
    await review(player, others, stackFiles, page);
  }

  reportRefusals(refusals);
}
