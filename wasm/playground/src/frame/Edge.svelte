<script lang="ts">
  /** The edge at which the sheet is made wider. The browser remembers its place. */
  import { onMount } from "svelte";
  import { texts } from "../messages/mechanism";
  import { clamp } from "../picture/layout/geometry";

  interface Props {
    /** The sheet's present and least share of the width, in percent. */
    share: number;
    least: number;
    /** Null gives the sheet its usual width again. */
    onchange: (share: number | null) => void;
  }
  let { share, least, onchange }: Props = $props();

  const KEEP = "swarmlab.panes";
  const SHARE_MAX = 60;
  const STEPS: Record<string, number> = { ArrowLeft: 3, ArrowRight: -3 };

  onMount(() => {
    try {
      const { side } = JSON.parse(localStorage.getItem(KEEP) ?? "{}") as { side?: unknown };
      if (typeof side === "number") onchange(clamp(side, least, SHARE_MAX));
    } catch {
      // With a closed or damaged store, the sheet has its usual width.
    }
  });

  function set(wanted: number | null) {
    const side = wanted === null ? null : clamp(wanted, least, SHARE_MAX);
    onchange(side);
    try {
      localStorage.setItem(KEEP, JSON.stringify({ side }));
    } catch {
      // The width lasts for this visit.
    }
  }

  function onkeydown(event: KeyboardEvent) {
    const step = STEPS[event.key];
    if (step === undefined && event.key !== "Enter") return;

    // The arrows would also move the clock.
    event.preventDefault();
    set(step === undefined ? null : share + step);
  }
</script>

<!-- A separator that can be focused is a widget in ARIA. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
<div
  role="separator"
  tabindex="0"
  aria-label={texts.sideWidth}
  aria-orientation="vertical"
  aria-valuemin={least}
  aria-valuemax={SHARE_MAX}
  aria-valuenow={Math.round(share)}
  {onkeydown}
  ondblclick={() => set(null)}
  onpointerdown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
  onpointermove={(event) => {
    if (event.currentTarget.hasPointerCapture(event.pointerId)) set(100 * (1 - event.clientX / innerWidth));
  }}
></div>

<style>
  div {
    position: absolute;
    inset: 0 calc(var(--side) - 5px) 0 auto;
    width: 7px;
    cursor: col-resize;
    touch-action: none;
    user-select: none;
  }
  div:is(:hover, :focus-visible) {
    background: color-mix(in srgb, var(--accent) 40%, transparent);
  }
  @media (max-width: 699.9px) {
    div {
      display: none;
    }
  }
</style>
