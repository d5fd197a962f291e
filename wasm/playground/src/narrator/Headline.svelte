<script lang="ts">
  /** A sentence of the core, in which each task and service wears its mark from the picture. */
  import type { Message } from "../core";
  import { language } from "../messages";
  import { forOneManager } from "../messages/words.en";
  import Glyph from "../picture/Glyph.svelte";
  import type { Livery } from "../picture/looks";
  import { hasSeveralManagers } from "../picture/nodes/status";
  import type { Player } from "../simulation/player.svelte";
  import { isWanted, look, taskName, type Look } from "../simulation/tasks";
  import { argumentTexts, clausesOf, sentence } from "./sentences";

  let { player, message }: { player: Player; message: Message } = $props();

  /** In these clauses a name means the task that ends. In all others it means the newest task of its slot. */
  const ENDINGS: Message["code"][] = [
    "narration.told_to_stop",
    "narration.given_up",
    "narration.failed",
    "timetable.told_to_stop",
    "timetable.stop",
    "timetable.fail",
    "timetable.rejected",
  ];

  let text = $derived(
    language === "en" && !hasSeveralManagers(player) ? forOneManager(sentence(message)) : sentence(message),
  );
  let names = $derived(new Set(argumentTexts(message)));
  let endingNames = $derived(argumentTexts(clausesOf(message).filter(({ code }) => ENDINGS.includes(code))));

  function markOf(name: string): (Livery & { look: Look }) | undefined {
    const service = player.view?.services.find((candidate) => candidate.name === name);
    if (service) return { look: "running", ...player.liveryOfImage(service.id, service.image) };

    const slot = Number(/\.(\d+)$/.exec(name)?.[1]);
    const tasks = player.tasks.filter((task) => task.slot === slot && taskName(task, player.serviceNames) === name);
    const task = tasks.findLast((candidate) => !endingNames.includes(name) || !isWanted(candidate));
    return task && { look: look(task), ...player.liveryOf(task) };
  }
</script>

{#each text.split(/(`[^`]*`|\w(?:[\w.-]*\w)?)/) as part, place (place)}
  {#if names.has(part)}
    {@const mark = markOf(part)}
    <span class="thing" class:long={part.length > 20} style:--colour={mark?.colour}>
      {#if mark}<Glyph {...mark} />{/if}{part}
    </span>
  {:else if /^`.*`$/.test(part)}
    <code>{part.slice(1, -1)}</code>
  {:else}{part}{/if}
{/each}

<style>
  /* The colours of services are too light for letters, so those get some ink. */
  .thing {
    color: color-mix(in srgb, var(--colour) 58%, var(--ink));
  }
  .thing:not(.long) {
    white-space: nowrap;
  }
  .thing :global(i) {
    margin-right: 0.25em;
  }
  code {
    font: max(12px, 0.92em) var(--mono);
  }
</style>
