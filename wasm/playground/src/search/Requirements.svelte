<script lang="ts">
  /** Every requirement, with the failures that break it. */
  import type { Sheet } from "../core";
  import { words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import { texts } from "./texts";

  interface Props {
    sheet: Sheet;
    isOpen: boolean;
    watch: (promise: number, way: number, what: string) => void;
  }
  let { sheet, isOpen, watch }: Props = $props();

  /** The tested requirements, the broken ones first. */
  let promises = $derived(
    sheet.promises
      .map((promise, index) => ({ ...promise, index }))
      .filter((promise) => promise.is_tested)
      .toSorted((a, b) => Number(a.rows.length === 0) - Number(b.rows.length === 0)),
  );
</script>

<details open={isOpen}>
  <summary>{texts.byRequirement(promises.length)}</summary>
  <ul>
    {#each promises as { promise, message, rows, way_out, remedy, index } (index)}
      {@const isBroken = rows.length > 0}
      <li class:broken={isBroken}>
        <div class="promise">
          <span aria-hidden="true">{isBroken ? "✗" : "✓"}</span>
          <span class="hidden">{isBroken ? texts.breaks : texts.holds}:</span>
          <Prose text={words(promise, message)} />
        </div>
        {#if isBroken}
          <ul class="rows">
            {#each rows as row (row.way)}
              {@const what = words(row.what, row.messages.what)}
              <li>
                <span>{what}</span>
                <span class="muted">{texts.times(row.broken, row.of)}</span>
                <span>
                  {words(row.cost, row.messages.cost)}
                  <span class="muted">({words(row.when, row.messages.when)})</span>
                </span>
                <button
                  class="outlined"
                  aria-label={texts.watchAbout(what)}
                  onclick={() => watch(index, row.way, what)}
                >
                  {texts.watch}
                </button>
              </li>
            {/each}
          </ul>
          {#if way_out}<div class="out muted">→ <Prose text={words(way_out, remedy)} /></div>{/if}
        {/if}
      </li>
    {/each}
  </ul>
</details>

<style>
  summary {
    padding: 0.4rem 0;
    border-top: 1px solid var(--line);
    cursor: pointer;
  }
  li {
    padding: 0.45rem 0;
    border-bottom: 1px solid var(--line);
  }
  .promise span:first-child {
    display: inline-block;
    width: 1.3rem;
    color: var(--good);
  }
  .broken .promise {
    font-weight: 600;
  }
  .broken .promise span:first-child {
    color: var(--trouble);
  }
  .rows {
    font-size: 13px;
  }
  .rows li {
    display: grid;
    grid-template-columns: minmax(0, 9fr) 7rem minmax(0, 8fr) auto;
    gap: 0 1rem;
    align-items: baseline;
    padding: 0.15rem 0 0.15rem 1.3rem;
    border: 0;
  }
  @media (max-width: 700px) {
    .rows li {
      grid-template-columns: minmax(0, 1fr) auto;
      padding: 0.35rem 0;
    }
    .rows li > span {
      grid-column: 1;
    }
    .rows button {
      grid-area: 1 / 2;
    }
  }
  .out {
    margin: 0.25rem 0 0 1.3rem;
    font-size: 13px;
  }
</style>
