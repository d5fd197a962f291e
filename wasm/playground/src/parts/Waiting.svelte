<script lang="ts">
  import type { Player } from "../player.svelte";
  import { t } from "../messages";
  import { colour } from "../palette";
  import { isWanted, look, PENDING, taskName } from "../tasks";
  import Glyph from "./Glyph.svelte";
  /** Tasks without a node, each of which can be asked why. */
  let { player, count = 24 }: { player: Player; count?: number } = $props();

  let waiting = $derived(player.tasks.filter((task) => task.node === null && task.state <= PENDING && isWanted(task)));
  let services = $derived(player.serviceNames);
</script>

{#if waiting.length > 0}
  <span class="muted">{t.waitingTray}</span>
  {#each waiting.slice(0, count) as task (task.id)}
    {@const name = taskName(task, services)}
    <button
      class="mono"
      data-task={task.id}
      aria-pressed={player.selected === task.id}
      onclick={() => (player.selected = task.id)}
      title="{name} {t.looks[look(task)]}"
    >
      <Glyph look={look(task)} colour={colour(task.service)} />{name}
    </button>
  {/each}
  {#if waiting.length > count}<span class="muted">+{waiting.length - count}</span>{/if}
{/if}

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
