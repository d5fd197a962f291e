<script lang="ts">
  /** The run over time: its steps, a lane for each swarm, and the hand of the clock, which can be dragged. */
  import { JudgedRun } from "../examples/expectations.svelte";
  import { projector } from "../frame/projector.svelte";
  import { eventText, t } from "../messages";
  import { clock } from "../messages/format";
  import { largest } from "../picture/layout/blocks";
  import { clamp } from "../picture/layout/geometry";
  import type { Player } from "../simulation/player.svelte";
  import { shortened, textWidth } from "../widgets/labels";
  import { pointOf } from "../widgets/pointer";
  import Lane from "./Lane.svelte";
  import { marksOf, overlap, WORD_SIZE } from "./marks";
  import { numbersAt } from "./numbers";
  import { stretchesOf } from "./stretches";

  let { player }: { player: Player } = $props();

  /** Runs longer than this can be looked at more closely. */
  const LONG_NS = 120e9;
  const ZOOM_MAX = 512;
  const TICK_NS = 1e8;
  /** The room for a time, at the hand and at the end. */
  const TIME_WIDTH = 58;
  /** The share of the window's width that the names of the variants may take. */
  const NAMES_SHARE = 0.2;
  /** On a phone they get this much, since less could not tell them apart. */
  const NAMES_WIDTH_MIN = 130;

  let { experiment, future } = $derived(player);
  let windowWidth = $state(0);
  let width = $state(0);
  let zoom = $state(1);
  /** The first moment in view. */
  let from = $state(0);
  let hovered = $state("");

  let end = $derived(Math.max(player.clock.end, 1e9));
  let span = $derived(end / zoom);
  const xOf = (at: number) => clamp((at - from) / span, 0, 1) * width;
  const isInView = (at: number) => from <= at && at <= from + span;
  const momentAt = (event: MouseEvent) => from + clamp(pointOf(event).x / width, 0, 1) * span;

  let lanes = $derived.by(() => {
    if (!experiment) return [player.ahead ? stretchesOf(player.ahead, []) : []];

    return experiment.columns.map((column) => {
      const periods = experiment.playback?.runs[column.index]?.periods ?? [];
      return column.ahead && !column.isHidden ? stretchesOf(column.ahead, periods) : [];
    });
  });
  /** Up to which moment a lane may show what happens. What lies ahead would give the answer away. */
  const knownUntil = (lane: number) =>
    experiment?.columns[lane]?.isAnswered === false ? experiment.reached : Infinity;
  let names = $derived(
    (experiment?.columns ?? []).map(({ name }) =>
      shortened(
        name,
        (text) => textWidth(text, WORD_SIZE) <= Math.max(NAMES_WIDTH_MIN, (NAMES_SHARE * windowWidth) / projector.zoom),
      ),
    ),
  );

  const judged = new JudgedRun(() => player);
  let lines = $derived(experiment?.steps.map(({ line }) => line) ?? judged.lines);
  let failing = $derived(lines.filter(({ kind }) => kind === "fails"));
  let marks = $derived(
    marksOf(
      lines.filter(({ at_ns }) => isInView(at_ns)),
      xOf,
      width - TIME_WIDTH,
    ),
  );

  /** Each new value of the slider costs a layout, so a running clock is shown only as exactly as its label. */
  let shownNow = $derived(player.isPlaying ? Math.floor(player.now / TICK_NS) * TICK_NS : player.now);
  let handX = $derived(Math.round(xOf(shownNow)));
  /** The time stands after the hand, unless only the other side is free. */
  let timeSpan = $derived.by(() => {
    const after = { left: handX, right: handX + TIME_WIDTH };
    const before = { left: handX - TIME_WIDTH, right: handX };
    const possible = [after, before].filter(({ left, right }) => left >= 0 && right <= width);
    return (
      possible.find((side) => !marks.some((mark) => mark.span && overlap(mark.span, side))) ?? possible[0] ?? after
    );
  });

  // The view moves on when the hand reaches its edge.
  $effect(() => {
    if (end <= LONG_NS) zoom = 1;
    if (zoom === 1) from = 0;
    else if (!isInView(player.now)) from = clamp(player.now - span / 5, 0, end - span);
  });

  /** Zooms by a factor, around a moment that stays where it is. */
  function zoomBy(factor: number, at = player.now) {
    const part = isInView(at) ? (at - from) / span : 0.5;
    zoom = clamp(zoom * factor, 1, ZOOM_MAX);
    from = clamp(at - part * span, 0, end - span);
  }

  function onwheel(event: WheelEvent) {
    if (end <= LONG_NS) return;

    if (event.ctrlKey || event.altKey) zoomBy(event.deltaY < 0 ? 2 : 0.5, momentAt(event));
    else if (event.deltaX !== 0 && zoom > 1) from = clamp(from + (event.deltaX / width) * span, 0, end - span);
    else return;
    event.preventDefault();
  }

  function tell(moment: number) {
    const columns = experiment?.columns.filter((column) => !column.isHidden && moment <= knownUntil(column.index));
    const numbers = columns?.map((column) => `${column.name}: ${numbersAt(column, moment)}`) ?? [
      numbersAt(player, moment),
    ];
    hovered = [clock(moment), ...numbers].join(" · ");
  }

  function seek(moment: number) {
    player.isPlaying = false;
    player.clock.seek(moment);
  }
