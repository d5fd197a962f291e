<script lang="ts">
  /** The run over time: tasks, requests and steps, or a lane for each column of an experiment. */
  import type { Player } from "../simulation/player.svelte";
  import type { Line, Pulse } from "../core";
  import { axis, clock, tick } from "../messages/format";
  import { textWidth } from "../widgets/labels";
  import { preferences } from "../frame/preferences.svelte";
  import { eventText, t } from "../messages";
  import { colour } from "../picture/palette";

  let { player }: { player: Player } = $props();
  let { experiment, future } = $derived(player);

  const PAD = 10;
  const MARKS = 14;
  /** Runs longer than this can be looked at more closely. */
  const LONG_NS = 120e9;
  const ZOOM_MAX = 512;
  /** More marks than this are not drawn one by one. */
  const MARK_COUNT_MAX = 400;

  let width = $state(800);
  let pageHeight = $state(900);
  /** Low pages need their room for the cluster. */
  let isLow = $derived(pageHeight < 800);
  let chart = $derived(
    experiment ? experiment.columns.length * (isLow ? (preferences.showsAll ? 13 : 16) : 18) + 2 : isLow ? 30 : 40,
  );
  /** The lane of requests: those that were answered rise from its middle, those that failed hang from it. */
  let requestLane = $derived(isLow ? 26 : 32);
  let namesWidth = $derived(Math.max(0, ...(experiment?.columns ?? []).map(({ name }) => textWidth(name, 14) + 24)));
  /** On the left stands what the lanes are, if there is room. */
  let left = $derived(experiment ? Math.min(namesWidth, width / 3) : width > 640 ? 78 : PAD);

  let hasRequests = $derived(!experiment && player.pulse.length > 0);
  let lane = $derived(hasRequests ? requestLane : 0);
  let marksAt = $derived(chart + lane);
  let height = $derived(marksAt + MARKS + 15);
  let inner = $derived(Math.max(100, width - left - PAD));

  let end = $derived(Math.max(player.clock.end, 1e9));
  let zoom = $state(1);
  let span = $derived(end / zoom);
  /** The first moment that is seen: it moves on when the hand reaches the edge. */
  let from = $state(0);
  $effect(() => {
    const now = player.now;
    if (zoom === 1) from = 0;
    else if (now < from || now > from + span) from = Math.max(0, Math.min(end - span, now - span / 5));
  });
  let x = $derived((at: number) => left + ((Math.max(from, Math.min(at, from + span)) - from) / span) * inner);
  const isSeen = (at: number) => at >= from && at <= from + span;

  /** Looks more closely, or less so, at a moment that stays where it is. */
  function look(closer: boolean, at = player.now) {
    const wanted = closer ? Math.min(ZOOM_MAX, zoom * 2) : Math.max(1, zoom / 2);
    const place = isSeen(at) ? (at - from) / span : 0.5;
    zoom = wanted;
    from = Math.max(0, Math.min(end - end / wanted, at - (place * end) / wanted));
  }

  function onwheel(event: WheelEvent) {
    if (end <= LONG_NS) return;
    if (event.ctrlKey || event.altKey) {
      event.preventDefault();
      look(event.deltaY < 0, moment(event));
    } else if (event.deltaX !== 0 && zoom > 1) {
      event.preventDefault();
      from = Math.max(0, Math.min(end - span, from + (event.deltaX / inner) * span));
    }
  }
  const moment = (event: MouseEvent) => from + ((event.offsetX - 8) / inner) * span;

  let ticks = $derived.by(() => {
    const step = tick(span, Math.max(3, inner / 90));
    const first = Math.ceil(from / step);
    return Array.from({ length: Math.floor((from + span) / step) - first + 1 }, (_, index) => (first + index) * step);
  });

  type Kind = keyof typeof t.marks;
  const isMark = (line: Line): line is Line & { kind: Kind } => line.kind in t.marks;
  let lines = $derived(experiment?.steps.map(({ line }) => line) ?? player.lines);
  let marks = $derived(
    lines.filter((line) => isMark(line) && isSeen(line.at_ns)).slice(0, MARK_COUNT_MAX) as (Line & {
      kind: Kind;
    })[],
  );

  const SHAPES: Record<Kind, string> = {
    command: "M-3.2-4 3.6 0-3.2 4z",
    fault: "M0-5 4.6 4H-4.6z",
    note: "M-3-3h6v6h-6z",
    fails: "M-3.6-3.6 3.6 3.6M3.6-3.6-3.6 3.6",
    holds: "M-3.4.2-1 2.8 3.6-3",
  };
  const isLine = (kind: Kind) => kind === "fails" || kind === "holds";

  /** Expectations that do not hold anywhere in the run. */
  let failing = $derived(lines.filter((line) => line.kind === "fails"));
  /** The scenario's expectations need not hold once the user has changed the run, so a learner is not told. */
  let isChanged = $derived((player.history?.undoCount ?? 0) > 0);

  let top = $derived.by(() => {
    let most = 1;
    for (const one of player.series) {
      for (const point of one.series) most = Math.max(most, point.available, point.desired);
    }
    return most;
  });
  let curves = $derived(experiment ? [] : draw(player));

  function draw(swarm: Player) {
    return swarm.series.map((one) => {
      const y = (value: number) => chart - (value / top) * (chart - 6);
      const path = (value: (point: (typeof one.series)[number]) => number) => {
        let text = "";
        let last = "";
        for (const point of one.series) {
          const at = x(point.at_ns).toFixed(1);
          const height = y(value(point)).toFixed(1);
          text += text === "" ? `M${at} ${height}` : `H${at}V${height}`;
          last = height;
        }
        return last === "" ? "" : `${text}H${x(end).toFixed(1)}`;
      };
      return {
        id: one.id,
        paint: colour(one.id),
        running: path((point) => point.available),
        desired: path((point) => point.desired),
      };
    });
  }

  let requestsTop = $derived(player.pulse.reduce((most, one) => Math.max(most, one.ok, one.failed), 1));

  /** Seconds as bars that touch each other. */
  function bars(pulse: Pulse[], value: (one: Pulse) => number, room: number) {
    const base = chart + requestLane - 8;
    return pulse
      .filter((one) => value(one) > 0 && one.from_ns + one.length_ns > from && one.from_ns < from + span)
      .map((one) => {
        const rise = (value(one) / requestsTop) * room;
        // A single failure is seen.
        const size = room < 0 ? Math.min(-1.5, rise) : rise;
        return `M${x(one.from_ns).toFixed(1)} ${base}v${(-size).toFixed(1)}H${x(one.from_ns + one.length_ns).toFixed(1)}V${base}z`;
      })
      .join("");
  }
  let answered = $derived(bars(player.pulse, (one) => one.ok, requestLane - 11));
  let failed = $derived(bars(player.pulse, (one) => one.failed, -6));

  let status = $derived(!future?.complete ? t.lookingAhead : future.tooLarge ? t.tooLarge : "");
  /** The tooltip at the pointer. */
  let hovered = $state.raw<{ text: string; at: number } | null>(null);

  /** The numbers of all services at a moment. */
  function at(moment: number): string {
    const known = Math.max(0, Math.min(end, moment));
    const counts = (swarm: Player) =>
      swarm.series.flatMap((one) => {
        const point = one.series.findLast((candidate) => candidate.at_ns <= known);
        // A service that was removed has nothing to say any more.
        return point && point.available + point.desired > 0
          ? [`${one.service} ${point.available}/${point.desired}`]
          : [];
      });
    const requests = (swarm: Player) => {
      const second = swarm.pulse.find((one) => one.from_ns <= known && known < one.from_ns + one.length_ns);
      const each = (count: number) => Math.round(count / ((second?.length_ns ?? 1e9) / 1e9));
      return second ? [t.requestsAt(each(second.ok), each(second.failed))] : [];
    };
    const numbers = (swarm: Player) => [...counts(swarm), ...requests(swarm)];
    const columns = experiment?.columns.flatMap((one) =>
      one.isHidden ? [] : `${one.name}: ${numbers(one).join(", ")}`,
    );
    return [clock(known), ...(columns ?? numbers(player))].join(" · ");
  }
