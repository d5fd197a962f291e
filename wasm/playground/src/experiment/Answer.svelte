<script lang="ts">
  /** Above a picture: its variant, and what the stop says about it. At the end or on request, the odds and the answer. */
  import { sentence } from "../narrator/sentences";
  import Prose from "../widgets/Prose.svelte";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import Head from "./Head.svelte";
  import Remark from "./Remark.svelte";
  import Spread from "./Spread.svelte";
  import { texts } from "./texts";

  let { experiment, column, leave }: { experiment: Experiment; column: Column; leave: () => Promise<void> } = $props();

  const TONES: Record<string, string> = { "✓": "good", "!": "warning", "✗": "bad" };

  let { outcomes } = $derived(experiment);
  let headline = $derived(outcomes.headline(column.index));
  let line = $derived(column.isAnswered ? undefined : experiment.speech?.lines[column.index]);
  /** One run can be the lucky one, so an answer gets its sign and its colour only when all are counted. */
  let mark = $derived(outcomes.isFinal && column.isAnswered ? headline?.mark : undefined);
</script>

{#snippet guess()}
  <button class="answer muted" aria-label={texts.revealOne(column.name)} onclick={() => column.reveal()}>
    {texts.guess}
  </button>
{/snippet}

<div class="plate {TONES[mark ?? ''] ?? ''}">
  <div class="names" class:with-chips={mark}>
    <Head {experiment} {column} {leave} />
    {#if mark}
      <Spread {experiment} {column} />
    {:else if column.isAnswered && !outcomes.failure}
      <span class="counting clipped muted">{texts.counting}</span>
    {:else if line}
      {@render guess()}
    {/if}
  </div>

  <div class="headline">
    {#if line}
      <!-- Screen readers get the line from the narrator. -->
      <span class="note" aria-hidden="true"><Remark text={line.text} swarm={column} /></span>
    {:else if !column.isAnswered}
      {@render guess()}
    {:else if headline && mark}
      <strong class="answer">
        <span role="img" aria-label={texts.marks[mark]}>{mark}</span>
        <Prose text={sentence(headline.clause)} />
      </strong>
    {:else if headline && !outcomes.isStale}
      <span class="answer provisional">{texts.inOneRun} <Prose text={sentence(headline.clause)} /></span>
    {:else}
      <span class="answer muted">…</span>
    {/if}
  </div>
</div>

<style>
  .plate {
    flex: none;
    padding: 6px clamp(8px, 1.15cqw, 22px) 2px;
    background: var(--wash);
  }
  .good {
    --tone: var(--good);
    background: color-mix(in srgb, var(--good) 10%, var(--raised));
  }
  .warning {
    --tone: var(--drain);
    background: var(--drain-wash);
  }
  .bad {
    --tone: var(--down);
    background: var(--down-wash);
  }
  .names {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 0.3rem;
    height: 1.75rem;
  }
  /* Chips that do not fit beside the name go below it, so that neither loses its words. */
  .with-chips {
    flex-wrap: wrap;
    row-gap: 0;
    height: auto;
    min-height: 1.75rem;
  }
  .names .answer {
    flex-shrink: 100;
    min-width: 24px;
    min-height: 24px;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .counting {
    flex-shrink: 100;
    font-size: 0.93rem;
  }
  .headline {
    display: flex;
    /* Two lines of an answer and three of a note fit in, so that the pictures keep their size. */
    min-height: 2.5em;
    font-size: clamp(16px, 1.45cqw, 40px);
    line-height: 1.15;
    overflow-wrap: anywhere;
  }
  .note {
    margin-block: auto;
    font-size: clamp(14px, 1.8em / var(--columns), 0.9em);
    line-height: 1.1;
  }
  .answer {
    margin-block: auto;
    padding: 0;
  }
  strong.answer {
    color: var(--tone);
  }
  .provisional {
    color: var(--muted);
    font-size: max(12px, 0.72em);
    font-style: italic;
  }
  @media (max-width: 699.9px) {
    .plate {
      padding: 1px 14px 0;
    }
    .headline {
      min-height: 30px;
    }
  }
</style>
