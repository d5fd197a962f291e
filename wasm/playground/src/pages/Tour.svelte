<script lang="ts">
  /** A page step by step: the words since the last block, and a button for the next. */
  import { t } from "../messages";
  import Content from "./Content.svelte";
  import { linesOf, type Reader } from "./reader.svelte";

  interface Props {
    reader: Reader;
    onlessons: () => void;
    onexperiments: () => void;
    onpage: (name: string) => void;
    onfiles: (files: File[]) => void;
  }
  let { reader, onlessons, onexperiments, onpage, onfiles }: Props = $props();

  let { next, page } = $derived(reader);
  let block = $derived(page.blocks[next]);
  const place = (index: number) => page.content.findIndex(({ tag, number }) => tag === "block" && number === index);
  let caption = $derived(page.content.slice(place(next - 1) + 1, block && place(next)));
  /** The user may have changed the cluster, so that the caption is not what happens. */
  let answer = $derived(reader.answers[reader.runs.at(-1)?.start ?? -1]);
  let chooser: HTMLInputElement | undefined = $state();
</script>

<section class="tour" aria-label={page.title}>
  <div class="caption" aria-live="polite">
    {#if answer?.hasFailed}<p class="failed">{answer.text}</p>{:else}<Content nodes={caption} />{/if}
  </div>
  <div class="acts">
    <!-- One button for all steps keeps the focus. -->
    <button class="primary" onclick={() => (block ? reader.run(next, block.node, linesOf(block)) : onlessons())}>
      {block?.label ?? t.tour.lessons}
    </button>
    {#if block}
      <code class="muted">{block.text}</code>
    {:else}
      <button class="outlined" onclick={onexperiments}>{t.tour.experiments}</button>
      <button class="outlined" onclick={() => onpage("course-day")}>{t.pages["course-day"]}</button>
      <button class="outlined" onclick={() => chooser?.click()}>{t.tour.own}</button>
      <input type="file" multiple hidden bind:this={chooser} onchange={() => onfiles([...(chooser?.files ?? [])])} />
    {/if}
    {#if next > 0}
      <span class="place muted">
        {block ? t.tour.step(next, page.blocks.length) : ""}
        <button onclick={() => reader.rewind(next - 1)}>{t.tour.back}</button>
      </span>
    {/if}
  </div>
</section>

<style>
  .tour {
    grid-area: tour;
    padding: 1.2rem max(20px, 50% - 480px) 1.1rem;
    border-bottom: 1px solid var(--line);
    background: var(--raised);
  }
  /* As high as the longest, so that the button stays under the pointer. */
  .caption {
    min-height: 2lh;
    font-size: 20px;
    line-height: 1.4;
  }
  .caption :global(p) {
    margin: 0;
  }
  .failed {
    color: var(--trouble);
    font-size: 14px;
  }
  .acts {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.5rem 0.8rem;
    margin-top: 0.8rem;
  }
  .acts > button {
    min-height: 42px;
    padding-inline: 1.1rem;
    border-radius: 8px;
    font-size: 15px;
  }
  .primary {
    font-weight: 600;
  }
  code {
    font: 14px var(--mono);
  }
  .place {
    margin-left: auto;
  }
  .place button {
    color: var(--accent);
  }
  @media (max-width: 1000px) {
    .tour {
      order: -2;
      padding-block: 0.8rem 0.5rem;
    }
  }
  @media (max-width: 640px) {
    .caption {
      min-height: 4lh;
      font-size: 16px;
    }
    .acts {
      align-content: start;
      min-height: 118px;
      row-gap: 0.35rem;
    }
    .acts > button {
      flex: 1 0 45%;
      padding-inline: 0.3rem;
      font-size: 14px;
    }
    code {
      flex: 1 0 100%;
      min-height: 2lh;
    }
  }
</style>
