<script lang="ts">
  /** The editor of a file at the node of the console. */
  import { untrack } from "svelte";
  import type { Player } from "../../simulation/player.svelte";
  import type { Handle, ViCommand } from "./editor";
  import { withEndsOf, withPlainEnds } from "./line-ends";
  import { alert, withdraw } from "../../frame/alerts.svelte";
  import { runningStack, showPlan } from "../../cluster/plan";
  import { texts as planTexts } from "../../cluster/texts";
  import { drafts, fileKey, keepDraft } from "../../works/drafts.svelte";
  import { deployLine, isStack } from "../../works/files";
  import { t } from "../../messages";
  import { filePath } from "../../console/paths";
  import { texts } from "../../works/texts";

  interface Props {
    player: Player;
    /** A file of the node that is typed at. It need not be there yet. */
    name: string;
    onclose: () => void;
    prefill: (line: string, select: string) => void;
  }
  let { player, name, onclose, prefill }: Props = $props();

  let host: HTMLElement | undefined = $state();
  let handle = $state.raw<Handle | null>(null);
  let savedText = $derived(player.terminal.files.find((file) => file.name === name)?.text);
  let key = $derived(fileKey(player.machine, name));
  let text = $derived(drafts[key] ?? savedText ?? "");
  let isChanged = $derived(text !== (savedText ?? ""));

  const isSameText = (a: string, b: string) => withPlainEnds(a) === withPlainEnds(b);

  $effect(() => {
    const element = host;
    if (!element || handle) return;

    let isGone = false;
    void import("./editor").then(({ create }) => {
      if (isGone) return;

      const change = (edited: string) =>
        keepDraft(key, isSameText(edited, savedText ?? "") ? null : withEndsOf(savedText ?? "", edited));
      handle = create(element, { text, label: name, change, play: () => void save(), vi: obey });
      handle.focus();
    });
    return () => (isGone = true);
  });

  // Without an edit, the editor shows what the file holds, also after a command or the clock has changed that.
  $effect(() => {
    const editor = handle;
    const wantedText = text;
    untrack(() => {
      if (editor && !isSameText(editor.text(), wantedText)) editor.replace(wantedText);
    });
  });

  async function save(): Promise<boolean> {
    // The user can go on editing while the file is written.
    const file = { key, text, name };

    const isWritten = await player.write({ name: await filePath(player, file.name), text: file.text });
    if (!isWritten) {
      alert("edit", texts.notWritten(file.name));
      return false;
    }

    withdraw("edit");
    if (drafts[file.key] === file.text) keepDraft(file.key, null);
    return true;
  }

  /** Carries out a command of vi. An edit that `:q` leaves behind stays as a draft. */
  async function obey(command: ViCommand) {
    if (command === "q!") keepDraft(key, null);
    const isDone = command.startsWith("q") || (await save());
    if (isDone && command !== "w") onclose();
  }

  async function deploy() {
    if (isChanged && !(await save())) return;

    const running = await runningStack(player, [{ name, text }]);
    const line = deployLine([{ name: await filePath(player, name), text }], running);
    if (line) prefill(line.text, line.select);
  }

  async function plan() {
    if (!isChanged || (await save())) await showPlan(player, [{ name, text }], prefill);
  }
</script>

<div class="tools">
  {#if isChanged || savedText !== undefined}<span class="muted">{isChanged ? texts.changed : texts.saved}</span>{/if}
  {#if key in drafts}<button onclick={() => keepDraft(key, null)}>{texts.discard}</button>{/if}
  {#if isStack(text) && !player.isLesson}<button class="outlined" onclick={plan}>{planTexts.plan}</button>{/if}
  {#if isStack(text)}<button class="outlined" onclick={deploy}>{texts.deploy}</button>{/if}
  <button class:primary={isChanged} class="outlined" disabled={!isChanged} onclick={save}>{texts.saveFile}</button>
  <button onclick={onclose} aria-label={t.dismiss} title={t.dismiss}>×</button>
</div>
<div class="host" bind:this={host}></div>

<style>
  .tools {
    flex-wrap: wrap;
    justify-content: end;
    padding: 0.2rem 0.9rem;
    display: flex;
    align-items: center;
    gap: 0.5rem;
    font-size: 12.5px;
  }
  .tools button {
    padding-block: 0.1rem;
  }
  .host {
    flex: 1;
    min-height: 0;
    overflow: hidden;
  }
</style>
