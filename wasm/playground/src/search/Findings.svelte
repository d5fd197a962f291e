<script lang="ts">
  /** The findings of a search in one row for each service, the worst first: what happens, why, and what helps. */
  import type { Snippet } from "svelte";
  import type { FindingView } from "../core";
  import { sentence } from "../narrator/sentences";
  import Prose from "../widgets/Prose.svelte";
  import type { RankedReport } from "../simulation/protocol";
  import Services from "./Services.svelte";
  import { texts } from "./texts";

  interface Props {
    report: RankedReport;
    watch: (view: FindingView) => void;
    remedy: Snippet<[FindingView]>;
  }
  let { report, watch, remedy }: Props = $props();

  let showsMinor = $state(false);
  let rows = $derived(report.rows.map((row) => row.flatMap((index) => report.findings[index] ?? [])));
  let shown = $derived(rows.filter(([worst]) => showsMinor || !worst?.is_minor));
  let hiddenCount = $derived(report.findings.length - shown.flat().length);
</script>

{#snippet finding(view: FindingView)}
  {@const { message, fails, review } = view.finding}
  <div class="told" class:fails>
    <p class="what">
      <span class="mark" aria-hidden="true">{fails ? "✗" : "!"}</span>
      <strong><Prose text={sentence(message)} /></strong>
      {#if view.run}<button class="outlined" onclick={() => watch(view)}>{texts.watch}</button>{/if}
    </p>
    {#if view.cause}<p class="muted"><Prose text={sentence(view.cause)} /></p>{/if}
    {#if review?.odds}<p class="muted">{texts.byChance(review.odds.broken, review.odds.runs)}</p>{/if}
    {@render remedy(view)}
  </div>
{/snippet}

{#if report.table}<Services table={report.table} />{/if}
<ol class="findings">
  {#each shown as [worst, ...others], index (index)}
    {#if worst}
      {@const { subject, review } = worst.finding}
      <li>
        {@render finding(worst)}
        {#if others.length > 0}<details>
            <summary class="muted">{texts.moreAbout(others.length, review?.service ?? subject.name)}</summary>
            {#each others as view, place (place)}{@render finding(view)}{/each}
          </details>{/if}
      </li>
    {/if}
  {/each}
</ol>
{#if hiddenCount > 0}
  <p><button class="outlined" onclick={() => (showsMinor = true)}>{texts.showMinor(hiddenCount)}</button></p>
{/if}

<style>
  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    padding: 0.35rem 0;
    border-top: 1px solid var(--line);
  }
  .told,
  details {
    padding-left: 1.2rem;
  }
  .findings .told p {
    margin-block: 0.2rem;
  }
  .what {
    display: flex;
    align-items: baseline;
  }
  strong {
    flex: 1;
    font-weight: 600;
  }
  .what button {
    margin-left: 0.5rem;
    padding-block: 0.1rem;
  }
  .mark {
    width: 1.2rem;
    margin-left: -1.2rem;
    color: var(--drain);
    font-weight: 700;
  }
  .fails .mark {
    color: var(--trouble);
  }
  summary {
    padding-block: 0.15rem;
    cursor: pointer;
  }
</style>
