<script lang="ts">
  /** A document of the core. These are English only. */
  import type { DocumentView } from "../core";
  import Prose from "../widgets/Prose.svelte";

  let { view }: { view: DocumentView } = $props();

  const RATINGS: Record<string, string> = { "✓": "good", "!": "warning", "✗": "bad" };
</script>

<div lang="en" class="report">
  <p class="headline {RATINGS[view.mark]}" role="status">
    <span class="mark">{view.mark}</span>
    <Prose text={view.headline} />
  </p>
  {#each view.parts as part, index (index)}
    {#if part.kind === "heading"}
      <h3>{part.text}</h3>
    {:else if part.kind === "paragraph"}
      <p><Prose text={part.text} /></p>
    {:else if part.kind === "lines"}
      <pre class="mono">{part.text}</pre>
    {:else if part.kind === "list"}
      <ul>
        {#each part.items as item, place (place)}
          <li class={RATINGS[item.mark]}>
            {#if item.mark}<span class="mark">{item.mark}</span>{/if}
            <Prose text={item.text} />
            {#each item.details as detail, line (line)}<div class="detail muted"><Prose text={detail} /></div>{/each}
          </li>
        {/each}
      </ul>
    {:else if part.kind === "table"}
      <table>
        <thead>
          <tr>
            {#each part.columns as column, place (place)}<th>{column}</th>{/each}
          </tr>
        </thead>
        <tbody>
          {#each part.rows as row, line (line)}
            <tr>
              {#each row as cell, place (place)}<td>{cell}</td>{/each}
            </tr>
          {/each}
        </tbody>
      </table>
    {:else}
      <figure>
        <img src="data:image/svg+xml,{encodeURIComponent(part.svg)}" alt="" />
        <figcaption class="muted">{part.caption}</figcaption>
      </figure>
    {/if}
  {/each}
</div>

<style>
  .report {
    overflow-wrap: anywhere;
  }
  .headline {
    padding: 0.5rem 0.8rem;
    border-left: 4px solid var(--rating);
    background: var(--wash);
    font-weight: 600;
  }
  .good {
    --rating: var(--good);
  }
  .warning {
    --rating: var(--drain);
  }
  .bad {
    --rating: var(--trouble);
  }
  .mark {
    color: var(--rating);
    font-weight: 700;
  }
  h3 {
    margin: 1rem 0 0.3rem;
    font-size: 14px;
  }
  ul {
    list-style: none;
    margin: 0.3rem 0;
    padding: 0;
  }
  li {
    padding: 0.15rem 0;
  }
  .detail {
    margin-left: 1.2rem;
    font-size: 13px;
  }
  pre,
  td {
    white-space: pre-wrap;
  }
  table {
    border-collapse: collapse;
    font-size: 13px;
  }
  th,
  td {
    padding: 0.15rem 1rem 0.15rem 0;
    border-bottom: 1px solid var(--line);
    text-align: left;
    vertical-align: top;
    overflow-wrap: break-word;
  }
  figure {
    margin: 1rem 0;
  }
  img {
    max-width: 100%;
  }
</style>