</script>

<svelte:window bind:innerHeight={pageHeight} />

<div class="chart" bind:clientWidth={width} {onwheel}>
  <svg {width} {height} aria-hidden="true">
    {#if left > PAD && !experiment}
      <text class="lane" x={left - 12} y={chart / 2 + 7} text-anchor="end">{t.lanes.tasks}</text>
      {#if hasRequests}<text class="lane" x={left - 12} y={chart + requestLane - 8} text-anchor="end">
          {t.lanes.requests}
        </text>{/if}
    {/if}
    {#each ticks as at (at)}
      <line x1={x(at)} x2={x(at)} y1="4" y2={marksAt + MARKS} class="tick" />
      <text x={x(at)} y={height - 3} text-anchor={at === 0 ? "start" : "middle"}>{axis(at)}</text>
    {/each}
    {#if experiment}<experiment.parts.Lanes {experiment} {x} {left} height={chart} />{/if}
    {#each curves as curve (curve.id)}
      <path d={curve.desired} stroke={curve.paint} class="desired" />
      <path d={curve.running} stroke={curve.paint} class="running" />
    {/each}
    {#if hasRequests}
      <path d={answered} class="answered" />
      <path d={failed} class="failed" />
    {/if}
    <rect
      x={x(player.now)}
      y="0"
      width={Math.max(0, left + inner - x(player.now))}
      height={marksAt + MARKS}
      class="future"
    />
    {#each marks as mark, index (index)}
      <path
        d={SHAPES[mark.kind]}
        class="mark {mark.kind}"
        class:stroke={isLine(mark.kind)}
        transform="translate({x(mark.at_ns).toFixed(1)} {marksAt + MARKS / 2})"
      />
    {/each}
    <line x1={x(player.now)} x2={x(player.now)} y1="0" y2={height - 14} class="hand" />
  </svg>
  <div class="marks">
    {#each marks as mark, index (index)}
      <button
        class="dot"
        tabindex="-1"
        style:left="{x(mark.at_ns) - 7}px"
        style:top="{marksAt - 1}px"
        onmouseenter={() =>
          (hovered = { text: `${clock(mark.at_ns)} ${eventText(mark).split("\n")[0]}`, at: x(mark.at_ns) })}
        onmouseleave={() => (hovered = null)}
        onclick={() => player.clock.seek(mark.at_ns)}
        aria-label="{t.marks[mark.kind]}, {clock(mark.at_ns)}: {eventText(mark)}"
      ></button>
    {/each}
  </div>
  <input
    type="range"
    min={from}
    max={from + span}
    style:height="{marksAt}px"
    style:left="{left - 8}px"
    style:width="{inner + 16}px"
    step="1000000"
    value={player.now}
    oninput={(event) => {
      player.isPlaying = false;
      player.clock.seek(event.currentTarget.valueAsNumber);
    }}
    onpointermove={(event) => (hovered = { text: at(moment(event)), at: left - 8 + event.offsetX })}
    onpointerleave={() => (hovered = null)}
    aria-label={t.moment}
    aria-valuetext={clock(player.now, 1)}
  />
  {#if hovered}
    <span
      class="said"
      style:left="{Math.min(hovered.at, width * 0.5)}px"
      style:max-width="{Math.max(width * 0.5, width - hovered.at)}px"
    >
      {hovered.text}
    </span>
  {/if}
  <span class="corner">
    {#if status && !experiment}<span class="status">{status}</span>{/if}
    {#if failing.length > 0 && (!isChanged || preferences.showsAll)}
      <button class="failing" onclick={() => player.clock.seek(failing[0]?.at_ns ?? 0)}>
        <span aria-hidden="true">✗</span>
        {(isChanged ? t.failingAfterChanges : t.failing)(failing.length)}
      </button>
    {/if}
    {#if end > LONG_NS}
      <button onclick={() => look(false)} disabled={zoom === 1} aria-label={t.zoomOut} title={t.zoomOut}>−</button>
      <button onclick={() => look(true)} disabled={zoom >= ZOOM_MAX} aria-label={t.zoomIn} title={t.zoomIn}>+</button>
    {/if}
  </span>
</div>

<style>
  .chart {
    flex: 1;
    min-width: 0;
    position: relative;
    margin: 0.2rem 0.5rem 0.1rem 0;
  }
  svg {
    display: block;
    max-width: 100%;
  }
  .said,
  .corner {
    position: absolute;
    font-size: max(var(--least), 12px);
  }
  .said {
    bottom: calc(100% - 2px);
    z-index: 6;
    padding: 0.15rem 0.5rem;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: var(--raised);
    white-space: nowrap;
    overflow: hidden;
    text-overflow: ellipsis;
    pointer-events: none;
  }
  .corner {
    right: 0.6rem;
    top: 0.1rem;
    display: flex;
    align-items: center;
    gap: 0.15rem;
    pointer-events: none;
  }
  .corner button {
    pointer-events: auto;
    padding: 0;
    width: 1.4rem;
    height: 1.25rem;
    border: 1px solid var(--line-strong);
    background: var(--raised);
    line-height: 1;
  }
  .corner .failing {
    width: auto;
    height: auto;
    min-height: 1.25rem;
    padding: 0 0.45rem;
    color: var(--trouble);
  }
  .status {
    padding: 0 0.35rem;
    color: var(--muted);
    background: color-mix(in srgb, var(--paper) 85%, transparent);
  }
  .tick {
    stroke: var(--line);
  }
  text {
    fill: var(--muted);
    font-size: max(var(--least), 10.5px);
    font-family: var(--mono);
  }
  .lane {
    font-family: var(--sans);
  }
  .running {
    fill: none;
    stroke-width: 1.8;
  }
  .desired {
    fill: none;
    stroke-width: 1;
    stroke-dasharray: 2 3;
    opacity: 0.7;
  }
  .answered {
    fill: var(--faint);
    opacity: 0.55;
  }
  .failed {
    fill: var(--trouble);
  }
  .future {
    fill: var(--paper);
    opacity: 0.62;
  }
  .hand {
    stroke: var(--accent);
    stroke-width: 1.5;
  }
  .mark {
    fill: var(--muted);
  }
  .mark.stroke {
    fill: none;
    stroke: var(--good);
    stroke-width: 1.6;
    stroke-linecap: round;
  }
  .mark.fails {
    stroke: var(--trouble);
    stroke-width: 2;
  }
  .mark.fault {
    fill: var(--trouble);
  }
  .mark.note {
    fill: var(--line-strong);
  }
  input {
    position: absolute;
    top: 0;
    margin: 0;
    appearance: none;
    background: none;
    cursor: ew-resize;
  }
  input::-webkit-slider-thumb {
    appearance: none;
    width: 16px;
    height: 100%;
    background: none;
  }
  input::-moz-range-thumb {
    width: 16px;
    height: 100%;
    background: none;
    border: 0;
  }
  input:focus-visible {
    outline: 1px solid var(--line-strong);
    outline-offset: 0;
    box-shadow: inset 0 -2px var(--accent);
  }
  .dot {
    position: absolute;
    width: 14px;
    height: 15px;
    padding: 0;
    border-radius: 3px;
  }
  .dot:hover {
    background: color-mix(in srgb, var(--accent) 22%, transparent);
  }
  @media (max-width: 1000px) {
    .chart {
      margin-left: 0.5rem;
    }
  }
</style>
