<script lang="ts">
  import { untrack } from "svelte";
  import type { Player } from "../../simulation/player.svelte";
  import type { Diagnostic } from "../../simulation/protocol";
  import type { Handle } from "./editor";
  import { drafts, keepDraft } from "../../works/drafts.svelte";
  import { t } from "../../messages";
  import { digest } from "../../works/storage";
  import { texts } from "../../works/texts";
  interface Props {
    player: Player;
    /** The editor is large: it comes when it is looked at. */
    isOpen: boolean;
    onplay: (isNew: boolean) => Promise<void>;
    /** Files were chosen, scenarios and others. */
    onfiles: (files: File[]) => Promise<void>;
  }
  let { player, isOpen, onplay, onfiles }: Props = $props();

  let host: HTMLElement | undefined = $state();
  let handle = $state.raw<Handle | null>(null);
  let text = $state("");
  let found = $state.raw<Diagnostic[]>([]);
  let errors = $derived(found.filter((one) => one.severity === "error").length);
  let warnings = $derived(found.length - errors);
  let isChanged = $derived(text !== "" && text !== player.yaml);
  /** Whether the text came from a file, and is no other state of what was there. */
  let isOther = false;
  /** The text that the edit began with, which names its draft. */
  let base = $state("");
  let key = $derived(`#${digest(base)}`);
  /** The edit of a scenario that is no longer open. */
  let stray = $derived(Object.keys(drafts).find((one) => one.startsWith("#") && one !== key));
  /** While files are read, the text is still that of the scenario which one of them may replace. */
  let isOpening = $state(false);
  let file: HTMLInputElement | undefined = $state();

  $effect(() => {
    const element = host;
    if (!element || handle || !isOpen) return;
    let isGone = false;
    void import("./editor").then(({ create }) => {
      if (isGone) return;
      handle = create(element, {
        text,
        label: t.editorLabel,
        check: async (yaml) => (found = await player.sim.ask("check", yaml)),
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
    isOther = false;
    if (handle && handle.text() !== text) handle.replace(text);
  }

  function bringBack(other: string) {
    const yaml = drafts[other] ?? "";
    // An edit of this scenario takes the place of the other, to be brought back in turn.
    keepDraft(other, drafts[key] ?? null);
    isOther = true;
    handle?.replace(yaml);
  }

  /** Puts the text of a file there, to be run. */
  export function write(yaml: string) {
    show(yaml);
    isOther = true;
  }

  async function play() {
    const yaml = handle?.text() ?? text;
    const played = key;
    // The text lacks the lines that were typed since it was opened: the work that has them stays.
    await onplay(isOther || (!player.experiment && player.terminal.log.length > 0));
    if (!(await player.open(yaml))) {
      found = player.diagnostics;
      handle?.show(found);
      return;
    }
    keepDraft(played, null);
    show(yaml);
    player.changes += 1;
    player.begin();
  }
</script>

<div class="editor">
  <div class="tools">
    <span class="state" class:errors={errors > 0}>
      {errors ? texts.wrong(errors) : warnings ? texts.warned(warnings) : isChanged ? texts.changed : texts.applied}
    </span>
    {#if key in drafts}<button onclick={() => handle?.replace(base)}>{texts.discard}</button>{/if}
    <button onclick={() => file?.click()}>{texts.openFile}</button>
    <input
      type="file"
      multiple
      hidden
      bind:this={file}
      onchange={async (event) => {
        const chosen = [...(event.currentTarget.files ?? [])];
        event.currentTarget.value = "";
        isOpening = true;
        await onfiles(chosen).finally(() => (isOpening = false));
      }}
    />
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
  {#if found.length > 0}
    <ul class="found" aria-live="polite">
      {#each found.slice(0, 20) as one, index (index)}
        <li class={one.severity}>
          <button onclick={() => handle?.reveal(one)}>
            <span class="mono muted">{one.span.line}:{one.span.column}</span>
            <span class="mono code">{one.code}</span>
            {one.message}{#if one.help}<span class="muted">. {one.help}</span>{/if}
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
