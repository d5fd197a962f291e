<script lang="ts">
  import type { Player } from "../../simulation/player.svelte";
  import { t } from "../../messages";
  import { colour } from "../palette";
  import { isWanted, lacksAddress, look, PENDING, taskName } from "../../simulation/tasks";
  import Glyph from "../Glyph.svelte";
  /** Tasks without a node, each of which can be asked why. */
  let { player, count = 24 }: { player: Player; count?: number } = $props();

  let waiting = $derived(player.tasks.filter((task) => task.node === null && task.state <= PENDING && isWanted(task)));
  /** A task that the scheduler has not refused is seen in its slot. */
  let hasSlots = $derived(!!player.loop?.services.length && player.loop.leader !== null);
  let trays = $derived([
    { title: t.waitingForAddress, tasks: waiting.filter(lacksAddress) },
    { title: t.waitingTray, tasks: waiting.filter((task) => !lacksAddress(task) && (task.isTroubled || !hasSlots)) },
  ]);
  let services = $derived(player.serviceNames);
</script>

{#each trays.filter(({ tasks }) => tasks.length > 0) as { title, tasks } (title)}
  <span class="muted">{title}</span>
  {#each tasks.slice(0, count) as task (task.id)}
    {@const name = taskName(task, services)}
    <button
      class="mono"
      data-task={task.id}
      aria-pressed={player.selected === task.id}
      onclick={() => (player.selected = task.id)}
      title="{name}: {title}"
    >
      <Glyph look={look(task)} colour={colour(task.service)} />{name}
    </button>
  {/each}
  {#if tasks.length > count}<span class="muted">+{tasks.length - count}</span>{/if}
{/each}

<style>
  span {
    padding: 0.1rem 0.45rem;
  }
  button {
    display: inline-flex;
    gap: 0.35rem;
    align-items: center;
  }
</style>
