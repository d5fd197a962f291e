<script lang="ts">
  /** Above the columns: their names, the core's answers over all runs, and what happens in the runs that are played. */
  import type { BoardFact, Message } from "../core";

  import { t, words } from "../messages";
  import { sentences } from "../narrator/sentences";
  import Prose from "../widgets/Prose.svelte";
  import type { Experiment } from "./experiment.svelte";
  import Head from "./Head.svelte";
  import Slider from "./Slider.svelte";
  import Spread from "./Spread.svelte";
  import { texts } from "./texts";

  let { experiment, leave, ondetails }: { experiment: Experiment; leave: () => Promise<void>; ondetails: () => void } =
    $props();

  /** So many rows are shown until the user asks for everything. */
  const FOLDED_COUNT_MAX = 2;
  /** So many rows are shown at most. The details have all. */
  const ROW_COUNT_MAX = 4;
  const TONES: Record<string, string> = { "✓": "good", "!": "warning", "✗": "bad" };
  /** The kinds of assumptions that can be the only reason for a good answer. */
  const CAVEATS = ["calls", "capacity", "unknown-tag", "well-known-image"];

  let { columns, outcomes, isHidden } = $derived(experiment);
  let { board, result } = $derived(outcomes);
  let answers = $derived(
    columns.map(({ index, isHidden }) =>
      isHidden ? undefined : board?.answers.find(({ variants }) => variants.includes(index)),
    ),
  );
  /** An answer that all columns share is written once. */
  let isShared = $derived(answers.every((one) => one && one === answers[0]));
  const isEventful = (fact?: BoardFact) => fact?.is_bad || fact?.cause;
  /** Even which rows differ would give the answer away. */
  let rows = $derived(
    (isHidden ? [] : (result?.rows ?? []))
      .map((row, place) => ({
        ...row,
        facts: columns.map((one) => outcomes.run(one)?.facts.find(({ row }) => row === place)),
      }))
      // Expectations that fail are counted under the answers, and Docker's own count of replicas is left to the details.
      .filter(({ topic, facts }) => topic !== "expectation" && topic !== "listed-replicas" && facts.some(Boolean))
      .filter(({ differs, gap, facts }) => differs || gap === "small" || facts.some((one) => one?.is_bad))
      .sort(
        (a, b) =>
          Number(b.differs) - Number(a.differs) || Number(b.facts.some(isEventful)) - Number(a.facts.some(isEventful)),
      )
      .slice(0, ROW_COUNT_MAX),
  );
  const say = (message: Message) => words(message.text, message);
  const tone = (index: number) => TONES[answers[index]?.mark ?? ""] ?? "";
</script>

