/** Stores works. None ever takes the place of another: not one of another tab, and not an old one in a full store. */
import { shownTitle } from "../examples/scenarios";
import { alert, withdraw, type Choice } from "../frame/alerts.svelte";
import { savePlayground, saveText } from "./save";
import { pack } from "./share";
import { guard, store } from "./storage";
import { texts } from "./texts";
import { unstorableValuesIn } from "./values";
import { storedWorks, tabWorks, works, WORKS_KEY, type Work } from "./works";

const TAB_ALERT = "tab-work";

guard(() => tabWorks.size > 0);

const storedWorksWithout = (id: number) => storedWorks().filter((work) => work.id !== id);

/**
 * Keeps a work in the place of its earlier state. If another tab has changed that meanwhile, it becomes a
 * work of its own. `onkept` gets the work as it is stored, which may be later, when the user has made room.
 */
export async function keep(changed: Work, earlier: Work | null, onkept: (work: Work) => void) {
  // The work may be edited while the core checks it, and only what was checked may be stored.
  const checked = JSON.parse(JSON.stringify(changed)) as Work;
  const values = await unstorableValuesIn(checked);

  const id = freeId(checked, earlier);
  const work = { ...checked, id, name: (works().find((other) => other.id === id) ?? checked).name };
  if (values.length > 0) {
    keepInTab(work, values);
    onkept(work);
    return;
  }

  const choices = () => waysOutOfFullStore(work, () => void keep(changed, earlier, onkept));
  // Where room is short, the work matters more than what can be undone in it.
  const forms = work.session ? [work, { ...work, session: undefined }] : [work];
  const kept = forms.find((form) => store(WORKS_KEY, [form, ...storedWorksWithout(work.id)], choices));
  if (!kept) return;

  const wasInTab = tabWorks.delete(work.id);
  if (wasInTab) withdraw(TAB_ALERT);
  onkept(kept);
}

const contentOf = ({ yaml, page, stack, session }: Work) => JSON.stringify([yaml, page, stack, session]);

/** Returns the ID of a work, or a new one if another tab has stored something else under it. */
function freeId(work: Work, earlier: Work | null): number {
  const existing = works();
  const stored = existing.find(({ id }) => id === work.id);
  const isTaken = stored && [work, earlier].every((own) => !own || contentOf(own) !== contentOf(stored));
  return isTaken ? Math.max(Date.now(), ...existing.map(({ id }) => id + 1)) : work.id;
}

/** Gives a work a name. An empty one brings its title back. */
export function rename(id: number, name: string) {
  const renamed = (work: Work) => (work.id === id ? { ...work, name: name || undefined } : work);
  const inTab = tabWorks.get(id);
  if (inTab) tabWorks.set(id, renamed(inTab));
  // The name of a work that a local file must not store stays in the tab with it.
  else store(WORKS_KEY, storedWorks().map(renamed), () => []);
}

export function remove(id: number) {
  if (tabWorks.delete(id) && tabWorks.size === 0) withdraw(TAB_ALERT);
  store(WORKS_KEY, storedWorksWithout(id), () => []);
}

/** Keeps a work until the page is left, and says so the first time. */
function keepInTab(work: Work, values: string[]) {
  const isAnnounced = tabWorks.has(work.id);
  tabWorks.set(work.id, work);
  if (isAnnounced) return;

  const saveLatest = async () => savePlayground(await pack(tabWorks.get(work.id) ?? work));
  alert(TAB_ALERT, texts.onlyInTab(values), [{ label: texts.saveToFile, act: saveLatest }]);
}

function waysOutOfFullStore(work: Work, tryAgain: () => void): Choice[] {
  const save = { label: texts.saveToFile, act: () => saveText("scenario.yaml", work.yaml) };
  const oldest = storedWorksWithout(work.id).at(-1);
  if (!oldest) return [save];

  const deleteOldest = () => {
    // The deletion is a write of its own, so that the room stays free if the work needs still more.
    store(WORKS_KEY, storedWorksWithout(oldest.id), () => []);
    tryAgain();
  };
  return [save, { label: texts.deleteOldest(shownTitle(oldest.title)), act: deleteOldest }];
}
