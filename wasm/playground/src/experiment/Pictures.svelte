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
  let names = $derived.by(() => {
    const all = columns.flatMap((one) => one.view?.nodes ?? []);
    return [...new Set([...all.filter(({ role }) => role === "manager"), ...all].map(({ name }) => name))];
  });
  /** Wide enough for the longest name, in letters. */
  let width = $derived(Math.min(14, 1.4 + 0.56 * Math.max(8, ...names.map((name) => name.length))));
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
          {#await import("../parts/Tables.svelte") then { default: Tables }}<Tables
              player={column}
              overview={undefined}
            />{/await}
        </div>
      {:else if names.length > TILE_COUNT_MAX}
        <div class="many">
          {#await import("../parts/Cells.svelte") then { default: Cells }}<Cells
              player={column}
              overview={undefined}
            />{/await}
        </div>
      {:else}
        <div class="tiles" style:--tile="{width}em">
          {#each names as name (name)}
            {@const node = column.view?.nodes.findLast((one) => one.name === name)}
            {#if node}<Tile {column} {node} />{:else}<div class="absent"></div>{/if}
          {/each}
        </div>
      {/if}
      <Status {column} />
    </section>
  {/each}
</div>

<style>
  .pictures {
    flex: 1 0 auto;
    grid-template-rows: auto 1fr;
    row-gap: 0.4em;
    margin-top: 0.6em;
  }
  .pictures:has(.many) {
    grid-template-rows: minmax(9em, 1fr) auto;
  }
  .column {
    grid-row: 1 / 3;
    display: grid;
    grid-template: subgrid / minmax(0, 1fr);
  }
  .tiles {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, var(--tile)), 1fr));
    grid-auto-rows: 1fr;
    gap: 0.3em;
    font-size: calc(1em * var(--tiles, 1));
  }
  .absent {
    border: 1px dotted var(--line);
    border-radius: 0.5em;
  }
  .many {
    position: relative;
    height: 0;
    min-height: 100%;
    overflow: auto;
  }
</style>
