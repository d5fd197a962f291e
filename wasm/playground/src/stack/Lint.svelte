<script lang="ts" module>
  export function severityOf({ finding, is_minor }: FindingView) {
    if (finding.fails) return "error";
    return is_minor ? "info" : "warning";
  }
</script>

<script lang="ts">
  /** The findings of `lint`, a line each, the mistakes first. */
  import type { Snippet } from "svelte";
  import type { FindingView } from "../core";
  import { sentence } from "../narrator/sentences";
  import Prose from "../widgets/Prose.svelte";
  import { texts } from "../search/texts";

  interface Props {
    findings: FindingView[];
    /** The name of the file in the editor. */
    shownFile: string;
    reveal: (file: string, line: number) => void;
    remedy: Snippet<[FindingView]>;
  }
  let { findings, shownFile, reveal, remedy }: Props = $props();

  const MARKS = { error: "✗", warning: "!", info: "·" };

  let showsMinor = $state(false);
  let shown = $derived(findings.filter((view) => showsMinor || !view.is_minor));
</script>

<ol class="lint">
  {#each shown as view, index (index)}
    {@const { file, line } = view.finding.review ?? {}}
    {@const severity = severityOf(view)}
    <li>
      <b class={severity} role="img" aria-label={texts.severities[severity]}>{MARKS[severity]}</b>
      <div>
        {#if file && line}<button onclick={() => reveal(file, line)}>
            {file === shownFile ? texts.line(line) : `${file}:${line}`}
          </button>{/if}
        <span class="what"><Prose text={sentence(view.finding.message)} /></span>
        {@render remedy(view)}
      </div>
    </li>
  {/each}
</ol>
{#if shown.length < findings.length}
  <p>
    <button class="outlined" onclick={() => (showsMinor = true)}>
      {texts.showMinor(findings.length - shown.length)}
    </button>
  </p>
{/if}

<style>
  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-template-columns: 1.2rem minmax(0, 1fr);
    padding: 0.35rem 0;
    border-top: 1px solid var(--line);
  }
  .error {
    color: var(--trouble);
  }
  .warning {
    color: var(--drain);
  }
  li button {
    margin-right: 0.3rem;
    padding: 0;
    color: var(--accent);
    text-decoration: underline;
  }
</style>
