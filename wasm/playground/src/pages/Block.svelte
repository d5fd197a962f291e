<script lang="ts">
  /** Commands or a file: where it runs, the values of its placeholders, and what it has printed. */
  import type { PageBlock } from "../core";
  import type { Named } from "../works/files";
  import { texts as common } from "../works/texts";
  import Output from "./Output.svelte";
  import Picker from "./Picker.svelte";
  import type { Reader } from "./reader.svelte";
  import { typeSteps, type Stop } from "./steps";
  import { texts } from "./texts";

  let { reader, index, block }: { reader: Reader; index: number; block: PageBlock } = $props();

  /** So many runs of a block stay, so that answers can be compared. */
  const RUN_COUNT = 4;

  let { player } = $derived(reader);
  let machines = $derived(
    new Set([...(player.view?.nodes ?? []).map(({ name }) => name), ...(player.view?.machines ?? [])]),
  );
  let chosenMachine = $state<string | null>(null);
  /** The machine that the block runs on; empty for the container in which the console is. */
  let machine = $derived(chosenMachine ?? block.node ?? player.machine);
  let edit = $derived(reader.editOf(index));
  let name = $derived(block.file === null ? null : (edit?.name ?? block.file));
  let content = $derived(block.extended_file ?? block.text);
  let isEditorAskedFor = $state(false);
  /** The text in the editor; null while that is closed. */
  let edited = $derived(edit?.text ?? (isEditorAskedFor ? content : null));
  /** The values of this run. IDs change, so each run asks again. */
  let values: Record<string, string> = {};
  let stop = $state.raw<Stop>();
  let runs = $derived(reader.runs.filter((run) => run.block === index));
  let tried = $state.raw<string[]>([]);
  let failure = $state("");
  let button: HTMLElement | undefined = $state();
  let picker: { focus: () => void } | undefined = $state();

  let runLabel = $derived.by(() => {
    if (name !== null) return texts.save;
    if (runs.length > 0) return texts.runAgain;
    return block.label ?? texts.run;
  });

  const write = (text: string) => reader.edit(index, { name: name ?? "", text });

  function discardEdit() {
    isEditorAskedFor = false;
    reader.edit(index, null);
  }

  function chooseMachine(choice: string) {
    chosenMachine = choice;
    stop = undefined;
  }

  async function runLines(lines: string[], file?: Named) {
    const isWritten = await reader.run(index, machine, lines, file);
    failure = isWritten ? "" : common.notWritten(file?.name ?? "");
  }

  async function begin() {
    stop = undefined;
    values = {};
    tried = [];

    if (name !== null) return runLines([], { name, text: edited ?? content });
    if (edited === null) return proceed(block.values);

    const { commands, rest } = await player.sim.ask("paste", edited);
    return runLines([...commands, rest].filter(Boolean));
  }

  $effect(() => {
    reader.starters.set(index, () => {
      const open = stop?.step.open;
      const choice = stop?.step.choices[0];
      if (open && choice) return proceed({ [open.text]: choice.value });
      if (open) return picker?.focus();

      button?.scrollIntoView({ block: "center" });
      void begin();
    });
  });

  $effect(() => {
    if (!stop) return;
    reader.asking = { block: index, choice: stop.step.choices[0]?.value, isOpen: !!stop.step.open };
    return () => (reader.asking = null);
  });

  function rewind() {
    stop = undefined;
    button?.focus();
    void reader.rewind(index);
  }

  /** Runs the block from where it has stopped, with further values for its placeholders. */
  function proceed(newValues: Record<string, string>) {
    if (reader.isBusy) return;

    values = { ...values, ...newValues };
    const contexts = block.contexts.map((context) => ({ ...context, node: null }));
    const place = chosenMachine === null ? {} : { node: chosenMachine || null, is_node_guessed: false, contexts };
    const earlier_values = reader.valuesBefore(index);

    const from = stop;
    stop = undefined;
    failure = "";
    // The picker goes away, and must not take the focus with it.
    if (from) button?.focus({ preventScroll: true });

    void reader.record(index, async (keyboard) => {
      stop = await typeSteps(player, keyboard, { ...block, ...place, values, earlier_values }, from);
      if (stop?.step.lacks_container) failure = texts.noContainer;
      return true;
    });
  }
