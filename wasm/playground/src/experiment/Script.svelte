<script lang="ts">
  /** The sheet of an experiment: its steps, each of which leads to its moment, and what can be varied. */
  import { brief } from "../console/transcript";
  import { isEmbedded } from "../frame/preferences.svelte";
  import { eventText } from "../messages";
  import { clock } from "../messages/format";
  import Told from "../search/Told.svelte";
  import MenuButton from "../widgets/MenuButton.svelte";
  import MenuItem from "../widgets/MenuItem.svelte";
  import Causes from "./Causes.svelte";
  import { COLUMN_COUNT_MAX, type Experiment } from "./experiment.svelte";
  import PlayedRun from "./PlayedRun.svelte";
  import Questions from "./Questions.svelte";
  import { command, inWords } from "./steps";
  import { texts } from "./texts";
  import WhatIf from "./WhatIf.svelte";
  import Writing from "./Writing.svelte";

  /** `onsearch` leads back to what "Break it" has found. */
  let { experiment, onsearch }: { experiment: Experiment; onsearch: () => void } = $props();

  /** Only the last so many steps are written out. */
  const COUNT_MAX = 100;

  let { columns, lead, view, watched, written } = $derived(experiment);
  let steps = $derived(experiment.steps.slice(-COUNT_MAX));
  let current = $derived(steps.findLastIndex(({ line }) => line.at_ns <= lead.now));
  let isAllShared = $derived(steps.every((step) => step.columns.length === columns.length));
  /** The notes of a plain scenario were never told as those of an experiment. */
  let hasTexts = $derived(
    written.question !== null || written.measure.length > 0 || written.notes.some(({ variant }) => variant !== null),
  );
  let opened = $state<"texts" | "variant" | null>(null);

  const close = () => (opened = null);
  const momentOf = (index: number) => clock(steps[index]?.line.at_ns ?? 0).replace(".0", "");

  async function addEvent() {
    const { openForm, eventForm } = await import("../build");
    const { active } = lead;
    lead.clock.pause();
    await openForm(active, eventForm(active));
  }
</script>

<div class="leaf script">
  {#if watched?.story}<p><Told story={watched.story} player={lead} /></p>{/if}

  <div class="title">
    <h2>{isAllShared ? texts.inEvery : texts.script}</h2>
    {#if !watched && !isEmbedded}
      <MenuButton label={texts.menu}>
        {#snippet menu(onclose)}
          <MenuItem label={texts.editTexts} onclick={() => (opened = "texts")} {onclose} />
          <MenuItem
            label={texts.hide}
            isChecked={view.hides_outcomes}
            onclick={() => experiment.hide(!view.hides_outcomes)}
            {onclose}
          />
        {/snippet}
      </MenuButton>
    {/if}
  </div>

  <ol aria-label={texts.script}>
    {#each steps as { line, columns: having }, index (index)}
      {@const text = line.kind === "command" ? brief(command(line)) : eventText(line)}
      <!-- Where variants differ in a step, its flags are the point. -->
      {@const words = having.length === columns.length ? inWords(command(line)) : undefined}
      {@const isFirstOfMoment = index === 0 || momentOf(index) !== momentOf(index - 1)}
      <li class:muted={index > current}>
        {#if isFirstOfMoment}<time class="muted">{momentOf(index)}</time>{/if}
        <button
          class="step"
          class:mono={line.kind === "command" && !words}
          title={text}
          onclick={() => lead.clock.seek(line.at_ns)}
        >
          <span>{words ?? text.replace(/^docker (service )?| (--detach|-d|--name)(?= )/g, "")}</span>
        </button>
        {#if isFirstOfMoment}
          <WhatIf player={columns[having[0] ?? 0] ?? lead} subject={{ step: line }} name={momentOf(index)} />
        {/if}
        {#if having.length < columns.length}
          <i class="muted">{texts.only(having.map((column) => columns[column]?.name).join(", "))}</i>
        {/if}
      </li>
    {/each}
  </ol>

  <p class="link-row">
    {#if watched}
      <button class="link" onclick={() => experiment.back()}>{texts.back}</button>
      <button class="link" onclick={onsearch}>{texts.moreFailures}</button>
    {:else}
      <button class="link" onclick={addEvent}>{texts.newEvent}</button>
      {#if columns.length < COLUMN_COUNT_MAX}
        <button class="link" onclick={() => (opened = "variant")}>{texts.newVariant}</button>
      {/if}
    {/if}
  </p>

  {#if view.variants.length > columns.length}<p class="muted" role="note">{texts.unseen(view.variants.length)}</p>{/if}
  <PlayedRun {experiment} />
  {#if written.is_outdated && hasTexts && !watched}
    <p class="outdated muted">{texts.outdated}</p>
  {/if}
  <Causes {experiment} />
</div>
{#if opened === "variant"}<Questions player={lead} onclose={close} />{/if}
{#if opened === "texts"}<Writing {experiment} onclose={close} />{/if}

<style>
  .outdated {
    margin: 0.5rem 0 0;
    font-size: 0.93em;
  }
  .title {
    display: flex;
    align-items: center;
    justify-content: space-between;
  }
  h2 {
    font-weight: 400;
  }
  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-template-columns: minmax(3em, auto) minmax(0, 1fr) 24px;
    align-items: center;
    min-height: 2em;
  }
  time {
    padding-right: 0.4em;
    font-size: 0.93em;
  }
  .step,
  i {
    grid-column: 2;
    padding: 0.15em 0;
    text-align: left;
  }
  .step span {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
  }
</style>
