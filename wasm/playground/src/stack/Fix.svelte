<script lang="ts">
  /** What helps against a finding in stack files: a tested fix with its diff, or else advice. */
  import type { FindingView } from "../core";
  import type { Named } from "../works/files";
  import { words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import { texts } from "../search/texts";
  import Diff from "./Diff.svelte";

  interface Props {
    view: FindingView;
    /** The files that the finding is about. */
    files: Named[];
    /** Whether the diff is shown without a click. */
    isOpen: boolean;
    apply: (view: FindingView) => void;
  }
  let { view, files, isOpen, apply }: Props = $props();

  let { change, rejected = [] } = $derived({ ...view.finding.review });
  let isWritten = $derived(Object.keys(view.fixed_files).length > 0);
</script>

{#if change}
  <details open={isOpen}>
    <summary>{texts.testedFix} <span lang="en"><Prose text={change.what} /></span></summary>
    {#if isWritten}<Diff {files} fixed={view.fixed_files} />
    {:else}
      {#each change.edits ?? [] as { path, yaml }, place (place)}<pre
          class="mono">{`# ${path.join(".")}\n${yaml}`}</pre>{/each}
    {/if}
    {#if change.costs.length > 0}<p class="muted">
        {texts.costs} <span lang="en"><Prose text={change.costs.join("; ")} /></span>
      </p>{/if}
    {#if change.assumes}<p class="muted">{texts.assumes} <span lang="en">{change.assumes}</span></p>{/if}
    {#if isWritten}<p><button class="primary" onclick={() => apply(view)}>{texts.applyFix}</button></p>{/if}
  </details>
{:else}
  {#if rejected.length > 0}<p class="muted">
      {texts.noRemedy}
      {texts.rejected} <span lang="en">{rejected.join("; ")}.</span>
    </p>{/if}
  {#if view.untested}<p class="muted">
      → {texts.untested}
      <Prose text={words(view.untested.text, view.untested)} />
    </p>{/if}
{/if}

<style>
  p,
  pre {
    margin: 0.2rem 0;
  }
  pre {
    padding: 0.3rem 0.6rem;
    background: var(--wash);
    white-space: pre-wrap;
  }
  summary {
    padding-block: 0.15rem;
    color: var(--accent);
    cursor: pointer;
  }
</style>
