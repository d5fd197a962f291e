<script lang="ts">
  /** A sentence in which each name has the colour of its node or its service. */
  import type { Message } from "../core";
  import { colour } from "../picture/palette";
  import type { Player } from "../simulation/player.svelte";
  import { nodeLook } from "../simulation/standing";
  import { argumentTexts, sentence } from "./sentences";

  let { player, message }: { player: Player; message: Message } = $props();

  const NODE_COLOURS: Record<string, string> = {
    drain: "var(--drain-line)",
    pause: "var(--pause)",
    down: "var(--down)",
  };

  let names = $derived(new Set(argumentTexts(message)));

  function colourOf(name: string): string | undefined {
    const { view, loop, serviceNames } = player;
    if (!view || !names.has(name)) return undefined;
    const node = view.nodes.findLast((one) => one.name === name);
    if (node)
      return NODE_COLOURS[nodeLook(node, view.cuts)] ?? (loop?.leader === node.id ? "var(--good)" : "var(--muted)");
    const service = [...serviceNames].findLast(([, own]) => own === name.split(".")[0]);
    return service && colour(service[0]);
  }
</script>

{#each sentence(message).split(/(`[^`]*`|\w(?:[\w.-]*\w)?)/) as part, place (place)}{@const own =
    colourOf(part)}{#if own}<span class="thing" style:--colour={own}>{part}</span>{:else if /^`.*`$/.test(part)}<code>
      {part.slice(1, -1)}
    </code>{:else}{part}{/if}{/each}

<style>
  /* The colours of services are too light for letters, so those get some ink. */
  .thing {
    display: inline-block;
    padding-inline: 0.15em;
    border-radius: 0.25em;
    background: color-mix(in srgb, var(--colour) 13%, transparent);
    color: color-mix(in srgb, var(--colour) 52%, var(--ink));
    line-height: 1.2;
  }
  code {
    font: max(var(--least), 0.92em) var(--mono);
  }
</style>
