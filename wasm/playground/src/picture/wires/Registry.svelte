<script lang="ts">
  /** The registry, with its line to the nodes. The line is broken while the registry is away. */
  import type { RegistrySight } from "../../core";
  import { texts } from "../../messages/mechanism";
  import type { Drawing } from "../drawing.svelte";
  import { pathOf, type Rect } from "../layout/geometry";
  import { registryPaths } from "../layout/routes";
  import { placed } from "../place";
  import { way } from "../requests/stream";

  let { drawing, box }: { drawing: Drawing; box: Rect } = $props();

  function nameOf({ are_all_stopped, exceptions, closed_ports }: RegistrySight): string {
    if (are_all_stopped) return exceptions.length > 0 ? texts.someRegistries : texts.registry;
    return `${texts.registry} ${[...exceptions, ...closed_ports.map((port) => `:${port}`)].join(", ")}`;
  }

  let absent = $derived(drawing.player.sight.facts.registries);
  let name = $derived(absent ? nameOf(absent) : texts.registry);
  let { line, bracket } = $derived(registryPaths(drawing.plan, box));
  let gap = $derived(way(line)(0.5));
</script>

<svg class="layer" class:away={absent} aria-hidden="true">
  <path d={pathOf(bracket)} />
  <path class="line" d={pathOf(line)} />
  {#if absent}
    <circle cx={gap.x} cy={gap.y} r="10" />
    <path class="break" d="M{gap.x - 6} {gap.y - 6}l12 12m0-12-12 12" />
  {/if}
</svg>
<div class="registry" class:away={absent} title={name} {@attach placed(box)}>
  <b class="clipped">{name}</b>
  {#if absent}<span>{texts.away}</span>{/if}
</div>

<style>
  svg {
    color: var(--line-strong);
  }
  path {
    fill: none;
    stroke: currentColor;
    stroke-width: 1.4;
  }
  circle {
    fill: var(--paper);
  }
  .away .line {
    stroke: var(--down);
    stroke-dasharray: 4 4;
  }
  .break {
    stroke: var(--down);
    stroke-width: 3;
    stroke-linecap: round;
  }
  div {
    display: flex;
    flex-direction: column;
    justify-content: center;
    padding: 0 6px;
    border: 1px solid var(--line-strong);
    border-radius: 6px;
    background: var(--raised);
    font-size: 13px;
    line-height: 15px;
    text-align: center;
  }
  div.away {
    border: 1.5px dashed var(--down);
    background: var(--down-wash);
    color: var(--down);
  }
</style>
