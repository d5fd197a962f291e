<script lang="ts">
  /** The lines above the picture: how nodes are grouped, what is free, and what is not shown. */
  import { untrack } from "svelte";
  import { bytes, cpus } from "../../messages/format";
  import { capacity } from "../../picture/overview/capacity";
  import { labelOf, ROLE } from "../../picture/overview/groups";
  import type { Overview } from "../../picture/overview/overview.svelte";
  import { texts } from "../../messages/overview";
  import { largest } from "../../picture/overview/words";

  let { overview }: { overview: Overview } = $props();

  let { player, sight, nodes, keys } = $derived(overview);
  let sum = $derived(capacity(nodes));
  let remarks = $derived([
    sum.closedCount > 0 && texts.notCounted(sum.closedCount),
    !sight.hasReservations && texts.unreserved,
    largest(sum),
  ]);

  // A search that was meant for one scenario would hide the services of the next.
  $effect(() => {
    void player.yaml;
    untrack(() => overview.search(""));
  });

  /** Menus, dialogs and other fields have their own use for the key. */
  function onkeydown({ key, target }: KeyboardEvent) {
    const others = "dialog, [role=menu], textarea, input:not([type=range]), [contenteditable]";
    if (key === "Escape" && !(target instanceof Element && target.closest(others))) overview.back();
  }
</script>

<svelte:window {onkeydown} />

{#if keys.length > 0 || overview.hasCapacity}
  <div class="overview bar" class:short={!overview.hasCapacity}>
    {#if keys.length > 0}
      <label>
        <span class="muted">{texts.groupBy}</span>
        <select value={overview.key} onchange={(it) => (overview.wanted = it.currentTarget.value)}>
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
    margin: 0;
    padding: 0.15rem 0.9rem 0.1rem 1.25rem;
    font-size: 12px;
    font-variant-numeric: tabular-nums;
  }
  .bar {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 1rem;
  }
  /* By itself, the select has room in the line above. */
  @media (min-width: 1000.1px) {
    :global(html:not(.whole, .embedded) .folded:not(.reading, .reviewing)) .short {
      position: absolute;
      top: 0.6rem;
      left: 14rem;
    }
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
