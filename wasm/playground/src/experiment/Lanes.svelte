<svelte:options namespace="svg" />

<script lang="ts">
  /** A lane in the timeline for each column: missing tasks, failed requests, outages, a lost quorum and updates. */
  import { shortened, textWidth } from "../widgets/labels";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { texts } from "./texts";

  interface Props {
    experiment: Experiment;
    x: (at: number) => number;
    /** The room for the names. */
    left: number;
    height: number;
  }
  let { experiment, x, left, height }: Props = $props();

  let pitch = $derived(height / experiment.columns.length);
  let size = $derived(Math.min(14, pitch - 2));

  const span = (from: number, to: number) => `M${x(from).toFixed(1)} 0H${x(to).toFixed(1)}`;
  const short = ({ series }: Column) =>
    series.flatMap(({ series: points }) =>
      points.map((one, index) =>
        one.available < one.desired ? span(one.at_ns, points[index + 1]?.at_ns ?? Infinity) : "",
      ),
    );
  const failed = ({ pulse }: Column) =>
    pulse.map((one) => (one.failed > 0 ? span(one.from_ns, one.from_ns + one.length_ns) : ""));

  /** The topics, each with its colour, and with its offset and thickness as parts of a lane. */
  const MARKS = [
    ["outage", "var(--trouble)", 0, 0.75],
    ["update", "var(--accent)", -0.35, 0.2],
    ["quorum", "var(--ink)", 0.35, 0.2],
  ] as const;
  const periods = (column: Column, topic: string) =>
    (experiment.outcomes.isStale ? [] : (experiment.outcomes.run(column)?.periods ?? []))
      .filter((one) => one.topic === topic)
      .map((one) => span(one.from_ns, one.until_ns ?? Infinity));

  const cut = (name: string) => shortened(name, (text) => textWidth(text, size) <= left - 10);
</script>

{#each experiment.columns as column (column)}
  <g transform="translate(0 {(column.index + 0.55) * pitch})">
    <text x={left - 8} y={size / 3} font-size={size} text-anchor="end">{cut(column.name)}</text>
    <path d={span(0, Infinity)} stroke="var(--line-strong)" />
    {#if !column.isHidden}
      <path class="lack" d={short(column).join("")} stroke="var(--drain-line)" stroke-width={pitch - 3} />
      <path class="lack" d={failed(column).join("")} stroke="var(--trouble)" stroke-width={pitch / 3} />
      {#each MARKS as [topic, stroke, offset, thickness] (topic)}
        <path
          class="lack"
          data-topic={topic}
          d={periods(column, topic).join("")}
          {stroke}
          stroke-width={pitch * thickness}
          transform="translate(0 {pitch * offset})"
        >
          <title>{texts.lanes[topic]}</title>
        </path>
      {/each}
    {/if}
  </g>
{/each}

<style>
  text {
    fill: var(--muted);
  }
</style>
