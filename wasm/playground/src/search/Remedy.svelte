<script lang="ts">
  /** A change against one broken requirement, with which the same failures were tried again. */
  import { untrack } from "svelte";
  import type { CheckRemedy, ClientRemedy, PromiseView } from "../core";
  import { words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import Change from "./Change.svelte";
  import { texts } from "./texts";

  interface Props {
    about: PromiseView | undefined;
    test: () => Promise<{ client: ClientRemedy | null; trial: CheckRemedy | undefined }>;
    /** Whether the search is so small that remedies are tested unasked. */
    isSmall: boolean;
    apply: (yaml: string) => Promise<boolean>;
  }
  let { about, test, isSmall, apply }: Props = $props();

  let tested = $state.raw(untrack(() => (isSmall ? test() : null)));
  let isRefused = $state(false);

  async function applyRemedy(yaml: string) {
    isRefused = !(await apply(yaml));
  }
</script>

{#if !tested}
  <p><button class="outlined" onclick={() => (tested = test())}>{texts.testRemedies}</button></p>
{:else}
  <div role="group" aria-label={texts.helps}>
    {#await tested}
      <p class="muted">{texts.trying}</p>
    {:then { client, trial }}
      {#if client}
        {#if client.calls_lost_nodes}<p>{texts.callsLostNodes(client.client)}</p>{/if}
        <p>
          → <strong>{texts.carefulClient(client.retries, (client.check_every_ns ?? 0) / 1e9)}</strong>
          <span class="muted">{texts.tested} {texts.repeatable}</span>
        </p>
        <p>
          <button class="primary" onclick={() => applyRemedy(client.yaml)}>{texts.apply}</button>
          {#if isRefused}<span class="trouble">{texts.notApplied}</span>{/if}
        </p>
      {:else}
        {#if trial}<Change {trial} proof={texts.tested} />{/if}
        {#if !trial?.found && about?.way_out}<p>
            → {texts.untested}
            <Prose text={words(about.way_out, about.remedy)} />
          </p>
        {:else if !trial}<p class="muted">{texts.noneTested}</p>{/if}
      {/if}
    {:catch error}
      <p class="trouble">{String(error)}</p>
    {/await}
  </div>
{/if}

<style>
  div {
    margin: 0.3rem 0;
    padding: 0.1rem 0.9rem;
    border-radius: 8px;
    background: var(--wash);
  }
</style>
