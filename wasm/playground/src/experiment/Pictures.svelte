<script lang="ts">
  /** The swarms side by side, in one layout: a node has the same place in every column that has it. */
  import type { Experiment } from "./experiment.svelte";
  import Script from "./Script.svelte";
  import Status from "./Status.svelte";
  import Tile from "./Tile.svelte";

  let { experiment, isTable }: { experiment: Experiment; isTable: boolean } = $props();

  /** More nodes than this are drawn as cells. */
  const TILE_COUNT_MAX = 20;

  let { columns } = $derived(experiment);
  let nodes = $derived(columns.flatMap((one) => one.view?.nodes ?? []));
  let managers = $derived(new Set(nodes.flatMap(({ name, role }) => (role === "manager" ? name : []))));
  let names = $derived([...new Set([...managers, ...nodes.map(({ name }) => name)])]);
  /** Several managers stand apart, so that they can be counted. */
  let groups = $derived(
    managers.size > 1 && managers.size < names.length ? [[...managers], names.slice(managers.size)] : [names],
  );

  const ruler = document.createElement("canvas").getContext("2d");
  if (ruler) ruler.font = `600 100px ${getComputedStyle(document.body).fontFamily}`;
  /** The width of tiles on which each of some names has one line, in letters. */
  const width = (some: string[]) =>
    1 + Math.max(4.2, ...some.map((name) => (ruler?.measureText(name).width ?? 0) / 97));
</script>

<div class="across pictures">
  <Script {experiment} />
  {#each columns as column (column)}
    <section
      class="column"
      aria-label={column.name}
      data-at={column.frame?.now}
      data-fingerprint={column.frame?.fingerprint}
    >
      {#if isTable}
        <div class="many">
          {#await import("../picture/overview/Tables.svelte") then { default: Tables }}<Tables
              player={column}
              overview={undefined}
            />{/await}
        </div>
      {:else if names.length > TILE_COUNT_MAX}
        <div class="many">
          {#await import("../picture/overview/Cells.svelte") then { default: Cells }}<Cells
              room={names.length}
              player={column}
              overview={undefined}
            />{/await}
        </div>
      {:else}
        <div class="groups">
          {#each groups as group, index (index)}<div class="tiles" style:--tile="{width(group)}em">
              {#each group as name (name)}
                {@const node = column.view?.nodes.findLast((one) => one.name === name)}
                {#if node}<Tile {column} {node} />{:else}<div></div>{/if}
              {/each}
            </div>{/each}
        </div>
      {/if}
      <Status {column} />
    </section>
  {/each}
</div>

<style>
  .pictures {
    flex: 1 0 auto;
    grid-template-rows: auto auto 1fr;
    row-gap: 0.3em;
    margin-top: 0.4em;
  }
  .pictures:has(.many) {
    grid-template-rows: minmax(9em, 1fr) 0 auto;
  }
  .column {
    grid-row: 1 / 4;
    display: grid;
    grid-template: subgrid / minmax(0, 1fr);
    padding: 0.3em;
    border-radius: 0.6em;
    background: var(--wash);
  }
  .many,
  .tiles:only-child {
    grid-row: 1 / 3;
  }
  .groups {
    display: contents;
  }
  .tiles {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, var(--tile)), 1fr));
    grid-auto-rows: 1fr;
    gap: 0.3em;
    font-size: max(var(--least), 9.5px, 1em * var(--tiles, 1));
  }
  .many {
    position: relative;
    height: 0;
    min-height: 100%;
    overflow: auto;
  }
  @media (max-width: 760px) {
    .tiles {
      grid-template-columns: repeat(auto-fit, minmax(min(100%, var(--tile) - 0.5em), 1fr));
      gap: 0.2em;
    }
    .column {
      padding-inline: 0.15em;
    }
  }
</style>
