/** Finds a page and its cluster. */
import tour from "../../../../pages/first-minute.md?page";
import type { MarkdownPage } from "../core";
import { language } from "../messages";
import { hasVariants, type Player } from "../simulation/player.svelte";
import type { Typed } from "../simulation/terminal.svelte";
import { load } from "../examples/scenarios";
import { Reader, TOUR, type BlockEdit, type OfBlock, type Reading, type Run, type Source } from "./reader.svelte";

/** The pages of the project are parsed when the playground is built, so the first minute needs no parser. */
const BUNDLED = import.meta.glob<MarkdownPage>(["../../../../pages/*.md", "!**/first-minute.md"], {
  query: "?page",
  import: "default",
});

async function find(player: Player, { source, scenario }: Reading): Promise<MarkdownPage | undefined> {
  if ("markdown" in source) {
    const { markdown } = source;
    return scenario === null ? player.sim.ask("page", markdown) : player.sim.ask("storedPage", markdown, scenario);
  }

  const file = language === "en" ? source.name : `${source.name}.${language}`;
  return file === TOUR ? tour : BUNDLED[`../../../../pages/${file}.md`]?.();
}

/** Gives stored runs or edits the indices that their blocks have in this release. */
function placedIn<T extends OfBlock>({ blocks }: MarkdownPage, source: Source, stored: T[]): T[] {
  if ("name" in source) return stored;

  return stored.flatMap((item) => {
    const block = blocks.findIndex(({ line, earlier_index }) =>
      item.line ? line === item.line : earlier_index === item.block,
    );
    return block < 0 ? [] : { ...item, block, line: blocks[block]?.line };
  });
}

/** Opens the cluster of a page, as far as it was read. Null if it cannot be opened; the user is told why. */
export async function openPage(player: Player, reading: Reading, at?: number): Promise<Reader | null> {
  const texts = async () => (await import("../works/texts")).texts;

  try {
    let page = await find(player, reading);
    if (!page) return null;

    let yaml = page.example === null ? page.scenario : await load(page.example);
    if (yaml === null) throw new Error((await texts()).noExample(page.example ?? ""));
    if (hasVariants(yaml)) throw new Error((await texts()).hasVariants);

    player.isPlaying = false;
    if ("markdown" in reading.source) {
      page = await player.sim.ask("fittedPage", reading.source.markdown, yaml, reading.scenario);
      if (page.example === null) yaml = page.scenario;
    }
    if (!(await player.open(yaml, at ?? page.begins_ns))) throw new Error((await texts()).noCluster);

    const { source, log, runs, edits = [] } = reading;
    const reader = new Reader(player, page, source);
    reader.edits = placedIn(page, source, edits);
    if (log.length > 0) await reader.resume({ log, runs: placedIn(page, source, runs) }, player.now);
    if (at === undefined || reader.isTour) player.begin();
    return reader;
  } catch (error) {
    const { alert } = await import("../frame/alerts.svelte");
    alert("page", (await texts()).pageRefused(error instanceof Error ? error.message : String(error)));
    return null;
  }
}

export const unread = (source: Source): Reading => ({ source, scenario: null, log: [], runs: [] });

const isString = (value: unknown) => typeof value === "string";

export function isTyped(typed: Partial<Typed> | null): boolean {
  const { at, to, line, text, returnsTo = 0 } = typed ?? {};
  return [at, to].every(Number.isFinite) && [line, text ?? ""].every(isString) && Number.isInteger(returnsTo);
}

function isRun(run: Partial<Run> | null): boolean {
  if (!run || ![run.block, run.start, run.end].every(Number.isInteger)) return false;

  const warnings = run.warnings ?? [];
  const values = Object.values(run.values ?? {});
  return Array.isArray(warnings) && warnings.every(isString) && values.every(isString);
}

const isEdit = (edit: Partial<BlockEdit> | null) => isString(edit?.name) && isString(edit.text);

/** Checks a value from a link or the browser's store, which can hold anything. */
export function isReading(value: unknown): value is Reading {
  const { source, scenario, log, runs, edits = [] } = (value ?? {}) as Partial<Reading>;
  const { name, markdown } = (source ?? {}) as Record<string, unknown>;
  return (
    isString(markdown ?? name) &&
    isString(scenario ?? "") &&
    Array.isArray(log) &&
    Array.isArray(runs) &&
    Array.isArray(edits) &&
    log.every(isTyped) &&
    runs.every(isRun) &&
    edits.every(isEdit)
  );
}
