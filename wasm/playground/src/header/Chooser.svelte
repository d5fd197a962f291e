<script lang="ts">
  /** The title of what is open. A native select lies over it, and lists the examples and the user's works. */
  import { OWN, PAGE } from "../examples/scenarios";
  import { t } from "../messages";
  import { painted } from "../simulation/sim";
  import { labelOf } from "../works/labels";
  import type { Opened } from "../works/opened.svelte";
  import type { Work } from "../works/works";

  let { opened, title, isQuestion }: { opened: Opened; title: string; isQuestion: boolean } = $props();

  /** So many works stand before the scenarios of the project, and older ones after them. */
  const RECENT_COUNT = 12;

  let { name: chosen, works: userWorks } = $derived(opened);

  /** A closed select shows one entry, but the browser lays out all. So the others come after the first picture. */
  let topics = $state.raw<typeof import("../examples/topics").menu>([]);
  void painted.then(() => import("../examples/topics")).then(({ menu }) => (topics = menu));
</script>

{#snippet works(listed: Work[])}
  {#if listed.length > 0}
    <optgroup label={t.ownScenario}>
      {#each listed as work (work.id)}<option value={OWN + work.id}>
          {labelOf(work, userWorks)}
        </option>{/each}
    </optgroup>
  {/if}
{/snippet}

<div>
  <h2 class="clipped" class:question={isQuestion}>{title || t.untitled}</h2>
  <select
    aria-label={t.scenarios}
    value={chosen}
    onchange={({ currentTarget }) => currentTarget.value !== OWN && opened.open(currentTarget.value)}
  >
    {#if chosen === OWN}<option value={OWN}>{title || t.ownScenario}</option>{/if}
    {@render works(userWorks.slice(0, RECENT_COUNT))}
    {#if topics.length === 0 && !chosen.startsWith(OWN) && !chosen.startsWith(PAGE)}
      <option value={chosen}>{title}</option>
    {/if}
    <optgroup label={t.tour.group}>
      {#each Object.entries(t.pages) as [name, label] (name)}<option value={PAGE + name}>{label}</option>{/each}
    </optgroup>
    {#each topics as { topic, entries } (topic)}
      <optgroup label={t.topics[topic]}>
        {#each entries as entry (entry.name)}<option value={entry.name}>{entry.title}</option>{/each}
      </optgroup>
    {/each}
    {@render works(userWorks.slice(RECENT_COUNT))}
  </select>
</div>

<style>
  div {
    position: relative;
    display: flex;
    align-items: center;
    gap: 0.4rem;
    min-width: 0;
    height: 30px;
    margin-right: auto;
    border-radius: 5px;
  }
  div::after {
    content: "▾" / "";
    color: var(--muted);
  }
  div:has(:focus-visible) {
    outline: 2px solid var(--accent);
  }
  h2 {
    color: inherit;
    font-size: 1.07rem;
    font-weight: 400;
  }
  .question {
    font-size: clamp(14px, 1.25cqw, 24px);
    font-weight: 700;
  }
  select {
    position: absolute;
    inset: 0;
    width: 100%;
    opacity: 0;
    cursor: pointer;
  }
</style>
