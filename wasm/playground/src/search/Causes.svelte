<script lang="ts">
  /** The failures that break something, the worst first. */
  import type { CauseView, Sheet } from "../core";
  import { words } from "../messages";
  import Prose from "../parts/Prose.svelte";
  import { texts } from "./texts";

  interface Props {
    sheet: Sheet;
    causes: CauseView[];
    watch: (promise: number, way: number, what: string) => void;
  }
  let { sheet, causes, watch }: Props = $props();

  /** So many causes, and effects of each, are shown at first. */
  const CAUSE_COUNT = 4;
  const EFFECT_COUNT = 3;

  let isWhole = $state(false);
  let opened = $state<boolean[]>([]);
</script>

<p>{texts.worstFirst}</p>
<ol class="causes">
  {#each isWhole ? causes : causes.slice(0, CAUSE_COUNT) as { what, effects }, index (index)}
    <li>
      <strong>{what.code === "check.nothing" ? texts.withoutFailure : texts.cause(words(what.text, what))}</strong>
      <ul>
        {#each opened[index] ? effects : effects.slice(0, EFFECT_COUNT) as { promise, way, fault, cost } (promise)}
          {@const broken = sheet.promises[promise]}
          {@const how = words(fault.text, fault)}
          <li class="effect">
            <span>
              <span class="trouble" aria-hidden="true">✗</span>
              <Prose text={words(broken?.promise ?? "", broken?.message)} />
            </span>
            <span>
              {words(cost.text, cost)}
              {#if fault.text !== what.text}<span class="muted">({how})</span>{/if}
            </span>
            <button class="outlined" aria-label={texts.watchAbout(how)} onclick={() => watch(promise, way, how)}>
              {texts.watch}
            </button>
          </li>
        {/each}
        {#if !opened[index] && effects.length > EFFECT_COUNT}
          <li>
            <button class="muted" onclick={() => (opened[index] = true)}>
              {texts.moreEffects(effects.length - EFFECT_COUNT)}
            </button>
          </li>
        {/if}
      </ul>
    </li>
  {/each}
</ol>
{#if !isWhole && causes.length > CAUSE_COUNT}
  <p>
    <button class="outlined" onclick={() => (isWhole = true)}>{texts.showMore(causes.length - CAUSE_COUNT)}</button>
  </p>
{/if}

<style>
  .causes > li {
    padding: 0.4rem 0;
    border-top: 1px solid var(--line);
  }
  ul {
    font-size: 13px;
  }
  .effect {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr) auto;
    gap: 0 1rem;
    align-items: baseline;
    padding: 0.1rem 0;
  }
  @media (max-width: 700px) {
    .effect {
      grid-template-columns: minmax(0, 1fr) auto;
      padding: 0.3rem 0;
    }
    .effect > span {
      grid-column: 1;
    }
    .effect button {
      grid-area: 1 / 2;
    }
  }
</style>
