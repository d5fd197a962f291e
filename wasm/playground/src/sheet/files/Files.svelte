<script lang="ts">
  /** The scenario and the files at the node of the console, each in its editor. */
  import { tick } from "svelte";
  import { frame } from "../../frame/state.svelte";
  import { t } from "../../messages";
  import type { Player } from "../../simulation/player.svelte";
  import { draftedFiles } from "../../works/drafts.svelte";
  import Editor from "./Editor.svelte";

  interface Props {
    player: Player;
    prefill: (line: string, select?: string) => void;
    focusConsole: () => void;
    onfiles: (files: File[]) => Promise<void>;
    /** Another text is about to be played. `isNew` if it is a new work, and no edit of the open one. */
    onplay: (isNew: boolean) => Promise<void>;
  }
  let { player, prefill, focusConsole, onfiles, onplay }: Props = $props();

  let { active } = $derived(player);
  let editor: Editor | undefined = $state();

  let drafted = $derived(draftedFiles(active.machine));

  /** A file that is being edited has a tab before it is first saved. */
  let names = $derived.by(() => {
    const saved = active.terminal.files.map((file) => file.name);
    const opened = frame.file === null ? [] : [frame.file];
    return [...new Set([...saved, ...drafted, ...opened])];
  });

  /** The scenario of a lesson holds its solution, and is not shown. */
  let shown = $derived(frame.file ?? (player.isLesson ? names[0] : null));

  /** Shows a scenario that has not opened, with its mistakes. */
  export async function editScenario(yaml: string) {
    frame.edit(null);
    await tick();
    editor?.write(yaml);
  }

  function close() {
    frame.file = null;
    frame.show("home");
    focusConsole();
  }
</script>

<div class="tabs" role="tablist" aria-label={t.panels}>
  {#if !player.isLesson}
    <button role="tab" aria-selected={shown === null} onclick={() => frame.edit(null)}>{t.scenario}</button>
  {/if}
  {#each names as name (name)}
    <button role="tab" class="mono" aria-selected={shown === name} onclick={() => frame.edit(name)}>
      {name}{drafted.includes(name) ? " •" : ""}
    </button>
  {/each}
</div>

{#each shown && frame.sheet === "file" ? [shown] : [] as name (name)}
  <section aria-label={name}>
    {#await import("./FileEditor.svelte") then { default: FileEditor }}
      {#key active}{#key active.machine}<FileEditor player={active} {name} onclose={close} {prefill} />{/key}{/key}
    {/await}
  </section>
{/each}

<section aria-label={t.scenario} hidden={shown !== null}>
  <Editor bind:this={editor} {player} isOpen={frame.sheet === "file" && shown === null} {onfiles} {onplay} />
</section>

<style>
  .tabs {
    flex: none;
    display: flex;
    padding-inline: 0.7rem;
    overflow: auto hidden;
    white-space: nowrap;
  }
  button {
    border-radius: 0;
    color: var(--muted);
  }
  [aria-selected="true"] {
    box-shadow: inset 0 -2px var(--accent);
    color: var(--ink);
  }
  section {
    flex: 1;
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
</style>
