/** Stores works. None ever takes the place of another: not one of another tab, and not an old one in a full store. */
import { saveText } from "./save";
import { shownTitle } from "../examples/scenarios";
import { store } from "./storage";
import { texts } from "./texts";
import { KEEP, works, type Work } from "./works";

/**
 * Keeps a work in the place of its earlier state, `was`. If another tab has changed that meanwhile, it becomes a
 * work of its own. `onkept` gets the work as it is stored, which may be later, when the user has made room.
 */
export function keep(work: Work, was: string | null, onkept: (work: Work) => void) {
  const all = works();
  const isTaken = all.some(({ id, yaml }) => id === work.id && yaml !== was && yaml !== work.yaml);
  const own = isTaken ? { ...work, id: Math.max(Date.now(), ...all.map(({ id }) => id + 1)) } : work;
  const others = all.filter(({ id }) => id !== own.id);
  const choices = () => {
    const oldest = others.at(-1);
    const save = { label: texts.saveToFile, act: () => saveText("scenario.yaml", work.yaml) };
    if (!oldest) return [save];
    const act = () => {
      // Its own write: the room stays made if this work needs more.
      store(
        KEEP,
        works().filter(({ id }) => id !== oldest.id),
        () => [],
      );
      keep(work, was, onkept);
    };
    return [save, { label: texts.deleteOldest(shownTitle(oldest.title)), act }];
  };
  if (store(KEEP, [own, ...others], choices)) onkept(own);
}
