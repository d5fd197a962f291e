<script lang="ts">
  /** Below the services: how nodes are grouped, what is free, and what is not shown. */

  import { bytes, cpus } from "../../messages/format";
  import { capacity } from "../../picture/overview/capacity";
  import { labelOf, ROLE } from "../../picture/overview/groups";
  import type { Overview } from "../../picture/overview/overview.svelte";
  import { texts } from "../../messages/overview";
  import { largest } from "../../picture/overview/words";

  let { overview }: { overview: Overview } = $props();

  let { sight, nodes, keys } = $derived(overview);
  let sum = $derived(capacity(nodes));
  let remarks = $derived([
    sum.closedCount > 0 && texts.notCounted(sum.closedCount),
    !sight.hasReservations && texts.unreserved,
    largest(sum),
  ]);

  /** Escape goes back in the overview, except in menus, dialogs and fields, which have their own use for the key. */
  function onkeydown({ key, target }: KeyboardEvent) {
    if (key !== "Escape") return;

    const controls = "dialog, [role=menu], textarea, input:not([type=range]), [contenteditable]";
    const isInControl = target instanceof Element && target.closest(controls);
    if (!isInControl) overview.back();
  }
</script>

<svelte:window {onkeydown} />

{#if keys.length > 0 || overview.hasCapacity}
  <div class="overview bar">
    {#if keys.length > 0}
      <label>
        <span class="muted">{texts.groupBy}</span>
        <select value={overview.key} onchange={(event) => (overview.wanted = event.currentTarget.value)}>
          <option value="">{texts.ungrouped}</option>
          {#each keys as key (key)}<option value={key}>{key === ROLE ? texts.role : labelOf(key)}</option>{/each}
        </select>
      </label>
    {/if}
    {#if overview.hasCapacity}
      <p class="capacity" title={texts.freeAbout}>
        <span class="muted">{texts.freeTitle}</span>
        {#if !sight.knowsFree}
          {texts.unknown}
        {:else if sum.openCount === 0}
          {texts.noneOpen}
        {:else}
          {texts.freeOf(cpus(sum.cpu.free), cpus(sum.cpu.all))} CPU,
          {texts.freeOf(bytes(sum.memory.free), bytes(sum.memory.all))}
          <span class="muted">{["", ...remarks.filter(Boolean)].join(" · ")}</span>
        {/if}
      </p>
    {/if}
  </div>
{/if}
{#if sight.facts.lacks_details}
  <p class="overview muted">{sight.facts.lacks_updates ? texts.updatesLeftOut : texts.marksLeftOut}</p>
{/if}

<style>
  .overview {
    margin: 0.5rem 0 0;
    font-size: 0.93em;
    font-variant-numeric: tabular-nums;
  }
  .bar {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 1rem;
  }

  label {
    white-space: nowrap;
  }
  select {
    max-width: 11rem;
    padding-block: 0.15rem;
  }
  .capacity {
    flex: 1 1 20rem;
    margin: 0;
  }
</style>
