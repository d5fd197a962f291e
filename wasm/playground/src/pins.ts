/** Holds the cards where they are, so that one that grows pushes no other away. */
import { box, type Box } from "./places";

/** What is held, and what must also stay clear of it. */
const HELD = ".card, .machine, .groups h2";
const OTHERS = ".clients > *, .tray > *";
/** The share of the height over which rows spread. Lines about updates may need the rest. */
const SPREAD = 0.9;
/** The share that cards fill at least, if they are to. */
const FILLED = 0.7;
/** The least room below a card, for its wires and its stamp, in pixels. */
const CLEARANCE = 9;

const parts = (map: HTMLElement, selector: string) => [...map.querySelectorAll<HTMLElement>(selector)];

/** Lets the cards flow. The result puts them back. */
export function unpin(map: HTMLElement): () => void {
  const held = parts(map, HELD).map(({ style }) => [style, style.cssText] as const);
  const hold = (isPinned: boolean) => {
    map.dataset["pinned"] = String(isPinned);
    for (const [style, text] of held) style.cssText = isPinned ? text : "";
  };
  hold(false);
  return () => hold(true);
}

/**
 * Shares out what the cards leave of a height among their rows, and holds them there. With `fills`, the last row
 * reaches down into what is still left.
 */
export function pin(map: HTMLElement, height: number, fills: boolean) {
  const all = parts(map, HELD).map((part) => ({ part, ...box(map, part) }));
  const rows = [...new Set(all.filter(({ part }) => part.tagName !== "H2").map(({ top }) => Math.round(top)))];
  const free = height - Math.max(...all.map((one) => one.top + one.height));
  const last = Math.max(1, rows.length - 1);
  const even = (SPREAD * height * last) / (last + 1) - Math.max(...rows);
  const step = Math.max(0, Math.min(free / rows.length, even / last));
  for (const { part, left, top, width } of all) {
    const shift = step * rows.filter((row) => row < top - 1).length;
    part.style.cssText = `position:absolute;left:${left}px;top:${Math.round(top + shift)}px;width:${width}px`;
    if (fills && top >= Math.max(...rows) - 1) part.style.minHeight = `${Math.max(0, FILLED * height - top - shift)}px`;
  }
  map.dataset["pinned"] = "true";
}

/** Whether everything that is held ends above a height, and touches nothing else. */
export function isClear(map: HTMLElement, height: number): boolean {
  const measure = (part: Element): Box => {
    const it = box(map, part);
    return part.matches(".card") ? { ...it, height: it.height + CLEARANCE } : it;
  };
  const held = parts(map, HELD).map(measure);
  const all = [...held, ...parts(map, OTHERS).map(measure)];
  const reaches = (a: Box, b: Box) => a.left + a.width > b.left + 1 && a.top + a.height > b.top + 1;
  return held.every((a) => a.top + a.height <= height && !all.some((b) => a !== b && reaches(a, b) && reaches(b, a)));
}
