<script lang="ts">
  /** The goals of a lesson, and which of them will be reached as things are. */
  import type { Goal, GoalView } from "../core";
  import { texts } from "./texts";
  import { words } from "../messages";
  import Prose from "../widgets/Prose.svelte";

  let { names, goals }: { names: GoalView[]; goals: Goal[] | null } = $props();

  const SIGNS = { reached: "✓", open: "○", lost: "✗" };
</script>

<ul aria-label={texts.goalList}>
  {#each names as name, index (index)}
    {@const state = goals?.[index]?.state ?? "open"}
    <li>
      <span class="sign {state}" role="img" aria-label={texts.goalStates[state]}>{SIGNS[state]}</span>
      <span><Prose text={words(name.text, name.message)} /></span>
    </li>
  {/each}
</ul>

<style>
  ul {
    margin: 0.5rem 0;
    padding: 0;
    font-size: 13.5px;
  }
  li {
    display: flex;
    overflow-wrap: anywhere;
  }
  .sign {
    flex: 0 0 1.4em;
    color: var(--muted);
  }
  .reached {
    color: var(--good);
  }
  .lost {
    color: var(--trouble);
  }
</style>
