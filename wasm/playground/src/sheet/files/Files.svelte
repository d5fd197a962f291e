<script lang="ts" module>
  /** A panel below the timeline. A file has a slash before its name; events are a panel on narrow pages only. */
  export type Tab = "console" | "scenario" | "events" | `/${string}`;
</script>

<script lang="ts">
  /** The console, the scenario, and the files at the node of the console, as tabs. */
  import { tick } from "svelte";
  import type { Drafts } from "../../work/drafts.svelte";
  import type { Named } from "../../work/files";
  import type { Brought } from "../../work/intake";
  import { t } from "../../messages";
  import type { Player } from "../../simulation/player.svelte";
  import { settled } from "../../simulation/sim";
  import type { OwnStack } from "../../stack/own.svelte";
  import Console from "../../console/Console.svelte";
  import type Editor from "./Editor.svelte";

  interface Props {
    player: Player;
    tab: Tab;
    isNarrow: boolean;
    /** Whether the tabs are folded away while there is only the console to show. */
    isFolded: boolean;
    /** The stack files that are being reviewed. */
    stack: OwnStack | null;
    /** Opens stack files on a cluster of their own. */
    onreview: (files: Named[]) => Promise<void>;
    /** Enter was pressed on an empty line. */
    onempty: () => void;
    /** The scenario of a lesson holds its solution, and is not shown. */
    isLesson: boolean;
    /** Another text is about to be played; `isNew` if it is no other state of what was there. */
    onplay: (isNew: boolean) => Promise<void>;
    /** Opens a Markdown page. */
    onread: (markdown: string) => Promise<boolean>;
    /** It is about to be used, and must be seen. */
    onneeded: () => void;
  }
  let {
    player,
    tab = $bindable(),
    isNarrow,
    isFolded,
    stack,
    onreview,
    onempty,
    isLesson,
    onplay,
    onread,
    onneeded,
  }: Props = $props();

  let { active } = $derived(player);
  let panel = $derived((tab === "events" && !isNarrow) || (tab === "scenario" && isLesson) ? "console" : tab);
  let terminal: Console | undefined = $state();
  let editor: Editor | undefined = $state();
  /** The texts that are edited and not saved, by their tabs. */
  let drafts = $state.raw<Drafts>({});
  /** The first picture does not need it. */
  const editorPart = settled.then(() => import("./Editor.svelte"));
  void editorPart.then((part) => (drafts = part.drafts));
  /** A file that is being edited has a tab before it is first saved. */
  let names = $derived(
    new Set([
      ...player.active.terminal.files.map((file) => file.name),
      ...[...Object.keys(drafts), panel].filter((one) => one.startsWith("/")).map((one) => one.slice(1)),
    ]),
  );

  export function focus() {
    onneeded();
    tab = "console";
    terminal?.focus();
  }

  /** Fills in a line of the console to be edited. */
  export function prefill(line: string, select?: string) {
    onneeded();
    tab = "console";
    void tick().then(() => terminal?.prefill(line, select));
  }

  export async function take(brought: Brought, isFirstPage = false) {
    player.clock.typing += 1;
    try {
      await (
        await import("../../work/intake")
      ).take(player, brought, {
        leave: () => onplay(true),
        read: onread,
        review: onreview,
        stack,
        isFirstPage,
        prefill,
        paste(text) {
          focus();
          terminal?.paste(text);
        },
        async edit(yaml) {
          onneeded();
          tab = "scenario";
          await editorPart;
          await tick();
          editor?.write(yaml);
        },
      });
    } finally {
      player.clock.typing -= 1;
    }
  }

  /** A scenario that is chosen in the editor is shown there. */
  function choose(files: File[]) {
    tab = "scenario";
    return take(files);
  }
</script>

<div
  class="tabs"
  class:extra={isFolded && panel === "console" && (names.size === 0 || stack !== null)}
  role="tablist"
  aria-label={t.panels}
>
  {#each [["console", t.console], ["scenario", t.scenario], ["events", t.events]] as const as [name, label] (name)}
    {#if !isLesson || name !== "scenario"}
      <button role="tab" aria-selected={panel === name} class={name} onclick={() => (tab = name)}>{label}</button>
    {/if}
  {/each}
  {#each names as name (name)}
    <button role="tab" aria-selected={panel === `/${name}`} class="mono" onclick={() => (tab = `/${name}`)}>
      {name}{`/${name}` in drafts ? " •" : ""}
    </button>
  {/each}
</div>
{#if panel !== "scenario" && !isLesson}
  <!-- Screen readers find the scenario without looking for its tab. -->
  <textarea
    class="hidden"
    aria-label={t.editorLabel}
    value={player.yaml}
    readonly
    tabindex="-1"
    onfocus={() => (tab = "scenario")}></textarea>
{/if}
{#if player.experiment && panel === "console"}<player.experiment.parts.Target experiment={player.experiment} />{/if}
{#key active}
  <section class:current={panel === "console"} class:short={isLesson} aria-label={t.console}>
    <Console player={active} bind:this={terminal} onedit={(name) => (tab = `/${name}`)} onfile={take} {onempty} />
  </section>
  {#if panel.startsWith("/")}
    {@const name = panel.slice(1)}
    <section class="current editor" aria-label={name}>
      {#key name}
        {#await import("./FileEditor.svelte") then { default: FileEditor }}
          <FileEditor player={active} {name} onclose={focus} {prefill} />
        {/await}
      {/key}
    </section>
  {/if}
{/key}
<section class="editor" class:current={panel === "scenario"} aria-label={t.scenario}>
  {#await editorPart then { default: Editor }}
    <Editor {player} bind:this={editor} isOpen={panel === "scenario"} onfiles={choose} {onplay} />
  {/await}
</section>

<style>
  section {
    display: none;
    flex: 1;
    min-width: 0;
    min-height: 0;
    position: relative;
  }
  .current {
    display: block;
  }
  /* The tools of a panel are on the right of the same line. */
  .tabs {
    display: flex;
    height: 2.1rem;
    max-width: 55%;
    overflow: auto hidden;
    scrollbar-width: none;
    padding: 0.2rem 0 0 0.7rem;
  }
  .tabs button {
    border-radius: 5px 5px 0 0;
    color: var(--muted);
    font-size: max(var(--least), 12.5px);
    white-space: nowrap;
  }
  .tabs [aria-selected="true"] {
    color: var(--ink);
    box-shadow: inset 0 -2px var(--accent);
  }
  .tabs .events {
    display: none;
  }
  @media (max-width: 1000px) {
    section {
      height: 24rem;
      flex: none;
    }
    /* What is said about a line stands below it. */
    .short {
      height: 16.5rem;
    }
    .tabs {
      max-width: none;
    }
    .tabs .events {
      display: block;
      order: 1;
    }
  }
  /* There is no room for an editor's buttons beside the tabs. */
  @media (max-width: 1000px) {
    .editor {
      margin-top: 2.4rem;
    }
  }
</style>
