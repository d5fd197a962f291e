<script lang="ts">
  /** The steps of the story that is watched. Each leads to its moment. */
  import type { StoryView } from "../core";
  import { words } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import Prose from "../widgets/Prose.svelte";
  import { operation } from "./stories";
  import { texts } from "./texts";

  let { story, player }: { story: StoryView; player: Player } = $props();

  let steps = $derived(story.steps.slice(1));
  let current = $derived(steps.findLastIndex((step) => step.at_ns <= player.now));
</script>

<span class="hidden">{texts.story}</span>
{#each steps as step, place (place)}
  <button
    class="outlined"
    aria-current={place === current ? "step" : undefined}
    onclick={() => player.clock.seek(step.at_ns)}
  >
    {place + 1}. <Prose text={operation(step)} />
  </button>
{/each}
{#if story.cost}<span class="cost">→ {words(story.cost.text, story.cost)}</span>{/if}

<style>
  [aria-current] {
    border-color: var(--accent);
    box-shadow: inset 0 0 0 1px var(--accent);
    font-weight: 600;
  }
  .cost {
    color: var(--trouble);
  }
</style>
