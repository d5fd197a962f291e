<script lang="ts">
  /** Two strokes across a link that is cut; an arrow where one of the ways is open. */
  import type { Point } from "../layout/geometry";
  import type { Cut } from "./cuts";

  let { cut, at }: { cut: Exclude<Cut, "">; at: Point } = $props();

  const SIGNS = {
    both: "M-7 4 3-6M-3 6 7-4",
    down: "M-5 0H5M0-6V-1M-3-3.5 0-7 3-3.5",
    up: "M-5 0H5M0 6V1M-3 3.5 0 7 3 3.5",
  };
</script>

<g class="cut" transform="translate({at.x} {at.y})"><circle r="10" /><path d={SIGNS[cut]} /></g>

<style>
  circle {
    fill: var(--paper);
  }
  path {
    fill: none;
    stroke: var(--trouble);
    stroke-width: 1.8;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
</style>
