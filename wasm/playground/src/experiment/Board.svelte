<script lang="ts">
  /** An experiment on the page: the question, the answers, and the swarms that give them. */
  import { untrack } from "svelte";
  import FullScreen from "../header/FullScreen.svelte";
  import { preferences } from "../frame/preferences.svelte";
  import { t } from "../messages";
  import { shownTitle } from "../examples/scenarios";
  import Told from "../search/Told.svelte";
  import Answers from "./Answers.svelte";
  import Details from "./Details.svelte";
  import { COLUMN_COUNT_MAX, type Experiment } from "./experiment.svelte";
  import { fit } from "./fit";
  import Pictures from "./Pictures.svelte";
  import { premise } from "./premises";
  import Questions from "./Questions.svelte";
  import Rename from "./Rename.svelte";
  import { texts } from "./texts";
  import "../mechanism/marks.css";

  interface Props {
    experiment: Experiment;
    isTable: boolean;
    /** Back to what "Break it" has found. */
    onsearch: () => void;
    /** Called before another scenario is opened. */
    leave: () => Promise<void>;
  }
  let { experiment, isTable, onsearch, leave }: Props = $props();

  let { lead, columns, view, watched, isHidden, outcomes } = $derived(experiment);
  let question = $derived(shownTitle(view.question ?? t.whatIf));
  let board: HTMLElement | undefined = $state();
  let opened = $state<"question" | "variant" | "details" | null>(null);
  const onclose = () => (opened = null);

  $effect(() => {
    void [outcomes.result, isHidden, isTable];
    return board && fit(board);
  });

  $effect(() => {
    if (experiment.isCued && experiment.ahead?.complete) untrack(() => experiment.start());
  });

  // The column of a task that is selected says why it is there.
  $effect(() => {
    const other = columns.find((one) => one.selected !== null && one !== experiment.active);
    if (other) untrack(() => experiment.look(other));
  });
</script>

<div
  class="board"
  class:with-output={experiment.hasOutput}
  class:with-side={experiment.hasEvents || lead.active.selected !== null}
  style:--columns={columns.length}
  bind:this={board}
>
  <div class="asked">
    <h2>
      {#if opened === "question"}
        <Rename
          text={question}
          label={texts.editQuestion}
          onchange={(question) => experiment.edit({ question })}
          {onclose}
        />
      {:else if !preferences.showsAll}{question}
      {:else}<button title={texts.editQuestion} onclick={() => (opened = "question")}>{question}</button>{/if}
    </h2>
    <div class="controls">
      {#if isHidden}<button class="primary" onclick={() => experiment.reveal()}>{texts.reveal}</button>{/if}
      {#if watched}
        <button class="outlined" onclick={() => experiment.back()}>{texts.back}</button>
        <button class="outlined desk" onclick={onsearch}>{texts.moreFailures}</button>
      {:else}
        <button
          class="muted author extra"
          aria-pressed={view.hides_outcomes}
          title={texts.hideAbout}
          onclick={() => experiment.hide(!view.hides_outcomes)}
        >
          {texts.hide}
        </button>
        {#if columns.length < COLUMN_COUNT_MAX}<button
            class="muted desk author extra"
            onclick={() => (opened = "variant")}
          >
            {texts.addVariant}
          </button>{/if}
      {/if}
      <button
        class="muted desk wide extra"
        aria-pressed={experiment.hasEvents}
        onclick={() => experiment.toggleEvents()}
      >
        {t.events}
      </button>
      <FullScreen />
    </div>
  </div>
  {#if premise(view.question)}<p class="premise">{premise(view.question)}</p>{/if}
  {#if watched?.story}<p class="controls"><Told story={watched.story} player={lead} /></p>{/if}
  {#if view.variants.length > columns.length}<p class="muted" role="note">{texts.unseen(view.variants.length)}</p>{/if}
  <Answers {experiment} {leave} ondetails={() => (opened = "details")} />
  <Pictures {experiment} {isTable} />
</div>
{#if opened === "variant"}<Questions player={lead} {onclose} />
{:else if opened === "details" && outcomes.result}<Details {experiment} result={outcomes.result} {onclose} />{/if}

<style>
  .asked {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.2em 1em;
    margin-bottom: 0.5em;
  }
  h2 {
    flex: 1 1 12em;
    color: inherit;
    font-size: 1.75em;
    font-weight: 700;
    letter-spacing: -0.01em;
    text-transform: none;
    overflow-wrap: anywhere;
  }
  h2 button {
    padding: 0;
    cursor: text;
    text-align: left;
  }
  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.3rem;
    font-size: max(var(--least), 12.5px, 0.7em);
  }
  p {
    margin: 0 0 0.5em;
  }
  .premise {
    margin-top: -0.4em;
  }
  .primary {
    padding-inline: 1.2em;
    font-weight: 600;
  }
  [aria-pressed="true"] {
    background: var(--wash);
    color: var(--accent);
  }
  :global(.whole) .desk,
  :global(.embedded) .author {
    display: none;
  }
  @media (max-width: 1000px) {
    .wide {
      display: none;
    }
  }
  @media (max-width: 760px) {
    h2 {
      font-size: 1.35em;
    }
  }
</style>
