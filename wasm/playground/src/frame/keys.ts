/** Keys that work wherever no text is typed. `messages/help.ts` lists them. */
import { projector } from "./projector.svelte";
import type { Player } from "../simulation/player.svelte";

const JUMP_NS = 10e9;

/** What keys do beyond the swarm. */
export interface Acts {
  /** Goes on to the next stop or block, or back. */
  move: (direction: 1 | -1) => void;
  /** Moves into the console. */
  console: () => void;
  /** Opens or closes the help. */
  help: () => void;
}

const isTyping = (element: HTMLElement) =>
  element.isContentEditable ||
  (["INPUT", "TEXTAREA", "SELECT"].includes(element.tagName) &&
    !["range", "checkbox"].includes((element as HTMLInputElement).type));

export function onKey(event: KeyboardEvent, player: Player, acts: Acts) {
  if (isTyping(event.composedPath()[0] as HTMLElement) || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.defaultPrevented || (event.key !== "?" && (event.target as HTMLElement).closest("dialog, [role=menu]")))
    return;

  const isButton = (event.target as HTMLElement).closest("button, a, summary, [type=checkbox]") !== null;
  const move = (direction: 1 | -1) =>
    event.shiftKey ? player.clock.seek(player.now + direction * JUMP_NS) : acts.move(direction);
  const keys: Record<string, () => void> = {
    ",": () => player.clock.step(-1),
    ".": () => player.clock.step(1),
    ArrowRight: () => move(1),
    ArrowLeft: () => move(-1),
    Home: () => player.clock.seek(0),
    End: () => player.clock.seek(player.clock.end),
    "[": () => player.clock.faster(-1),
    "]": () => player.clock.faster(1),

    "?": acts.help,
  };

  // These two keys also press a button.
  if (!isButton) {
    keys[" "] = () => player.clock.toggle();
    keys["Enter"] = () => {
      if (!player.isLesson) move(1);
    };
  }
  // A presenter's remote control sends these.
  if (projector.isWhole) {
    keys["PageDown"] = () => move(1);
    keys["PageUp"] = () => move(-1);
  }

  const act = keys[event.key];
  // A letter begins a command, and lands in the console. A lecture has none, and a remote control sends letters, too.
  if (/^[a-z@]$/.test(event.key) && !projector.isWhole) return acts.console();
  if (!act) return;
  event.preventDefault();
  act();
}
