<script lang="ts">
  /** The tasks that a lesson wants in all, as empty places that fill. */

  import { colour } from "../picture/palette";
  import type { Player } from "../simulation/player.svelte";
  import { isLost } from "../simulation/standing";
  import { isWanted, RUNNING } from "../simulation/tasks";
  import { texts } from "../messages/mechanism";

  let { player }: { player: Player } = $props();

  /** More places than this are only counted. */
  const PLACE_COUNT_MAX = 12;

  function runningCount(serviceId: number | undefined): number {
    return player.tasks.filter((task) => {
      const host = player.view?.nodes.find((node) => node.id === task.node);
      return host && task.service === serviceId && task.state === RUNNING && isWanted(task) && !isLost(task, host);
    }).length;
  }

  let goals = $derived(
    player.wanted
      .filter((goal) => goal.node === null)
      .map(({ service, count }) => {
        const id = player.view?.services.find(({ name }) => name === service)?.id;
        const running = runningCount(id);
        return { service, count, running, tint: id === undefined ? "var(--muted)" : colour(id) };
      })
      .filter(({ count, running }) => count + running > 0),
  );
</script>

{#if goals.length > 0}
  <p class="wanted">
    <span class="muted">{texts.goal}</span>
    {#each goals as { service, count, running, tint }, index (index)}
      <span class="places" style:--tint={tint}>
        <span class="mono">{service}</span>
        {#each { length: Math.min(PLACE_COUNT_MAX, Math.max(count, running)) }, place (place)}
          <i class:filled={place < running} class:surplus={place >= count}></i>
        {/each}
        <span class="muted">{running > count ? texts.surplus(running - count) : texts.filled(running, count)}</span>
      </span>
    {/each}
  </p>
{/if}

<style>
  p,
  .places {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.3em;
  }
  p {
    gap: 0 0.9em;
    margin: 0.15em 0;
  }

  i {
    width: 1em;
    height: 1em;
    border: 1.5px dashed var(--muted);
    border-radius: 50%;
  }
  .filled {
    border: 0;
    background: var(--tint);
  }
  .surplus {
    background: linear-gradient(135deg, transparent 42%, var(--trouble) 0 58%, transparent 0);
    border: 1.5px solid var(--trouble);
  }
</style>
