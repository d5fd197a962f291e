<script lang="ts">
  /** What `explain` prints about a service or a node. It runs in a copy of the swarm, and leaves no trace. */
  import { untrack } from "svelte";
  import { quoted } from "../build/commands";
  import type { Player } from "../simulation/player.svelte";
  import Prose from "../widgets/Prose.svelte";

  let { player, subject }: { player: Player; subject: string } = $props();

  /** While the swarm keeps changing, the explanation waits for it to rest this long. */
  const CALM_MS = 250;

  let text = $state("");
  let line = $derived(`explain ${quoted(subject)}`);

  $effect(() => {
    void [line, player.view, player.rows];
    let isCurrent = true;

    async function ask() {
      const printed = await player.sim.ask("peek", line, player.now);
      if (isCurrent) text = printed.trimEnd();
    }
    const timer = setTimeout(ask, untrack(() => text) ? CALM_MS : 0);

    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  });
</script>

<div class="explanation" lang="en">
  {#each text.split(/\n{2,}/) as paragraph, index (index)}
    <!-- The core indents its tables. -->
    {#if paragraph.startsWith(" ")}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <pre class="mono" tabindex="0">{paragraph}</pre>
    {:else}
      <p><Prose text={paragraph} /></p>
    {/if}
  {/each}
</div>

<style>
  p,
  pre {
    margin: 0.5rem 0 0;
  }
  p {
    white-space: pre-line;
  }
  pre {
    overflow-x: auto;
    color: var(--muted);
  }
</style>
