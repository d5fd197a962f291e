<script lang="ts">
  /** The list of services, and the buttons that add to the swarm. */
  import { at, remove } from "../../build/actions";
  import type { ServiceView } from "../../core";
  import { t } from "../../messages";
  import { texts } from "../../messages/mechanism";
  import type { Player } from "../../simulation/player.svelte";
  import { NO_TASKS, tally } from "../../simulation/standing";
  import Capacity from "./Capacity.svelte";
  import Finder from "./Finder.svelte";
  import Remarks from "./Remarks.svelte";
  import Service from "./Service.svelte";

  interface Props {
    player: Player;
    /** Whether the buttons are left out, as in the first minute. */
    isBrief: boolean;
    prefill: (line: string) => void;
  }
  let { player, isBrief, prefill }: Props = $props();

  let { overview, sight, canChange } = $derived(player);
  let tallies = $derived(tally(player.view, player.tasks));

  /** A service that was removed by click, as long as nothing was done after that. */
  let removed = $state.raw<{ name: string; after: number } | null>(null);

  async function takeAway(service: ServiceView) {
    await player.type(at(remove(service), player.manager, player.machine));
    removed = { name: service.name, after: player.changes };
  }

  async function add(kind: "service" | "node" | "zone") {
    const { openForm, nodeForm, serviceForm, zoneForm } = await import("../../build");
    const { view } = player;
    if (!view) return;

    if (kind === "service") await openForm(player, serviceForm(view), prefill);
    else await openForm(player, kind === "node" ? nodeForm(view) : zoneForm(view));
  }
</script>

<Finder {overview} />
<ul class="services" aria-label={t.services}>
  {#each overview.found as service (service.id)}
    <Service
      {player}
      {service}
      {isBrief}
      {prefill}
      counts={tallies.get(service.id) ?? NO_TASKS}
      onremove={() => takeAway(service)}
    />
  {/each}
  {#if removed && removed.after === player.changes}
    <li>
      <span role="status">{t.removed(removed.name)}</span>
      <button class="outlined" onclick={() => player.type("undo")}>{t.undo}</button>
    </li>
  {/if}
</ul>

{#if !isBrief}
  <p class="link-row">
    <button class="link" disabled={!canChange} onclick={() => add("service")}>{t.newService}</button>
    {#if player.canAddNodes}
      <button class="link" disabled={!canChange} onclick={() => add("node")}>{t.newNode}</button>
      <button class="link" disabled={!canChange} onclick={() => add("zone")}>{t.newZone}</button>
    {/if}
  </p>
{/if}

<!-- What happens and why is the exercise of a lesson. -->
{#if !player.isLesson}<Remarks {player} {isBrief} />{/if}

{#if sight.facts.networks.length > 0}
  <p class="networks">
    <span class="muted">{texts.networks}</span>
    {#each sight.facts.networks as { name, subnet } (name)}
      {@const isMarked = sight.network === name}
      <button
        class="outlined"
        aria-pressed={isMarked}
        title={texts.networkAbout}
        onclick={() => (sight.network = isMarked ? null : name)}
      >
        {name} <span class="muted">{subnet}</span>
      </button>
    {/each}
  </p>
{/if}
<Capacity {overview} />

<style>
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .networks {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.3em 0.5em;
    font-size: 0.93em;
  }
  .networks button {
    padding-block: 0.15em;
    border-radius: 1em;
  }
  [aria-pressed="true"] {
    border-color: var(--accent);
    box-shadow: inset 0 0 0 1px var(--accent);
  }
</style>
