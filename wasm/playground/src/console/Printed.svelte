<script lang="ts">
  /** The output of a command. Nothing is cut: lines wrap, and the cells of a table wrap within their columns. */
  import { cells } from "./table";

  let { text }: { text: string } = $props();

  let rows = $derived(cells(text));
</script>

{#if rows}<span class="table">
    {#each rows as row, line (line)}<span class="cells">
        {#each row as cell, index (index)}<span class:long={/[^\s-]{26}/.test(cell)}>
            {index + 1 < row.length ? cell : `${cell}\n`}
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
  .cells:nth-child(even) {
    background: var(--wash);
  }
  .cells > span {
    display: table-cell;
    overflow-wrap: normal;
  }
  .cells > span + span {
    padding-left: 1.5ch;
  }
  .cells > .long {
    min-width: 14ch;
    overflow-wrap: anywhere;
  }
</style>
