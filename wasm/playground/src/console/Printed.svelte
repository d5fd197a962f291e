<script lang="ts">
  /** The output of a command. Nothing is cut: lines wrap, and the cells of a table wrap within their columns. */
  import { cells } from "./table";

  let { text }: { text: string } = $props();

  const LONG_WORD = /[^\s-]{26}/;
  /** A long name, such as that of an image, may wrap between its parts. */
  const partsOf = (cell: string) => (LONG_WORD.test(cell) ? cell.split(/(?<=[/:@._])/) : [cell]);

  let rows = $derived(cells(text));

  /** A row that wraps into more lines has about one word on each. */
  const ROW_LINES_MAX = 3;

  function isCramped(table: HTMLElement, box: HTMLElement): boolean {
    const heightMax = (ROW_LINES_MAX + 0.5) * parseFloat(getComputedStyle(table).lineHeight);
    const rowElements = [...table.children] as HTMLElement[];
    return table.offsetWidth > box.clientWidth || rowElements.some((row) => row.offsetHeight > heightMax);
  }

  /** Where even wrapped columns have too little room, each row becomes a paragraph of headings and values. */
  function fit(table: HTMLElement) {
    const box = table.parentElement ?? table;
    let frame = 0;
    const watcher = new ResizeObserver(() => {
      // An observer must not change the size that it watches.
      frame = requestAnimationFrame(() => {
        table.classList.remove("stacked");
        table.classList.toggle("stacked", isCramped(table, box));
      });
    });
    watcher.observe(box);

    return {
      destroy() {
        watcher.disconnect();
        cancelAnimationFrame(frame);
      },
    };
  }
</script>

{#if rows}<span class="table" use:fit>
    {#each rows as row, line (line)}<span class="cells">
        {#each row as cell, index (index)}<span
            data-heading={line > 0 && cell.trim() ? rows[0]?.[index]?.trim() : undefined}
          >
            {#each partsOf(index + 1 < row.length ? cell : `${cell}\n`) as part, place (place)}{#if place > 0}<wbr
                />{/if}{part}{/each}
          </span>{/each}
      </span>{/each}
  </span>{:else}{text}{/if}

<style>
  .table {
    display: table;
    white-space: normal;
    overflow-wrap: normal;
  }
  .cells {
    display: table-row;
  }

  .cells > span {
    display: table-cell;
    overflow-wrap: normal;
  }
  .cells > span + span {
    padding-left: 1.5ch;
  }
  .table:global(.stacked) {
    display: block;
    .cells {
      display: flex;
      flex-wrap: wrap;
      column-gap: 2ch;
    }
    .cells > span {
      padding: 0;
      overflow-wrap: anywhere;
    }
    .cells:not(:only-child) > span:not([data-heading]) {
      display: none;
    }
    [data-heading]::before {
      content: attr(data-heading) " ";
      color: var(--muted);
    }
  }
</style>