<div class="answers" role="table" aria-label={texts.outcomes} aria-busy={outcomes.isStale}>
  <div class="across names" role="row">
    <div role="columnheader"><span class="hidden">{texts.variant}</span></div>
    {#each columns as column (column)}
      <div class="plate {tone(column.index)}" role="columnheader">
        <Head {experiment} {column} {leave} />
        {#each experiment.numbers.filter(({ variant }) => variant === column.index) as number, place (`${place} ${number.key}`)}<Slider
            {experiment}
            {number}
          />{/each}
      </div>
    {/each}
  </div>
  <div class="across large" role="row">
    <div class="scope muted" role="rowheader">
      {#if result && answers.some(Boolean)}
        <b>{texts.ofRuns(result.runs)}.</b>
        {#if outcomes.isCounting}{texts.counting}{:else if result.runs > 1}{texts.ranges}{/if}
      {:else}<span class="hidden">{texts.answer}</span>{/if}
      {#if result && !isHidden}<button onclick={ondetails}>{texts.details}</button>{/if}
    </div>
    {#each isShared ? columns.slice(0, 1) : columns as column (column)}
      {@const answer = answers[column.index]}
      {@const variants = result?.variants.filter((_, index) => isShared || index === column.index) ?? []}
      {@const failed = variants.flatMap((one) => one.failed)}
      {@const span = isShared ? columns.length : 1}
      <div class="plate {tone(column.index)}" role="cell" aria-colspan={span} style:grid-column="span {span}">
        {#if column.isHidden}
          <button
            class="answer muted"
            aria-label={texts.revealOne(column.name)}
            onclick={() => (column.isHidden = false)}
          >
            {texts.guess}
          </button>
        {:else if answer}
          {@const part = (indexes: number[]) =>
            sentences(answer.sentences.filter((_, index) => indexes.includes(index)))}
          <span class="hidden">{texts.marks[answer.mark]}</span>
          <strong class="answer">
            <span aria-hidden="true">{answer.mark}</span>
            <Prose text={part(answer.headline)} />
            <span class="further"><Prose text={part(answer.further)} /></span>
          </strong>
          {#if variants.some((one) => one.cut_short.length > 0) && !isHidden}<button
              class="checks muted"
              onclick={ondetails}
            >
              {texts.cutShort}
            </button>{/if}
          {#if failed.length > 0 && !isHidden}<button class="checks muted" onclick={ondetails}>
              {texts.failed(failed.length)}
            </button>{/if}
        {:else}<span class="answer muted">…</span>{/if}
      </div>
    {/each}
  </div>
  {#if result && !isHidden}
    <div class="across played" role="row">
      <div class="scope muted" role="rowheader"><b>{texts.played}</b></div>
      {#each columns as column (column)}<div role="cell"><Spread {experiment} {column} /></div>{/each}
    </div>
  {/if}
  {#each rows as { title, differs, gap, facts }, rank (rank)}
    <div
      class="across differs"
      class:extra={rank >= FOLDED_COUNT_MAX}
      class:later={rank >= FOLDED_COUNT_MAX}
      role="row"
    >
      <div role="rowheader">
        <Prose text={say(title)} />
        {#if gap === "small"}<small class="muted">{texts.smallDifference}</small>
        {:else if differs && gap !== "clear"}<small class="muted">{texts.byChance}</small>{/if}
      </div>
      {#each facts as fact, index (index)}
        <div role="cell">
          <div class="value" class:wrong={fact?.is_bad}><Prose text={fact ? say(fact.value) : "–"} /></div>
          {#if fact?.cause}<div class="cause muted" class:later-cause={rank > 0}>
              <Prose text={say(fact.cause)} />
            </div>{/if}
        </div>
      {/each}
    </div>
  {/each}
</div>
{#if outcomes.failure}<p class="wrong" role="alert">{outcomes.failure}</p>
{:else if result && !isHidden}
  {#each result.verdict.assumed.filter(({ kind }) => CAVEATS.includes(kind)) as { kind, what, subjects, remedy } (kind)}
    <p>{t.assumed}: <span lang="en"><Prose text="{what}: {subjects.join(', ')} → {remedy}" /></span></p>
  {/each}
{/if}

<style>
  .answers {
    overflow-wrap: anywhere;
  }
  [aria-busy="true"] :is(strong, .differs) {
    opacity: 0.5;
  }
  .plate {
    padding: 0.4em var(--inset) 0;
    border-radius: 0.6em 0.6em 0 0;
    background: var(--wash);
  }
  .large .plate {
    padding-block: 0.1em 0.5em;
    border-radius: 0 0 0.6em 0.6em;
  }
  .warning {
    --tone: var(--drain);
    background: var(--drain-wash);
  }
  .bad {
    --tone: var(--down);
    background: var(--down-wash);
  }
  .good {
    --tone: var(--good);
    background: color-mix(in srgb, var(--good) 11%, var(--raised));
  }
  .answer {
    display: block;
    padding: 0;
    font-size: calc(var(--answer, 1.9em) - var(--columns) * 0.17em);
    font-weight: 700;
    line-height: 1.15;
    text-align: left;
  }
  strong {
    color: var(--tone);
  }
  .further {
    display: block;
    margin-top: 0.15em;
    color: var(--ink);
    font-size: max(var(--least), 12px, 0.6em);
    font-weight: 500;
    line-height: 1.25;
  }
  .scope {
    font-size: max(var(--least), 11px, 0.85em);
  }
  .played {
    align-items: center;
    margin-top: 0.3em;
  }
  .checks {
    padding: 0;
    font-size: max(var(--least), 0.85em);
    text-decoration: underline;
  }
  .differs {
    padding: 0.25em 0;
    border-bottom: 1px solid var(--line);
  }
  .differs [role="rowheader"],
  .value {
    font-size: 1.07em;
    font-weight: 600;
  }
  .value,
  .cause {
    padding-left: var(--inset);
  }
  small {
    font-weight: 400;
    display: inline-block;
  }
  .wrong {
    color: var(--trouble);
  }
  .cause {
    font-size: max(var(--least), 0.93em);
  }
  p {
    display: flex;
    flex-wrap: wrap;
    gap: 0 1em;
    margin: 0.3em 0 0;
    font-size: max(var(--least), 0.93em);
  }
  b {
    font-weight: 600;
  }
  .scope button {
    padding: 0;
    text-decoration: underline;
    color: var(--accent);
  }
  @media (max-width: 760px) {
    /* The nodes belong on the first screen, so the rows come after the pictures. */
    .answers {
      display: contents;
    }
    .played,
    .differs {
      order: 1;
    }
    .cause {
      font-size: max(var(--least), 0.87em);
    }
    .across > :first-child {
      grid-column: 1 / -1;
      padding-left: var(--inset);
    }
    .large > :first-child {
      order: 1;
    }
    .answer {
      font-size: calc(1.5em - var(--columns) * 0.12em);
    }
    .value {
      font-weight: 400;
    }
  }
</style>
