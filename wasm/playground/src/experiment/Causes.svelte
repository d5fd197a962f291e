<script lang="ts">
  /** Below the script: the numbers that each variant sets, one cause of its outcome, and the doubts about the answers. */
  import { frame } from "../frame/state.svelte";
  import { t, words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import type { Experiment } from "./experiment.svelte";
  import Slider from "./Slider.svelte";
  import { texts } from "./texts";

  let { experiment }: { experiment: Experiment } = $props();

  /** The kinds of assumptions that can be the only reason for a good answer. */
  const CAVEATS = ["calls", "capacity", "unknown-tag", "well-known-image"];

  let { outcomes, columns } = $derived(experiment);
  let result = $derived(outcomes.isFinal && columns.every((column) => column.isAnswered) ? outcomes.result : null);
  let caveats = $derived(result?.verdict.assumed.filter(({ kind }) => CAVEATS.includes(kind)) ?? []);
  let numbers = $derived(experiment.numbers.filter(({ variant }) => variant < columns.length));
  let failedCount = $derived(result?.variants.flatMap((variant) => variant.failed).length ?? 0);

  /** Each cause once, with the names of the variants that have it. */
  let causes = $derived.by(() => {
    const namesByCause = new Map<string, string[]>();
    for (const column of result ? columns : []) {
      const cause = outcomes.cause(column.index);
      const text = cause && words(cause.text, cause);
      if (text) namesByCause.set(text, [...(namesByCause.get(text) ?? []), column.name]);
    }
    return [...namesByCause];
  });
</script>

{#each numbers as number, index (`${index} ${number.key}`)}
  <Slider {experiment} {number} />
{/each}

{#if causes.length > 0}
  <details>
    <summary class="link">{t.frame.why}</summary>
    {#each causes as [text, names] (text)}
      <p class="cause muted"><b>{names.join(", ")}:</b> <Prose {text} /></p>
    {/each}
  </details>
{/if}

{#if outcomes.failure}<p class="wrong" role="alert">{outcomes.failure}</p>{/if}
{#each caveats as { what, subjects, remedy }, index (index)}
  <p class="muted">{t.assumed}: <span lang="en"><Prose text="{what}: {subjects.join(', ')} → {remedy}" /></span></p>
{/each}

<p class="link-row">
  {#if failedCount > 0}
    <button class="link" onclick={() => frame.show("details")}>
      {texts.failed(failedCount)}
    </button>
  {/if}
  {#if result?.variants.some((variant) => variant.cut_short.length > 0)}
    <button class="link" onclick={() => frame.show("details")}>{texts.cutShort}</button>
  {/if}
</p>

<style>
  p {
    margin: 0.5rem 0 0;
    font-size: 0.93em;
  }
  summary {
    margin-top: 0.3rem;
    cursor: pointer;
  }
  .wrong {
    color: var(--trouble);
  }
</style>
