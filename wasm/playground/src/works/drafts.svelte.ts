/**
 * Edits that are not saved or run yet: of a file under `@MACHINE/NAME`, of a scenario under `#DIGEST`. They belong to the
 * browser's tab, and outlast its reload.
 */
import { isLocalFile } from "./local-file";
import { guard } from "./storage";
import { valuesIn } from "./values";

const DRAFTS_KEY = "swarmlab.drafts";

export type Drafts = Partial<Record<string, string>>;

function storedDrafts(): Drafts {
  try {
    const entries = Object.entries(JSON.parse(sessionStorage.getItem(DRAFTS_KEY) ?? "{}") as object);
    return Object.fromEntries(entries.filter(([, text]) => typeof text === "string"));
  } catch {
    return {};
  }
}

export const drafts = $state(storedDrafts());

/** The drafts for the storage. In a local file, an edit gets here only after the core has checked it. */
const storable = storedDrafts();

// Closing the tab would end them, and so would a reload if the store is full.
guard(() => Object.keys(drafts).length > 0);

/** Returns the key for the draft of a file. Earlier releases stored no machine, and such a draft is shown at each. */
export const fileKey = (machine: string, name: string) => (`/${name}` in drafts ? `/${name}` : `@${machine}/${name}`);

/** Returns the names of the files that have a draft at a machine. */
export const draftedFiles = (machine: string) =>
  Object.keys(drafts)
    .filter((key) => key.startsWith("/") || key.startsWith(`@${machine}/`))
    .map((key) => key.slice(key.indexOf("/") + 1));

/** Keeps a draft, or forgets it if the text is null. */
export function keepDraft(key: string, text: string | null) {
  if (text === null) Reflect.deleteProperty(drafts, key);
  else drafts[key] = text;

  if (text !== null && isLocalFile) void storeIfHarmless(key, text);
  else storeDraft(key, text);
}

async function storeIfHarmless(key: string, text: string) {
  const values = await valuesIn(text);
  const isCurrent = drafts[key] === text;
  if (isCurrent) storeDraft(key, values.length === 0 ? text : null);
}

function storeDraft(key: string, text: string | null) {
  if (text === null) Reflect.deleteProperty(storable, key);
  else storable[key] = text;

  try {
    sessionStorage.setItem(DRAFTS_KEY, JSON.stringify(storable));
  } catch {
    // The page still has them, and the browser asks before it is left.
  }
}
