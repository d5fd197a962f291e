<script lang="ts">
  /** The findings of the core's short report, in its order: what happens, why, and what helps. */
  import type { FindingView } from "../core";
  import { words } from "../messages";
  import { sentence } from "../narrator/sentences";
  import Prose from "../parts/Prose.svelte";
  import { texts } from "./texts";

  interface Props {
    findings: FindingView[];
    watch: (one: FindingView) => void;
    /** Writes the tested fix of a finding into the stack files. */
    apply?: (one: FindingView) => void;
    reveal?: (file: string, line: number) => void;
  }
  let { findings, watch, apply, reveal }: Props = $props();

  let isWhole = $state(false);
  let shown = $derived(findings.filter((one) => isWhole || !one.is_minor));
</script>

<ol class="findings">
  {#each shown as one, index (index)}
    {@const { message, fails, review } = one.finding}
    {@const { change, file, line, odds, rejected = [] } = review ?? {}}
    <li class:fails>
      <p class="what"><span aria-hidden="true">{fails ? "✗" : "!"}</span> <Prose text={sentence(message)} /></p>
      {#if one.cause}<p class="muted"><Prose text={sentence(one.cause)} /></p>{/if}
      {#if odds}<p class="muted">{texts.byChance(odds.broken, odds.runs)}</p>{/if}
      {#if change}
        <p>→ {texts.testedFix} <strong lang="en"><Prose text={change.what} /></strong></p>
        {#each change.edits ?? [] as { path, yaml }, place (place)}<pre class="mono"><span class="muted"
              ># {path.join(".")}</span
            >{`\n${yaml}`}</pre>{/each}
        {#if change.costs.length > 0}<p class="muted">
            {texts.costs} <span lang="en"><Prose text={change.costs.join("; ")} /></span>
          </p>{/if}
        {#if change.assumes}<p class="muted">{texts.assumes} <span lang="en">{change.assumes}</span></p>{/if}
      {:else}
        {#if rejected.length > 0}<p class="muted">
            {texts.noRemedy}
            {texts.rejected} <span lang="en">{rejected.join("; ")}.</span>
          </p>{/if}
        {#if one.untested && apply}<p class="muted">
            → {texts.untested}
            <Prose text={words(one.untested.text, one.untested)} />
          </p>{/if}
      {/if}
      <p class="buttons">
        {#if one.run}<button class="outlined" onclick={() => watch(one)}>{texts.watch}</button>{/if}
        {#if apply && Object.keys(one.fixed_files).length > 0}<button class="primary" onclick={() => apply(one)}>
            {texts.applyFix}
          </button>{/if}
        {#if reveal && file && line}<button class="place mono" onclick={() => reveal(file, line)}>
            {file}:{line}
          </button>{/if}
      </p>
    </li>
  {/each}
</ol>
{#if shown.length < findings.length}
  <p>
    <button class="outlined" onclick={() => (isWhole = true)}>{texts.showMinor(findings.length - shown.length)}</button>
  </p>
{/if}

<style>
  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    padding: 0.45rem 0;
    border-top: 1px solid var(--line);
  }
  li p,
  pre {
    margin: 0.25rem 0;
  }
  .what {
    font-size: 15px;
    font-weight: 600;
  }
  .what span {
    color: var(--drain);
  }
  .fails .what span {
    color: var(--trouble);
  }
  pre {
    padding: 0.3rem 0.6rem;
    background: var(--wash);
    white-space: pre-wrap;
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
  }
  .place {
    color: var(--accent);
  }
</style>
