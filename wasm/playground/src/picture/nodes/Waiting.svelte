<script lang="ts">
  /** Tasks without a node or an address, each of which can be asked why. */
  import { t } from "../../messages";
  import type { Player } from "../../simulation/player.svelte";
  import { isStuck, lacksAddress, taskName } from "../../simulation/tasks";
  import { textWidth } from "../../widgets/labels";
  import Glyph from "../Glyph.svelte";
  import { largest } from "../layout/blocks";
  import { TRAY_MARK_WIDTH, TRAY_REST_WIDTH } from "../layout/racks";

  let { player, width }: { player: Player; width: number } = $props();

  /** No tray is wide enough for more tasks, so the others need not be measured. */
  const COUNT_MAX = 10;

  let stuck = $derived(player.tasks.filter(isStuck));
  let shown = $derived.by(() => {
    const named = stuck.slice(0, COUNT_MAX).map((task) => ({ task, name: taskName(task, player.serviceNames) }));
    const taskWidth = TRAY_MARK_WIDTH + largest(named, ({ name }) => textWidth(name, 14, "mono"));
    return named.slice(0, Math.max(1, Math.floor((width - TRAY_REST_WIDTH) / taskWidth)));
  });
</script>

{#if stuck.length > 0}
  <p>{stuck.every(lacksAddress) ? t.waitingForAddress : t.waitingTray}</p>
  <div>
    {#each shown as { task, name } (task.id)}
      <button
        data-task={task.id}
        aria-pressed={player.selected === task.id}
        title="{name}: {lacksAddress(task) ? t.waitingForAddress : t.waitingTray}"
        onclick={() => player.selectTask(task.id)}
      >
        <Glyph look="waiting" {...player.liveryOf(task)} /><span class="clipped">{name}</span>
      </button>
    {/each}
    {#if stuck.length > shown.length}+{stuck.length - shown.length}{/if}
  </div>
{/if}

<style>
  p {
    margin: 0;
    color: var(--drain);
    font-size: 13px;
    font-weight: 600;
    line-height: 18px;
    white-space: nowrap;
  }
  div,
  button {
    display: flex;
    align-items: center;
  }
  button {
    --glyph: 16px;
    gap: 5px;
    min-width: 0;
    padding: 0 8px 0 0;
    font: 14px/24px var(--mono);
  }
</style>
