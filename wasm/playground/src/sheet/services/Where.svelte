<script lang="ts">
  /** On which nodes the selected service runs. */
  import { onMount } from "svelte";
  import { isOver, isWanted, RUNNING, type Task } from "../../simulation/tasks";
  import { byName } from "../../picture/overview/groups";
  import type { Overview } from "../../picture/overview/overview.svelte";
  import { texts } from "../../messages/overview";

  let { overview }: { overview: Overview } = $props();

  /** More nodes are only counted. */
  const NAME_COUNT_MAX = 20;

  let line: HTMLElement | undefined = $state();
  let nodes = $derived(new Map(overview.nodes.map((node) => [node.id, node])));
  let tasks = $derived(overview.player.tasks.filter((task) => task.service === overview.selected?.id && !isOver(task)));

  /** The nodes of the tasks that pass a test; empty if none does. */
  function names(test: (task: Task, isLost: boolean) => boolean): string {
    const counts = new Map<string, number>();
    for (const task of tasks) {
      const node = nodes.get(task.node ?? -1);
      if (!node || !test(task, !node.is_up || node.state === "down")) continue;
      counts.set(node.name, (counts.get(node.name) ?? 0) + 1);
    }

    const labels = [...counts]
      .sort(([a], [b]) => byName(a, b))
      .map(([name, count]) => (count > 1 ? `${name} ×${count}` : name));
    const listed = labels.slice(0, NAME_COUNT_MAX).join(", ");
    const hiddenCount = labels.length - NAME_COUNT_MAX;
    return hiddenCount > 0 ? `${listed} ${texts.others(hiddenCount)}` : listed;
  }

  let running = $derived(names((task, isLost) => !isLost && task.state === RUNNING));
  let starting = $derived(names((task, isLost) => !isLost && task.state < RUNNING && isWanted(task)));
  let lost = $derived(names((_, isLost) => isLost));
  let waiting = $derived(tasks.filter((task) => task.node === null && isWanted(task)).length);

  // The row has grown, perhaps beyond the end of its list.
  onMount(() => line?.parentElement?.scrollIntoView({ block: "nearest" }));
</script>

<!-- Each word has a span, so that no line breaks at the hyphen in a name. -->
{#snippet words(text: string)}
  {#each text.split(" ") as word, index (index)}<span class="word">{`${word} `}</span>{/each}
{/snippet}

<span class="where" bind:this={line}>
  {@render words(running ? texts.runsOn(running) : texts.runsNowhere)}
  {#if starting}{@render words(texts.startsOn(starting))}{/if}
  {#if lost}<span class="trouble">{@render words(texts.lastSeenOn(lost))}</span>{/if}
  {#if waiting > 0}<span class="trouble">{texts.waiting(waiting)}</span>{/if}
</span>

<style>
  .where {
    font-size: 0.93em;
  }
  .word {
    display: inline-block;
    white-space: pre-wrap;
  }
  .trouble {
    color: var(--trouble);
  }
</style>