</script>

<div
  class="block"
  class:present={index === reader.present}
  class:next={reader.next === index}
  role="group"
  aria-label={texts.block(index + 1)}
>
  {#if edited === null}
    <pre>{block.text.trimEnd()}</pre>
  {:else}
    <textarea
      bind:value={() => edited ?? "", write}
      rows={edited.split("\n").length}
      aria-label={texts.edit}
      spellcheck="false"></textarea>
  {/if}
  <div class="tools">
    <button class="go outlined" class:due={reader.next === index} bind:this={button} onclick={begin}>
      {runLabel}
    </button>
    {#if name !== null}<input
        bind:value={name}
        size={name.length + 1}
        aria-label={texts.fileName}
        spellcheck="false"
      />{/if}
    <span>
      <span class="muted">{texts.on}</span>
      <select value={machine} aria-label={texts.machine} onchange={(event) => chooseMachine(event.currentTarget.value)}>
        {#if !player.machine}<option value="">{texts.container}</option>{/if}
        {#if block.node && !machines.has(block.node)}<option>{block.node}</option>{/if}
        {#each machines as choice (choice)}<option>{choice}</option>{/each}
      </select>
    </span>
    {#if block.is_node_guessed && chosenMachine === null && runs.length === 0}<span class="muted">
        {texts.guessed}
      </span>{/if}
    <span class="rest muted">
      {#if edit}<button onclick={discardEdit}>{texts.discardEdit}</button>{/if}
      <button aria-pressed={edited !== null} disabled={!!edit} onclick={() => (isEditorAskedFor = !isEditorAskedFor)}>
        {texts.edit}
      </button>
      {#if runs.length > 0}
        <button title={texts.rewindAbout} onclick={() => rewind()}>
          {texts.rewind}
        </button>
      {/if}
    </span>
  </div>
  {#if failure}<p role="alert">{failure}</p>{/if}
  <div aria-live="polite">
    {#each runs.slice(-RUN_COUNT) as run (run)}<Output
        {reader}
        {block}
        {run}
        {machine}
        bind:tried
        retry={runLines}
      />{/each}
  </div>
  {#if stop?.step.open}
    {@const { text } = stop.step.open}
    <Picker bind:this={picker} {text} choices={stop.step.choices} onpick={(value) => proceed({ [text]: value })} />
  {/if}
</div>

<style>
  .block {
    margin: 0.7em 0 1em;
    border: 1px solid var(--line-strong);
    border-radius: 8px;
    overflow: hidden;
    font-size: 0.93em;
  }
  .next {
    border-color: var(--accent);
  }
  pre,
  textarea {
    display: block;
    width: 100%;
    margin: 0;
    padding: 0.6em 0.8em;
    border: 0;
    background: var(--wash);
    font: 1em/1.5 var(--mono);
    white-space: pre-wrap;
    outline-offset: -2px;
    field-sizing: content;
  }
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.2em 0.5em;
    padding: 0.4em 0.3em 0.4em 0.7em;
  }
  .go {
    padding: 0.2em 0.9em;
    font-weight: 600;
    scroll-margin-top: 4rem;
  }
  .due {
    border-color: var(--accent);
    color: var(--accent);
  }
  input {
    max-width: 100%;
    border: 0;
    border-bottom: 1px solid var(--line-strong);
    background: none;
    font-family: var(--mono);
  }
  .rest {
    margin-left: auto;
  }
  [aria-pressed="true"] {
    color: var(--accent);
  }
  p {
    margin-inline: 0.8em;
    color: var(--trouble);
  }
</style>
