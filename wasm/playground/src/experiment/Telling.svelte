<script lang="ts">
  /** What the narrator says in an experiment: its question, then each stop, and at last its conclusion. */
  import { clock } from "../messages/format";
  import { lastStop, sentences } from "../narrator/sentences";
  import Prose from "../widgets/Prose.svelte";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { isFolded } from "./folding";
  import Remark from "./Remark.svelte";
  import { commandOf } from "./speech";
  import { inWords } from "./steps";
  import { texts } from "./texts";

  let { experiment }: { experiment: Experiment } = $props();

  let { columns, lead, outcomes, playback } = $derived(experiment);
  let { stop, speech, isOver } = $derived(experiment);
  let hasBegun = $derived(isOver || lastStop(playback?.stops ?? [], lead.now) !== undefined);
  /** While the stops of a changed file are being found, the question would only flash up. */
  let asks = $derived(experiment.isHidden || (playback ? !hasBegun : !outcomes.playback));

  function namesOf(variants: number[]): string {
    const named = columns.filter(({ index }) => variants.includes(index));
    return named.length < columns.length ? named.map(({ name }) => name).join(" / ") : "";
  }

  /** What stands in for the sentence of a stop that has none. A command that all variants share is put into words. */
  let fallback = $derived.by(() => {
    if (speech?.lines.some(Boolean)) return texts.compare;

    const [command = ""] = stop?.events.flatMap(({ message }) => commandOf(message) ?? []) ?? [];
    return `${inWords(command) ?? texts.commandRuns}.`;
  });

  /** Each answer once, with the columns that have it. */
  let answers = $derived.by(() => {
    function answerOf({ index }: Column): string {
      const ending = experiment.playsOtherEnding ? outcomes.ending(index) : undefined;
      return sentences(ending ? [ending.worst] : outcomes.summary(index));
    }

    return [...new Set(columns.map(answerOf))].map((text) => {
      const variants = columns.filter((column) => answerOf(column) === text).map(({ index }) => index);
      return { text, names: namesOf(variants) };
    });
  });
</script>

<div class="happened" aria-live="polite">
  {#if experiment.isRecalling && !asks}<p class="small">{texts.recalled(clock(lead.now))}</p>{/if}
  {#if asks}
    <p class="question"><Prose text={experiment.question} /></p>
  {:else if isOver && experiment.conclusion}
    <p class="conclusion"><Prose text={experiment.conclusion} /></p>
  {:else if isOver && outcomes.isFinal}
    {#each answers as { text, names } (text)}
      <p class="conclusion">
        {#if names}<span class="small names">{names}:</span>{/if}
        <Prose {text} />
      </p>
    {/each}
  {:else if isOver}
    <p class="small">{texts.counting}</p>
  {:else if speech}
    {@const { sentence, lines } = speech}
    {@const swarm = columns.find(({ index }) => sentence?.variants.includes(index))}
    {#if sentence && swarm}
      <!-- A rule holds for every swarm, also where it is not at work. -->
      {@const names = "rule" in sentence.text ? "" : namesOf(sentence.variants)}
      <p data-variants={sentence.variants.join(" ")}>
        {#if names}<span class="small names">{names}:</span>{/if}
        <Remark text={sentence.text} {swarm} />
      </p>
    {:else}
      <p>{fallback}</p>
    {/if}
    <!-- A line stands above its picture, unless the answer has taken that place. Screen readers get it here. -->
    {#each columns as column (column)}
      {@const line = lines[column.index]}
      {#if line}
        <p class="small" class:hidden={!column.isAnswered || isFolded(experiment, column)}>
          {column.name}: <Remark text={line.text} swarm={column} />
        </p>
      {/if}
    {/each}
  {/if}
</div>

<style>
  .happened p:has(+ p:not(.hidden)) {
    padding-bottom: 0.35em;
  }
  .small {
    color: var(--muted);
    font-size: max(12px, 0.72em);
    font-weight: 400;
  }
  /* Names such as "ten times" would otherwise read as the start of the sentence. */
  .names {
    padding: 0 0.35em;
    border-radius: 4px;
    background: var(--wash);
    color: var(--ink);
    box-decoration-break: clone;
  }
  p {
    line-height: 1.25;
  }
</style>
