<script lang="ts">
  /** The two edges at which the picture is made larger or smaller. Their places are remembered. */
  import { texts } from "../messages/mechanism";

  /** Beside a page, the console has no edge. */
  let { main, hasWork }: { main: HTMLElement; hasWork: boolean } = $props();

  type Pane = "side" | "work";
  const KEEP = "swarmlab.panes";
  /** In percent of the page. */
  const [SHARE_MIN, SHARE_MAX, STEP] = [12, 60, 3];
  const LABELS = { side: texts.sideWidth, work: texts.workHeight };
  const KEYS: Record<Pane, Record<string, number>> = {
    side: { ArrowLeft: STEP, ArrowRight: -STEP },
    work: { ArrowUp: STEP, ArrowDown: -STEP },
  };

  const within = (share: number) => Math.min(SHARE_MAX, Math.max(SHARE_MIN, share));

  function kept(): Partial<Record<Pane, number>> {
    try {
      const found = Object.entries(JSON.parse(localStorage.getItem(KEEP) ?? "{}") as object);
      return Object.fromEntries(found.filter(([, it]) => Number.isFinite(it)).map(([key, it]) => [key, within(it)]));
    } catch {
      return {};
    }
  }

  let shares = $state(kept());
  /** The shares that the layout gives by itself, measured when an edge gets the focus. */
  let given = $state({ side: 23, work: 30 });

  function measure(pane: Pane, edge: HTMLElement) {
    const [own, all] = [edge.getBoundingClientRect(), main.getBoundingClientRect()];
    given[pane] = shareAt(pane, own.left + own.width / 2, own.top + own.height / 2, all);
  }

  const shareAt = (pane: Pane, x: number, y: number, all = main.getBoundingClientRect()) =>
    100 * (pane === "side" ? (all.right - x) / all.width : (all.bottom - y) / all.height);

  /** Without a share the pane has its usual size again. */
  function set(pane: Pane, share?: number) {
    if (share === undefined) delete shares[pane];
    else shares[pane] = within(share);
    try {
      localStorage.setItem(KEEP, JSON.stringify(shares));
    } catch {
      // It lasts for this visit.
    }
  }

  function onKey(pane: Pane, event: KeyboardEvent) {
    const step = KEYS[pane][event.key];
    if (step === undefined && event.key !== "Enter") return;
    // The arrows would also move the clock.
    event.stopPropagation();
    event.preventDefault();
    set(pane, step === undefined ? undefined : (shares[pane] ?? given[pane]) + step);
  }

  $effect(() => {
    main.style.setProperty("--side", shares.side === undefined ? null : `${shares.side}%`);
    main.style.setProperty("--work", shares.work === undefined ? null : `${shares.work}%`);
  });
</script>

{#each (["side", "work"] as const).slice(0, hasWork ? 2 : 1) as pane (pane)}
  <!-- A separator that can be focused is a widget in ARIA. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
  <div
    class="edge of-{pane}"
    role="separator"
    tabindex="0"
    aria-label={LABELS[pane]}
    aria-orientation={pane === "side" ? "vertical" : "horizontal"}
    aria-valuemin={SHARE_MIN}
    aria-valuemax={SHARE_MAX}
    aria-valuenow={Math.round(shares[pane] ?? given[pane])}
    onfocus={(event) => measure(pane, event.currentTarget)}
    onkeydown={(event) => onKey(pane, event)}
    ondblclick={() => set(pane)}
    onpointerdown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
    onpointermove={(event) => {
      if (event.currentTarget.hasPointerCapture(event.pointerId))
        set(pane, shareAt(pane, event.clientX, event.clientY));
    }}
  ></div>
{/each}

<style>
  .edge {
    z-index: 6;
    touch-action: none;
    user-select: none;
  }
  .edge:is(:hover, :focus-visible) {
    background: color-mix(in srgb, var(--accent) 40%, transparent);
  }
  .of-side {
    grid-area: side;
    width: 7px;
    margin-left: -3px;
    cursor: col-resize;
  }
  .of-work {
    grid-area: work;
    height: 7px;
    margin-top: -4px;
    cursor: row-resize;
  }
  @media (max-width: 1000px) {
    .edge {
      display: none;
    }
  }
</style>
