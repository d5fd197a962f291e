<script lang="ts">
  /** What the narrator says in an experiment: its question, then each stop, and at last its conclusion. */
  import type { Message, PlaybackStop, StopComment } from "../core";
  import { clock } from "../messages/format";
  import Headline from "../narrator/Headline.svelte";
  import { ruleText } from "../narrator/rules";
  import { lastStop, sentences } from "../narrator/sentences";
  import Prose from "../widgets/Prose.svelte";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { showsOnePicture } from "./folding";
  import { notesInColumns } from "./notes";
  import { texts } from "./texts";
  import { translated } from "./written";

  let { experiment }: { experiment: Experiment } = $props();

  /** What a stop says about some columns. */
  interface Passage {
    /** Empty if it is about all of them. */
    names: string;
    variants: number[];
    swarm: Column;
    events: Message[];
    comments: StopComment["text"][];
  }

  let { columns, lead, outcomes, playback } = $derived(experiment);
  let { stop, isOver } = $derived(experiment);
  let hasBegun = $derived(isOver || lastStop(playback?.stops ?? [], lead.now) !== undefined);
  /** While the stops of a changed file are being found, the question would only flash up. */
  let asks = $derived(experiment.isHidden || (playback ? !hasBegun : !outcomes.playback));

  function namesOf(variants: number[]): string {
    const named = columns.filter(({ index }) => variants.includes(index));
    return named.length < columns.length ? named.map(({ name }) => name).join(" / ") : "";
  }

  /** Groups the sentences of a stop by their columns. What all of them share comes first. */
  function passagesOf({ events, comments }: PlaybackStop): Passage[] {
    const passages: Passage[] = [];

    function passageFor(variants: number[]): Passage | undefined {
      const swarm = columns.find(({ index }) => variants.includes(index));
      const names = namesOf(variants);
      if (swarm && !passages.some((passage) => passage.names === names))
        passages.push({ names, variants, swarm, events: [], comments: [] });
      return swarm && passages.find((passage) => passage.names === names);
    }

    for (const { variants, message } of events) passageFor(variants)?.events.push(message);
    for (const { variants, text } of comments) passageFor(variants)?.comments.push(text);

    const rank = ({ names, swarm }: Passage) => (names ? swarm.index : -1);
    return passages.sort((a, b) => rank(a) - rank(b));
  }

  let movedNotes = $derived(notesInColumns(experiment));
  let passages = $derived(
    stop ? passagesOf({ ...stop, comments: stop.comments.filter((comment) => !movedNotes.includes(comment)) }) : [],
  );
  let hasComments = $derived(passages.some(({ comments }) => comments.length > 0));

  /** Whether a passage is about pictures that are folded away, while another one is about the open picture. */
  function isFolded(variants: number[]): boolean {
    const open = experiment.active?.index ?? 0;
    const speaksOfOpen = passages.some((passage) => passage.variants.includes(open));
    return showsOnePicture(experiment) && speaksOfOpen && !variants.includes(open);
  }

  /** Each answer once, with the columns that have it. */
  let answers = $derived.by(() => {
    const answerOf = ({ index }: Column) => sentences(outcomes.summary(index));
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
  {:else if stop}
    {#each passages as { names, variants, swarm, events, comments } (names)}
      <p class:hidden={isFolded(variants)}>
        {#if names}<span class="small names">{names}:</span>{/if}
        {#each events as message, index (index)}
          <span class="event" class:small={hasComments}><Headline player={swarm} {message} /></span>
          <!-- eslint-disable-next-line svelte/no-useless-mustaches -- Svelte would drop a plain space here. -->
          {" "}
        {/each}
        {#each comments as comment, index (index)}
          <span class="comment" class:below={events.length > 0 || index > 0}>
            {#if "note" in comment}
              <Prose text={translated(comment.note)} />
            {:else if "rule" in comment}
              <Prose text={ruleText(comment.rule, swarm)} />
            {:else}
              <Headline player={swarm} message={comment.cause} />
            {/if}
          </span>
        {/each}
      </p>
    {/each}
    {#if passages.length === 0}<p>{texts.compare}</p>{/if}
    {#each movedNotes as { variants, text }, index (index)}
      {#if "note" in text}<p class="hidden">{namesOf(variants)}: <Prose text={translated(text.note)} /></p>{/if}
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
  .below {
    display: block;
  }
</style>
