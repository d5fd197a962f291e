<script lang="ts">
  /** The editor of the scenario, with its mistakes and the button that plays it. */
  import { untrack } from "svelte";
  import type { Player } from "../../simulation/player.svelte";
  import type { Diagnostic } from "../../simulation/protocol";
  import type { Handle } from "./editor";
  import { drafts, keepDraft } from "../../works/drafts.svelte";
  import { t } from "../../messages";
  import { digest } from "../../works/digest";
  import { texts } from "../../works/texts";

  interface Props {
    player: Player;
    /** Whether the editor is in view. Its code is large, and is loaded only then. */
    isOpen: boolean;
    onplay: (isNew: boolean) => Promise<void>;
    /** Files were chosen, scenarios and others. */
    onfiles: (files: File[]) => Promise<void>;
  }
  let { player, isOpen, onplay, onfiles }: Props = $props();

  /** Further mistakes are not listed. */
  const DIAGNOSTIC_COUNT_MAX = 20;

  let host: HTMLElement | undefined = $state();
  let handle = $state.raw<Handle | null>(null);
  let text = $state("");
  let diagnostics = $state.raw<Diagnostic[]>([]);
  let errors = $derived(diagnostics.filter(({ severity }) => severity === "error").length);
  let warnings = $derived(diagnostics.length - errors);
  let isChanged = $derived(text !== "" && text !== player.yaml);
  /** Whether the text came from elsewhere, and is no edit of the open scenario. */
  let isNewWork = false;
  /** The text that the edit began with, which names its draft. */
  let base = $state("");
  let key = $derived(`#${digest(base)}`);
  /** The edit of a scenario that is no longer open. */
  let stray = $derived(Object.keys(drafts).find((draftKey) => draftKey.startsWith("#") && draftKey !== key));
  /** While files are read, the text is still that of the scenario which one of them may replace. */
  let isOpening = $state(false);
  let fileInput: HTMLInputElement | undefined = $state();

  let status = $derived.by(() => {
    if (errors > 0) return texts.wrong(errors);
    if (warnings > 0) return texts.warned(warnings);
    return isChanged ? texts.changed : texts.applied;
  });

  $effect(() => {
    const element = host;
    if (!element || handle || !isOpen) return;

    let isGone = false;
    void import("./editor").then(({ create }) => {
      if (isGone) return;

      handle = create(element, {
        text,
        label: t.editorLabel,
        check: async (yaml) => (diagnostics = await player.sim.ask("check", yaml)),
        change(yaml) {
          text = yaml;
          keepDraft(key, yaml === base ? null : yaml);
        },
        play: () => void player.change(play),
      });
    });
    return () => (isGone = true);
  });

  $effect(() => {
    const yaml = player.yaml;
    untrack(() => show(yaml));
  });

  /** Shows a scenario, with the edit that was left in it. */
  function show(yaml: string) {
    base = yaml;
    text = drafts[key] ?? yaml;
    isNewWork = false;
    if (handle && handle.text() !== text) handle.replace(text);
  }

  function bringBack(other: string) {
    const yaml = drafts[other] ?? "";
    // An edit of this scenario takes the place of the other, to be brought back in turn.
    keepDraft(other, drafts[key] ?? null);
    isNewWork = true;
    handle?.replace(yaml);
  }

  /** Puts the text of a file into the editor, to be played. */
  export function write(yaml: string) {
    show(yaml);
    isNewWork = true;
  }

  async function play() {
    const yaml = handle?.text() ?? text;
    const playedKey = key;
    // The text lacks the lines that were typed since it was opened: the work that has them stays.
    await onplay(isNewWork || (!player.experiment && player.terminal.log.length > 0));

    if (!(await player.open(yaml))) {
      diagnostics = player.diagnostics;
      handle?.show(diagnostics);
      return;
    }

    keepDraft(playedKey, null);
    show(yaml);
    player.changes += 1;
    player.begin();
  }

  async function openFiles(input: HTMLInputElement) {
    const chosen = [...(input.files ?? [])];
    input.value = "";

    isOpening = true;
    await onfiles(chosen).finally(() => (isOpening = false));
  }
</script>

<div class="editor">
  <div class="tools">
    <span class="state" class:errors={errors > 0}>
      {status}
    </span>
    {#if key in drafts}<button onclick={() => handle?.replace(base)}>{texts.discard}</button>{/if}
    <button onclick={() => fileInput?.click()}>{texts.openFile}</button>
    <input type="file" multiple hidden bind:this={fileInput} onchange={(event) => openFiles(event.currentTarget)} />
    <button
      class:primary={isChanged && !errors}
      class:outlined={!isChanged || errors > 0}
      disabled={errors > 0 || isOpening}
      onclick={() => void player.change(play)}
      aria-label={texts.applyAbout}
    >
      {texts.apply}
    </button>
  </div>
  {#if stray && handle}
    {@const other = stray}
    <p class="stray">
      {texts.strayEdit}
      <button class="outlined" onclick={() => bringBack(other)}>{texts.bringBack}</button>
      <button onclick={() => keepDraft(other, null)}>{texts.discardIt}</button>
    </p>
  {/if}
  <div class="host" bind:this={host}>
    {#if !handle}<p class="muted">{texts.editorLoading}</p>{/if}
  </div>
  {#if diagnostics.length > 0}
    <ul class="found" aria-live="polite">
      {#each diagnostics.slice(0, DIAGNOSTIC_COUNT_MAX) as diagnostic, index (index)}
        <li class={diagnostic.severity}>
          <button onclick={() => handle?.reveal(diagnostic)}>
            <span class="mono muted">{diagnostic.span.line}:{diagnostic.span.column}</span>
            <span class="mono code">{diagnostic.code}</span>
            {diagnostic.message}{#if diagnostic.help}<span class="muted">. {diagnostic.help}</span>{/if}
          </button>
        </li>
      {/each}
    </ul>
  {/if}
</div>

<style>
  .editor {
    height: 100%;
    display: flex;
    flex-direction: column;
  }
  .tools {
    flex-wrap: wrap;
    justify-content: end;
    padding: 0.2rem 0.9rem;
    display: flex;
    gap: 0.5rem;
    align-items: center;
    font-size: 12.5px;
  }
  .tools button {
    padding-block: 0.1rem;
  }
  button {
    white-space: nowrap;
  }
  .state {
    color: var(--muted);
    white-space: nowrap;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .state.errors {
    color: var(--trouble);
  }
  .host {
    flex: 1;
    min-height: 0;
    overflow: hidden;
  }
  .host p {
    padding: 0 1.1rem;
  }
  .stray {
    margin: 0;
    padding: 0.2rem 1.25rem;
    font-size: 12.5px;
    color: var(--drain);
  }
  .stray button {
    padding-block: 0;
    color: var(--ink);
  }
  .found {
    margin: 0;
    padding: 0.2rem 0.6rem;
    list-style: none;
    max-height: 35%;
    overflow: auto;
    border-top: 1px solid var(--line);
    font-size: 12.5px;
  }
  .found button {
    text-align: left;
    padding: 0.15rem 0.5rem;
  }
  .error .code {
    color: var(--trouble);
  }
</style>
