<script lang="ts">
  /** For each broken requirement, a change with which the same failures were tried again. */
  import { untrack } from "svelte";
  import type { CauseView, Sheet } from "../core";
  import { words } from "../messages";
  import Prose from "../parts/Prose.svelte";
  import type { Sim } from "../sim";
  import Change from "./Change.svelte";
  import { texts } from "./texts";

  interface Props {
    sheet: Sheet;
    causes: CauseView[];
    /** The worker that has found them. */
    sim: Sim;
    /** Whether the search is so small that remedies are tested unasked. */
    isSmall: boolean;
    apply: (yaml: string) => Promise<boolean>;
  }
  let { sheet, causes, sim, isSmall, apply }: Props = $props();

  /** As many as the core tests changes of the swarm for. */
  const COUNT_MAX = 3;

  let broken = $derived([...new Set(causes.flatMap(({ effects }) => effects.map(({ promise }) => promise)))]);

  async function test() {
    const worst = broken.slice(0, COUNT_MAX);
    const clients = await Promise.all(worst.map((promise) => sim.ask("clientRemedy", promise)));
    const trials = clients.includes(null) ? await sim.ask("remedies") : [];
    return worst.map((promise, place) => ({
      about: sheet.promises[promise],
      client: clients[place],
      trial: trials.find((one) => one.promise === promise),
    }));
  }

  let tested = $state.raw(untrack(() => (isSmall ? test() : null)));
  let isRefused = $state(false);
</script>

<section aria-label={texts.helps}>
  <h3>{texts.helps}</h3>
  {#if !tested}
    <p><button class="outlined" onclick={() => (tested = test())}>{texts.testRemedies}</button></p>
  {:else}
    {#await tested}
      <p class="muted">{texts.trying}</p>
    {:then all}
      {#each all as { about, client, trial }, place (place)}
        {#if about && all.length > 1}<p class="muted"><Prose text={words(about.promise, about.message)} />:</p>{/if}
        {#if client}
          {#if client.calls_lost_nodes}<p>{texts.callsLostNodes(client.client)}</p>{/if}
          <p>
            → <strong>{texts.carefulClient(client.retries, (client.check_every_ns ?? 0) / 1e9)}</strong>
            <span class="muted">{texts.tested} {texts.repeatable}</span>
          </p>
          <p>
            <button class="primary" onclick={async () => (isRefused = !(await apply(client.yaml)))}>
              {texts.apply}
            </button>
            {#if isRefused}<span class="trouble">{texts.notApplied}</span>{/if}
          </p>
        {:else}
          <Change {trial} proof={texts.tested} />
          {#if !trial?.found && about?.way_out}<p>
              {texts.untested}
              <Prose text={words(about.way_out, about.remedy)} />
            </p>{/if}
        {/if}
      {/each}
      {#if broken.length > COUNT_MAX}<p class="muted">{texts.onlyWorst(COUNT_MAX)}</p>{/if}
    {:catch why}
      <p class="trouble">{String(why)}</p>
    {/await}
  {/if}
</section>

<style>
  section {
    margin: 0.5rem 0;
    padding: 0.1rem 0.9rem;
    border-radius: 8px;
    background: var(--wash);
  }
  h3 {
    margin-top: 0.6rem;
    font-size: inherit;
  }
</style>
