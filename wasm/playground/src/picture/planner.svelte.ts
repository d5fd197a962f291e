/** Keeps the plan for some swarms in a box. It is made again only when the outline or the box changes. */
import type { Player } from "../simulation/player.svelte";
import { layOut } from "./layout";
import type { Outline, Plan } from "./layout/plan";
import { outlineOf } from "./outline";

export class Planner {
  width = $state(0);
  height = $state(0);
  /** Null if the swarms are too large for the picture. */
  readonly plan: Plan | null;

  constructor(players: () => Player[]) {
    // Most frames give an equal outline. As a text it also compares equal, so nothing below runs for them.
    const outlineText = $derived(JSON.stringify(outlineOf(players())));

    this.plan = $derived.by(() => {
      const outline = JSON.parse(outlineText) as Outline | null;
      return outline && this.width > 0 ? layOut(outline, { width: this.width, height: this.height }) : null;
    });
  }

  /** An attachment that follows the size of the box. A box that is put away keeps its last plan. */
  readonly measure = (box: HTMLElement) => {
    const follow = () => {
      if (box.clientWidth === 0) return;
      this.width = box.clientWidth;
      this.height = box.clientHeight;
    };
    follow();

    const observer = new ResizeObserver(follow);
    observer.observe(box);
    return () => observer.disconnect();
  };
}
