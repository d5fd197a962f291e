/** Moves messages along their wires. An assignment begins in the leader's slot, never at the task that it replaces. */
import type { WireMessage } from "../../core";
import { box, signs } from "../../places";
import type { Point } from "../requests/stream";
import { pathOf } from "../../wires";

export interface Flight {
  message: WireMessage;
  wire: Point[];
  colour: string;
}

const SIGNS = { assignment: "", vote_request: "?", vote: "✓", refusal: "✗" };
/** The time between two tasks that leave the leader together. */
const STAGGER_MS = 90;

const reduced = matchMedia("(prefers-reduced-motion: reduce)");
export const isStill = () => reduced.matches;

/** Starts the flights in an overlay of the map, and returns their animations. */
export function fly(overlay: HTMLElement, flights: Flight[], delayMs: number, duration: number): Animation[] {
  const map = overlay.parentElement;
  if (!map || isStill()) return [];
  const tasks = signs(map);
  const centre = (element?: Element | null): Point[] => {
    const it = element && box(overlay, element);
    return it ? [{ x: it.left + it.width / 2, y: it.top + it.height / 2 }] : [];
  };
  return flights.flatMap(({ message: { kind, task }, wire, colour }, index) => {
    const sign = tasks.get(task ?? -1);
    const points = [...centre(map.querySelector(`[data-slot="${task}"]`)), ...wire, ...centre(sign)];
    if (points.length < 2) return [];
    const dot = overlay.appendChild(document.createElement("i"));
    dot.textContent = SIGNS[kind];
    dot.style.background = colour;
    dot.style.offsetPath = `path("${pathOf(points)}")`;
    const delay = delayMs + (task === null ? 0 : index * STAGGER_MS);
    const flight = dot.animate(
      { offsetDistance: ["0%", "100%"] },
      { duration, delay, easing: "ease-in-out", fill: "both" },
    );
    flight.onfinish = flight.oncancel = () => dot.remove();
    // The task appears on its card when it arrives. Crowded maps cannot afford a layer for each.
    const row = sign?.closest(".animated .task")?.animate({ opacity: [0, 0] }, delay + duration);
    return row ? [flight, row] : [flight];
  });
}
