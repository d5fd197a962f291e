/** Keys that work wherever no text is typed. `messages/help.ts` lists them. */
import type { Pair } from "./pair.svelte";

const JUMP_NS = 10e9;

/** What keys do beyond the swarm. */
export interface Acts {
  /** Switches between picture and table. */
  table: () => void;
  /** Moves into the console. */
  console: () => void;
  /** Opens or closes the help. */
  help: () => void;
}

const isTyping = (element: HTMLElement) =>
  element.isContentEditable ||
  (["INPUT", "TEXTAREA", "SELECT"].includes(element.tagName) && (element as HTMLInputElement).type !== "range");

export function onKey(event: KeyboardEvent, pair: Pair, acts: Acts) {
  const { active } = pair;
  if (isTyping(event.composedPath()[0] as HTMLElement) || event.ctrlKey || event.metaKey || event.altKey) return;
  const isButton = (event.target as HTMLElement).closest("button, a, [role=menuitem]") !== null;
  const move = (direction: 1 | -1) =>
    event.shiftKey ? active.seek(active.now + direction * JUMP_NS) : active.step(direction);
  const keys: Record<string, () => void> = {
    a: () => pair.choose(!pair.isOther),
    ArrowRight: () => move(1),
    ArrowLeft: () => move(-1),
    Home: () => active.seek(0),
    End: () => active.seek(active.end),
    "[": () => active.faster(-1),
    "]": () => active.faster(1),
    u: () => void active.type("undo"),
    r: () => void active.type("redo"),
    t: acts.table,
    c: acts.console,
    "?": acts.help,
  };
  // A button is pressed with it.
  if (!isButton) keys[" "] = () => active.toggle();
  const act = keys[event.key];
  if (!act) return;
  event.preventDefault();
  act();
}
