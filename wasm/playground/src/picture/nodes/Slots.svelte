<script lang="ts">
  /** What the leader wants of a service: a slot for each replica, filled as far as it has heard. */
  import type { ReplicaSlotState } from "../../core";
  import type { Player } from "../../simulation/player.svelte";
  import type { Look } from "../../simulation/tasks";
  import Glyph from "../Glyph.svelte";
  import { placed } from "../place";
  import { texts } from "../texts";
  import type { FilledRack } from "./slots";

  let { player, filled }: { player: Player; filled: FilledRack } = $props();

  const LOOKS: Record<ReplicaSlotState, Look> = {
    empty: "stopped",
    pending: "waiting",
    starting: "starting",
    running: "running",
  };

  let { rack, service, slots } = $derived(filled);
  let { cell, columns } = $derived(rack.slots);
  let caption = $derived(texts.wants(slots.length, player.serviceNames.get(service) ?? ""));
  let update = $derived(player.sight.facts.updates.find((running) => running.service === service));
  let isRolledBack = $derived(player.view?.services.find(({ id }) => id === service)?.update === "rollback_completed");
  let isStale = $derived(slots.some(({ task, state }) => state === "running" && !player.running.has(task?.id ?? -1)));

  let summary = $derived(
    [...new Set(slots.map((slot) => slot.state))]
      .map((state) => `${slots.filter((slot) => slot.state === state).length} ${texts.slots[state]}`)
      .join(", "),
  );
</script>

<div class="replicas">
  <p {@attach placed(rack.caption)}>
    <span class="clipped" title={caption}>{caption}</span>
    {#if isStale}
      <span class="stale">{texts.lastHeard}</span>
    {:else if update?.is_paused}
      <b class="paused">{texts.paused}</b>
    {:else if isRolledBack}
      <b>{texts.isRolledBack}</b>
    {:else if update}
      <b>{(update.is_rollback ? texts.rolledBack : texts.updated)(update.done)}</b>
    {/if}
  </p>

  {#if slots.length > 0}
    <div
      class="slots"
      class:framed={rack.isFramed}
      role="img"
      aria-label={summary}
      title="{texts.about.slot} ({summary})"
      style:grid-template-columns="repeat({columns}, {cell.width}px)"
      style:grid-auto-rows="{cell.height}px"
      style:--glyph="{rack.isFramed ? 16 : cell.height * 0.82}px"
      {@attach placed(rack.slots)}
    >
      {#each slots as { task, state, predecessor }, index (index)}
        <span class="replica {state}">
          {#if predecessor && cell.width > cell.height}<Glyph look="running" {...player.liveryOf(predecessor)} />{/if}
          {#if task}
            {@const { colour, figure } = player.liveryOf(task)}
            <Glyph look={LOOKS[state]} {colour} {figure} />
          {/if}
        </span>
      {/each}
    </div>
  {/if}
</div>

<style>
  p {
    display: flex;
    flex-direction: column;
    justify-content: center;
    margin: 0;
    color: var(--muted);
    font-size: 13px;
    line-height: 15px;
    text-align: right;
    white-space: nowrap;
  }
  b {
    color: var(--ink);
  }
  .paused,
  .stale {
    color: var(--drain);
  }
  .slots {
    display: grid;
  }
  .replica {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 1px;
  }
  .framed .replica,
  .empty {
    margin: 1px;
    border: 1px dashed var(--ink);
    border-radius: 6px;
    background: var(--raised);
  }
  .framed .running {
    border: 1px solid var(--line-strong);
  }
</style>
