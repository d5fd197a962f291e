/** Moves messages along their wires. */
import type { WireMessage } from "../../core";
import type { Point } from "../layout/geometry";
import type { Livery } from "../looks";
import { way } from "../requests/stream";

export interface Flight {
  message: WireMessage;
  points: Point[];
  livery: Livery;
}

const SIGNS = { assignment: "", vote_request: "?", vote: "✓", refusal: "✗" };
/** The time between two tasks that leave the leader together. */
const STAGGER_MS = 90;

/** A flight follows its wire in so many straight legs. */
const LEG_COUNT = 24;

const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
export const isStill = () => reducedMotion.matches;

/** The compositor plays transforms by itself, whereas an `offset-path` needs the main thread in every frame. */
export function keyframesAlong(points: Point[]): Keyframe[] {
  const pointAt = way(points);
  return Array.from({ length: LEG_COUNT + 1 }, (_, leg) => {
    const { x, y } = pointAt(leg / LEG_COUNT);
    return { transform: `translate(${x}px, ${y}px)` };
  });
}

/** Starts the flights in an overlay of the picture, and returns their animations. */
export function fly(overlay: HTMLElement, flights: Flight[], delayMs: number, duration: number): Animation[] {
  return flights.flatMap(({ message: { kind, task }, points, livery }, index) => {
    if (points.length < 2) return [];

    const dot = overlay.appendChild(document.createElement("i"));
    dot.textContent = SIGNS[kind];
    dot.style.background = livery.colour;
    dot.style.borderRadius = livery.figure === "circle" ? "50%" : "16%";

    const delay = delayMs + (task === null ? 0 : index * STAGGER_MS);
    const flight = dot.animate(keyframesAlong(points), { duration, delay, easing: "ease-in-out", fill: "both" });
    flight.onfinish = flight.oncancel = () => dot.remove();

    // A named task appears on its card when it arrives. A crowded picture cannot afford a layer for each mark.
    const row = overlay.parentElement?.querySelector(`.task[data-task="${task}"]:not(.bare)`);
    return row ? [flight, row.animate({ opacity: [0, 0] }, delay + duration)] : [flight];
  });
}