</script>

<svelte:window bind:innerWidth={windowWidth} />

{#if names.length > 0}
  <div class="lane-names" aria-hidden="true" style:width="{largest(names, (name) => textWidth(name, WORD_SIZE))}px">
    {#each names as name, index (index)}<div>{name}</div>{/each}
  </div>
{/if}

<div class="lanes" bind:clientWidth={width}>
  {#each lanes as stretches, index (index)}<Lane
      {stretches}
      xOf={(at) => xOf(Math.min(at, knownUntil(index)))}
    />{/each}
  <input
    type="range"
    min={from}
    max={from + span}
    step="1000000"
    value={shownNow}
    aria-label={t.moment}
    aria-valuetext={clock(shownNow)}
    {onwheel}
    oninput={(event) => seek(event.currentTarget.valueAsNumber)}
    onpointermove={(event) => tell(momentAt(event))}
    onpointerleave={() => (hovered = "")}
  />

  <!-- The list of events leads to the same moments by keyboard. -->
  {#each marks as mark, index (index)}
    <span
      class="mark {mark.line.kind}"
      class:failure={mark.isFailure}
      class:before={mark.span && mark.span.left < mark.x}
      style:left="{mark.x}px"
      aria-hidden="true"
      title="{clock(mark.line.at_ns)} {eventText(mark.line)}"
      onclick={() => seek(mark.line.at_ns)}
    >
      {mark.span && !overlap(mark.span, timeSpan) ? mark.word : ""}
    </span>
  {/each}

  {#if timeSpan.right < width - TIME_WIDTH}
    <span class="end" title={future?.complete ? undefined : t.lookingAhead}>
      {future?.complete ? clock(from + span, 0) : "…"}
    </span>
  {/if}
  <div class="hand" style:translate="{handX}px">
    <span class="clock" class:before={timeSpan.left < handX}>{clock(shownNow)}</span>
  </div>
  {#if hovered || future?.tooLarge}<span class="said clipped">{hovered || t.tooLarge}</span>{/if}
</div>

{#if failing[0]}
  {@const { at_ns } = failing[0]}
  {@const label = (judged.isChanged ? t.failingAfterChanges : t.failing)(failing.length)}
  <button class="outlined failing" aria-label={label} title={label} onclick={() => seek(at_ns)}>✗</button>
{/if}
{#if end > LONG_NS}
  {#if zoom > 1}<button aria-label={t.zoomOut} title={t.zoomOut} onclick={() => zoomBy(0.5)}>−</button>{/if}
  <button disabled={zoom >= ZOOM_MAX} aria-label={t.zoomIn} title={t.zoomIn} onclick={() => zoomBy(2)}>+</button>
{/if}

<style>
  .lane-names,
  .lanes {
    align-self: stretch;
    padding-top: var(--words);
    white-space: nowrap;
  }
  .lane-names {
    color: var(--muted);
    line-height: var(--lane);
    text-align: right;
  }
  .lanes {
    position: relative;
    flex: 1;
    contain: layout size;
    /* The hand moves in every frame, and should not make the browser paint the picture again. */
    will-change: transform;
  }

  .mark,
  .end {
    position: absolute;
    top: 5px;
    height: 13px;
    color: var(--muted);
    line-height: 12px;
  }
  .mark {
    padding-inline: 4px;
    box-shadow: -1px 0;
    cursor: pointer;
  }
  .mark.before {
    translate: -100%;
    box-shadow: 1px 0;
  }
  .failure,
  .failing {
    color: var(--trouble);
  }
  .end {
    right: 0;
    pointer-events: none;
  }

  .hand {
    position: absolute;
    inset: 10px auto 3px -1px;
    width: 2px;
    background: var(--accent);
    pointer-events: none;
  }
  .hand::before {
    content: "";
    position: absolute;
    inset: -3px -3px auto;
    height: 8px;
    border-radius: 50%;
    background: inherit;
  }
  .clock {
    position: absolute;
    inset: -6px auto auto 8px;
    background: var(--raised);
    color: var(--accent);
    font-weight: 700;
    line-height: 14px;
  }
  .clock.before {
    inset-inline: auto 8px;
  }
  .said {
    position: absolute;
    bottom: 100%;
    max-width: 100%;
    padding: 0.15rem 0.5rem;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: var(--raised);
    pointer-events: none;
  }

  input {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    margin: 0;
    appearance: none;
    background: none;
    cursor: ew-resize;
  }
  input:focus-visible {
    outline: 0;
    box-shadow: inset 0 -2px var(--accent);
  }
  input::-webkit-slider-thumb {
    appearance: none;
    width: 1px;
    height: 30px;
    opacity: 0;
  }
  input::-moz-range-thumb {
    width: 1px;
    opacity: 0;
  }
  button {
    width: 24px;
    height: 24px;
    margin-right: -8px;
    padding: 0;
    color: var(--accent);
  }
</style>
