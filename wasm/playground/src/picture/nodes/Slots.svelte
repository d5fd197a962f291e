<script lang="ts">
  /** What the leader wants: a slot for each replica, filled as far as it has heard. */
  import type { ReplicaSlotState, ServiceSlots } from "../../core";
  import { colour } from "../palette";
  import Glyph from "../Glyph.svelte";
  import type { Player } from "../../simulation/player.svelte";
  import type { Look } from "../../simulation/tasks";
  import { texts } from "../texts";

  /** `count` is how many services have room. Those that are changing get it first. */
  let { player, count }: { player: Player; count: number } = $props();

  /** More slots than these are the segments of a bar. */
  const NUMBERED_COUNT_MAX = 8;
  const LOOKS: Record<ReplicaSlotState, Look | null> = {
    empty: null,
    pending: "waiting",
    starting: "preparing",
    running: "running",
  };

  const isChanging = ({ slots, old_tasks }: ServiceSlots) =>
    old_tasks !== null || slots.some((one) => one.state !== "running");
  let all = $derived(player.loop?.services ?? []);
  let shown = $derived(
    all
      .toSorted((a, b) => Number(isChanging(b)) - Number(isChanging(a)))
      .slice(0, count)
      .sort((a, b) => a.service - b.service),
  );
  let numbers = $derived(new Map(player.tasks.map((one) => [one.id, one.slot])));

  const summary = ({ slots }: ServiceSlots) =>
    [...new Set(slots.map((one) => one.state))]
      .map((state) => `${slots.filter((one) => one.state === state).length} ${texts.slots[state]}`)
      .join(", ");
</script>

{#each shown as own (own.service)}
  {@const isBar = own.slots.length > NUMBERED_COUNT_MAX}
  {@const old = new Set<number | null>(own.old_tasks)}
  <div class="replicas" style:--service={colour(own.service)}>
    <span class="caption">{texts.wants(own.slots.length, player.serviceNames.get(own.service) ?? "")}</span>
    {#if own.slots.length > 0}
      <span class="places" class:segments={isBar} role="img" aria-label={summary(own)} title={summary(own)}>
        {#each own.slots as { task, state }, index (task ?? `empty ${index}`)}
          {@const look = LOOKS[state]}
          <span
            class="replica {state}"
            class:outdated={old.has(task)}
            data-slot={task}
            data-number={numbers.get(task ?? -1) || undefined}
          >
            {#if look && !isBar}<Glyph {look} colour="inherit" />{/if}
          </span>
        {/each}
      </span>
    {/if}
    {#if own.slots.some(({ task, state }) => state === "running" && !player.running.has(task ?? -1))}
      <span class="caption stale">{texts.lastHeard}</span>
    {/if}
    {#if own === shown.at(-1) && all.length > count}<span title={texts.moreServices(all.length - count)}>…</span>{/if}
  </div>
{/each}

<style>
  .replicas {
    display: flex;
    flex: 1 1 auto;
    align-items: center;
    gap: 0.5em;
    min-width: 0;
    padding-right: 0.4em;
    color: var(--muted);
    font-size: max(var(--least), 0.85em);
    line-height: 1.4;
  }
  .caption {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .stale {
    flex-shrink: 1000;
    color: var(--drain);
  }
  .places {
    display: flex;
    gap: 0.2em;
  }
  .replica {
    display: flex;
    align-items: center;
    height: 1.4em;
    min-width: 1.4em;
    padding: 0 0.12em;
    border: 1px solid var(--line-strong);
    border-radius: 0.3em;
    color: var(--service);
  }
  .replica:not(.running) {
    border: 1px dashed var(--ink);
  }
  :global(.animated) .replica:not(.running) {
    animation: appear 0.6s;
  }
  .replica[data-number]::after {
    content: attr(data-number);
    padding-inline: 0.1em;
    color: var(--ink);
  }
  .outdated {
    color: var(--outdated);
  }
  .outdated :global(i) {
    border-radius: 12%;
  }
  .segments {
    flex: 1 0 8em;
    gap: min(2px, 0.08%);
  }
  .segments .replica {
    flex: 1;
    min-width: 0;
    height: 1em;
    padding: 0;
    border: 0;
    border-radius: 0;
    box-shadow: inset 0 0 0 1px;
  }
  .segments .running {
    background: currentColor;
  }
  .segments .outdated {
    height: 0.5em;
    align-self: center;
  }
  .segments .replica::after {
    display: none;
  }
  /* A narrow card has no room for the numbers. */
  @container (max-width: 24em) {
    .replica::after {
      display: none;
    }
  }
  @container (max-width: 18em) {
    .places {
      font-size: 0.6em;
    }
  }
  @keyframes appear {
    from {
      scale: 0;
    }
  }
</style>
