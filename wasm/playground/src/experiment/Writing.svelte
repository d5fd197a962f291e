<script lang="ts" module>
  import { guard } from "../works/storage";

  interface NoteFields {
    seconds: number;
    variant: number | null;
    text: string;
    /** The note as the file has it, with its other languages. */
    old: Translated | null;
  }

  interface Fields {
    title: string;
    question: string;
    measure: string;
    conclusion: string;
    notes: NoteFields[];
  }

  /** What was entered and not applied, with the fields that it began with. It is there when the form opens again. */
  let unapplied: { owner: Experiment; initial: string; fields: Fields } | undefined;

  guard(() => {
    if (!unapplied) return false;
    const { owner, initial, fields } = unapplied;
    return owner.lead.experiment === owner && JSON.stringify(fields) !== initial;
  });
</script>

<script lang="ts">
  /** The form for what an experiment tells: its title, question, measure, notes and conclusion. */
  import { onDestroy, untrack } from "svelte";
  import type { ExperimentNote, ExperimentTexts, Translated } from "../core";
  import { shownTitle } from "../examples/scenarios";
  import Modal from "../widgets/Modal.svelte";
  import Prose from "../widgets/Prose.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { shownName } from "./names";
  import { reason, texts } from "./texts";
  import { retyped, translated } from "./written";

  let { experiment, onclose }: { experiment: Experiment; onclose: () => void } = $props();

  const { written, view, lead } = untrack(() => experiment);
  const { form: words } = texts;
  const oldTitle = shownTitle(view.question ?? "");

  const initial = JSON.stringify({
    title: oldTitle,
    question: translated(written.question ?? ""),
    measure: written.measure.join(", "),
    conclusion: translated(written.conclusion ?? ""),
    notes: written.notes.map(({ at_ns, variant, text }) => ({
      seconds: at_ns / 1e9,
      variant,
      text: translated(text),
      old: text,
    })),
  } satisfies Fields);

  const owner = untrack(() => experiment);
  const left = unapplied?.owner === owner ? unapplied : undefined;
  const start = left?.initial === initial ? left.fields : (JSON.parse(initial) as Fields);

  let title = $state(start.title);
  let question = $state(start.question);
  let measure = $state(start.measure);
  let conclusion = $state(start.conclusion);
  let notes = $state(start.notes);
  let failure = $state("");

  let isApplied = false;
  // Escape closes the form, also by mistake.
  $effect(() => {
    unapplied = { owner, initial, fields: { title, question, measure, conclusion, notes: $state.snapshot(notes) } };
  });
  onDestroy(() => {
    if (isApplied) unapplied = undefined;
  });

  function onapplied() {
    isApplied = true;
    onclose();
  }

  function addNote() {
    notes.push({ seconds: Math.ceil(lead.now / 1e8) / 10, variant: null, text: "", old: null });
  }

  function toNote({ seconds, variant, text, old }: NoteFields): ExperimentNote[] {
    const typed = retyped($state.snapshot(old), text);
    return typed === null ? [] : [{ at_ns: Math.round(seconds * 1e9), variant, text: typed }];
  }

  function onsubmit(event: Event) {
    event.preventDefault();
    const changed: ExperimentTexts = {
      question: retyped(written.question, question),
      measure: measure.match(/[^\s,](?:[^,]*[^\s,])?/g) ?? [],
      notes: notes.flatMap(toNote),
      conclusion: retyped(written.conclusion, conclusion),
      is_outdated: false,
    };
    experiment.rewrite(title === oldTitle ? null : title, changed).then(onapplied, (why: unknown) => {
      failure = reason(why);
    });
  }
</script>

<Modal title={texts.editTexts} {onclose}>
  <form {onsubmit}>
    {#if written.is_outdated}<p class="muted">{words.outdated}</p>{/if}
    <label>{words.title}<input bind:value={title} /></label>
    <label>{words.question}<textarea rows="2" bind:value={question}></textarea></label>
    <label>
      {words.measure}
      <input class="mono" bind:value={measure} placeholder="outage, requests" autocapitalize="off" spellcheck="false" />
    </label>

    <fieldset>
      <legend>{words.notes}</legend>
      {#each notes as note, index (note)}
        <div class="note" role="group" aria-label={words.note(index + 1)}>
          <input
            type="number"
            min="0"
            max="1000000"
            step="any"
            required
            aria-label={words.time}
            bind:value={note.seconds}
          />
          <select aria-label={texts.variant} bind:value={note.variant}>
            <option value={null}>{texts.all}</option>
            {#each view.variants as { name }, variant (variant)}<option value={variant}>
                {shownName(name)}
              </option>{/each}
          </select>
          <input class="text" aria-label={words.text} bind:value={note.text} />
          <button type="button" class="link" onclick={() => notes.splice(index, 1)}>{texts.remove}</button>
        </div>
      {/each}
      <button type="button" class="link" onclick={addNote}>{words.newNote}</button>
    </fieldset>

    <label>{words.conclusion}<textarea rows="2" bind:value={conclusion}></textarea></label>
    {#if failure}<p class="failure" role="alert"><Prose text={failure} /></p>{/if}
    <button class="primary">{words.apply}</button>
  </form>
</Modal>

<style>
  form {
    display: grid;
    gap: 0.6rem;
  }
  label {
    display: grid;
  }
  p {
    margin: 0;
  }
  fieldset {
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }
  legend {
    padding: 0;
  }
  input,
  select,
  textarea {
    padding: 0.35rem 0.5rem;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: var(--paper);
    color: inherit;
  }
  textarea {
    font: inherit;
    resize: vertical;
  }
  .note {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
    margin-bottom: 0.3rem;
  }
  [type="number"] {
    width: 6em;
  }
  select {
    max-width: 14em;
  }
  .text {
    flex: 1 1 16em;
  }
  .failure {
    color: var(--trouble);
  }
  .primary {
    justify-self: start;
    padding: 0.4rem 1.2rem;
    font-weight: 600;
  }
</style>
