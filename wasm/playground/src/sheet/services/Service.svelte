<script lang="ts">
  /** One service: its versions, where it may run, and what is wrong with it. A click on its name explains it. */
  import { entrance, perform, scale } from "../../build/actions";
  import type { ServiceView } from "../../core";
  import { frame } from "../../frame/state.svelte";
  import { t } from "../../messages";
  import { clock } from "../../messages/format";
  import Glyph from "../../picture/Glyph.svelte";
  import type { Player } from "../../simulation/player.svelte";
  import { isJob, type Tally } from "../../simulation/standing";
  import { withoutDigest } from "../../simulation/versions";
  import MenuButton from "../../widgets/MenuButton.svelte";
  import { placementWords } from "./placement";
  import Update from "./Update.svelte";
  import Where from "./Where.svelte";

  interface Props {
    player: Player;
    service: ServiceView;
    counts: Tally;
    isBrief: boolean;
    prefill: (line: string) => void;
    onremove: () => void;
  }
  let { player, service, counts, isBrief, prefill, onremove }: Props = $props();

  /** Among more services, all but the selected one take a single line. */
  const OPEN_COUNT_MAX = 3;

  let { view, overview, canChange } = $derived(player);
  let { id, name, replicas } = $derived(service);
  let isSelected = $derived(overview.selected?.id === id);
  let isOpen = $derived(isSelected || (view?.services.length ?? 0) <= OPEN_COUNT_MAX);

  let update = $derived(player.sight.facts.updates.find((running) => running.service === id));
  let preferences = $derived(player.loop?.services.find((slots) => slots.service === id)?.spread ?? []);
  let spread = $derived(preferences.map((label) => label.replace(/^node\.labels\./, "")));
  let image = $derived(withoutDigest(service.image));
  let oldImage = $derived(player.replacedImage(id));
  let address = $derived(isOpen ? entrance(service, view, player.tasks) : "");
  let lowest = $derived(player.series.find((series) => series.id === id)?.lowest);

  let wanted = $derived(replicas ?? service.wanted);
  let alive = $derived(isJob(service) ? counts.alive : service.alive);
  let isShort = $derived.by(() => {
    if (isJob(service)) return counts.failed > 0 && alive + counts.complete === 0;
    return alive + counts.stopping < wanted;
  });
  /** The count is left out where the slots in the picture say enough: if all is well, or an update is under way. */
  let showsCount = $derived(isSelected || isJob(service) || (alive !== wanted && (!update || update.is_paused)));
  let count = $derived.by(() => {
    const running = isJob(service) ? t.jobTasks(alive, counts.complete, counts.failed) : t.runningOf(alive, wanted);
    return counts.stopping > 0 ? `${running} ${t.stillStopping(counts.stopping)}` : running;
  });

  function sendRequest() {
    frame.openConsole();
    perform(player, `curl ${address}`);
  }
</script>

{#snippet version(shown: string)}
  <span><Glyph look="running" {...player.liveryOfImage(id, shown)} /> <code>{shown}</code></span>
{/snippet}

{#snippet scaler(sign: string, label: string, target: number)}
  {@const line = scale(service, Math.max(0, target))}
  <button
    class="outlined"
    disabled={target < 0 || !canChange}
    aria-label={label}
    title={line}
    onclick={() => perform(player, line)}
  >
    {sign}
  </button>
{/snippet}

<li class:open={isOpen} class:selected={isSelected}>
  <div class="title">
    <button
      class="pick clipped"
      aria-pressed={isSelected}
      title={overview.hint}
      onclick={() => overview.toggle(service)}
    >
      {#if !isOpen}<Glyph look="running" {...player.liveryOfImage(id, image)} />{/if}
      <strong>{name}</strong>
    </button>
    {#if !isBrief && view}
      <MenuButton label={t.changeService(name)} isLink>
        {t.change}
        {#snippet menu(onclose)}
          {#await import("../../build/ServiceMenu.svelte") then { default: ServiceMenu }}
            <ServiceMenu {player} {view} {service} edit={prefill} {onremove} {onclose} />
          {/await}
        {/snippet}
      </MenuButton>
    {/if}
  </div>

  {#if isOpen}
    <p class="versions">
      {#if oldImage && oldImage !== image}{@render version(oldImage)} →{/if}
      {@render version(image)}
      {#each isBrief ? [] : service.ports as port, index (index)}
        {@const served = entrance(service, view, player.tasks, [port])}
        {#if served}
          <button class="link mono" title={t.browse(served)} onclick={() => (player.visit = { address: served })}>
            {port}
          </button>
        {:else}
          <span class="mono muted">{port}</span>
        {/if}
      {/each}
    </p>
    {#if service.constraints.length > 0}<p class="muted">{service.constraints.map(placementWords).join(" · ")}</p>{/if}
    {#if spread.length > 0}
      {#await import("../../build/texts") then { texts }}<p class="muted">{texts.isSpreadBy(spread)}</p>{/await}
    {/if}
  {/if}

  <p
    class="count"
    class:short={isShort}
    class:none={isShort && alive === 0}
    class:hidden={!showsCount}
    title={isJob(service) ? t.jobTasksAbout : undefined}
  >
    {count}
  </p>
  <!-- Without a leader, docker reports nothing. -->
  {#if showsCount && alive < counts.listed && canChange}
    <p class="muted"><span>{t.unnoticed(counts.listed)}</span>{t.unnoticedWhy}</p>
  {/if}

  {#if update}
    <Update {player} {update} />
  {:else if service.update && service.update !== "completed"}
    <p class="muted" title={service.update_message}>{t.update(service.update.replaceAll("_", " "))}</p>
  {/if}

  {#if isSelected}
    <p class="acts">
      {#if replicas !== null}
        {@render scaler("−", t.fewerReplicas(name), replicas - 1)}
        {@render scaler("+", t.moreReplicas(name), replicas + 1)}
      {/if}
      {#if address}
        <button class="outlined" aria-label={t.askService(name)} title="curl {address}" onclick={sendRequest}>
          {t.ask}
        </button>
      {/if}
    </p>
    <Where {overview} />
    {#if lowest && lowest.at_ns <= (player.frame?.now ?? 0)}
      {@const { available, at_ns } = lowest}
      <p>
        <button class="link" title={t.fewestAbout} onclick={() => player.clock.seek(at_ns)}>
          {t.fewest(available, clock(at_ns))}
        </button>
      </p>
    {/if}
    {#await import("../Explanation.svelte") then { default: Explanation }}
      <Explanation {player} kind="service" {name} />
    {/await}
  {/if}
</li>

<style>
  li {
    position: relative;
    padding-block: 1px;
  }
  .open {
    margin-bottom: 0.5rem;
    padding: 0.55rem 1rem 0.65rem;
    border: 1px solid var(--line);
    border-radius: 10px;
  }
  .selected {
    border-color: var(--accent);
  }
  .title {
    display: flex;
    justify-content: space-between;
    gap: 0.5rem;
  }
  .pick {
    min-height: 24px;
    padding: 0;
    font-size: 1.07em;
  }
  p {
    margin: 0.2rem 0 0;
    font-size: 0.93em;
  }
  .versions,
  .acts {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.6em;
  }
  code {
    font: 1.05em var(--mono);
  }
  .short {
    color: var(--drain);
    font-weight: 600;
  }
  .none {
    color: var(--down);
  }
  .acts button {
    margin-block: 0.2rem;
    padding-block: 0.15rem;
  }
</style>
