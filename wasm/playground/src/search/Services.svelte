<script lang="ts">
  /** What becomes of each service under each kind of failure, as in the report of `swarmlab check`. */
  import type { DataOutcome, Message, ServiceHarm, ServiceTable } from "../core";
  import { words } from "../messages";
  import { texts } from "./texts";

  let { table }: { table: ServiceTable } = $props();

  const HARMLESS: ServiceHarm[] = ["not-tested", "meant-to-end", "up"];
  const LASTING: ServiceHarm[] = [
    "loses-tasks",
    "down-until-repair",
    "down-until-rollback",
    "stays-down",
    "never-starts",
  ];
  const MISSING_DATA: DataOutcome[] = ["at-risk", "may-be-lost", "left-behind", "lost"];

  const said = (message: Message) => words(message.text, message);
</script>

<!-- A narrow sheet scrolls the table, which the keyboard has to reach too. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="services" role="region" aria-label={texts.tableTitle} tabindex="0">
  <table>
    <thead>
      <tr>
        <th scope="col">{texts.service}</th>
        <th scope="col">{texts.tasks}</th>
        {#each table.columns as { title }, index (index)}<th scope="col">{said(title)}</th>{/each}
        <th scope="col">{texts.data}</th>
      </tr>
    </thead>
    <tbody>
      {#each table.rows as row (row.service)}
        <tr>
          <th scope="row">{row.service}</th>
          <td data-heading={texts.tasks}>{row.tasks}</td>
          {#each row.cells as { harm, message }, index (index)}
            {@const title = table.columns[index]?.title}
            <td
              data-heading={title && said(title)}
              class:muted={HARMLESS.includes(harm)}
              class:lasting={LASTING.includes(harm)}
            >
              {said(message)}
            </td>
          {/each}
          <td
            data-heading={texts.data}
            class:muted={row.data === "none"}
            class:lasting={MISSING_DATA.includes(row.data)}
          >
            {said(row.data_message)}
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .services {
    margin-block: 0.5rem;
    overflow-x: auto;
  }
  table {
    width: 100%;
    border-collapse: collapse;
    font-size: 0.9em;
    overflow-wrap: normal;
    word-break: keep-all;
  }
  th,
  td {
    padding: 0.2rem 0.6rem 0.2rem 0;
    text-align: left;
    vertical-align: top;
  }
  thead th {
    vertical-align: bottom;
    font-weight: 400;
  }
  /* Headings of several words would otherwise read as one line. */
  tr > :not(:first-child) {
    padding-left: 0.5rem;
    border-left: 1px solid var(--line);
  }
  tbody th {
    white-space: nowrap;
  }
  tbody tr {
    border-top: 1px solid var(--line);
  }
  .lasting {
    color: var(--trouble);
    font-weight: 600;
  }
  /* On a phone, each service is a list of its headings and values. */
  @media (max-width: 699.9px) {
    thead {
      display: none;
    }
    tr {
      display: grid;
    }
    tr > td[data-heading] {
      display: grid;
      grid-template-columns: 1fr 1fr;
      gap: 0.6rem;
      padding-block: 0;
      border: 0;
    }
    td::before {
      content: attr(data-heading);
      color: var(--muted);
      font-weight: 400;
    }
  }
</style>
