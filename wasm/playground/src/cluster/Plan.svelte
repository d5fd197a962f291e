<script lang="ts">
  /** `swarmlab plan` in a dialog. */
  import { untrack } from "svelte";
  import type { DocumentView } from "../core";
  import { t } from "../messages";
  import { saveText } from "../works/save";
  import Report from "./Report.svelte";
  import { texts } from "./texts";

  interface Props {
    /** The name of the stack that is proposed. */
    proposedStack: string;
    ask: (stack: string, prune: boolean) => Promise<DocumentView>;
    ondeploy: (stack: string, prune: boolean) => void;
    onclose: () => void;
  }
  let { proposedStack, ask, ondeploy, onclose }: Props = $props();

  let stack = $state(untrack(() => proposedStack));
  let prune = $state(false);
  let plan = $derived(ask(stack, prune));

  let dialog: HTMLDialogElement | undefined = $state();
  $effect(() => dialog?.showModal());

  function deploy() {
    dialog?.close();
    ondeploy(stack, prune);
  }
</script>

<dialog bind:this={dialog} {onclose} aria-label={texts.planTitle}>
  <h2>{texts.planTitle}</h2>
  <p class="options">
    <label>
      {texts.stack}
      <input class="mono" value={stack} onchange={(event) => (stack = event.currentTarget.value.trim())} />
    </label>
    <label><input type="checkbox" bind:checked={prune} /> {texts.prune}</label>
  </p>
  {#await plan}
    <p class="muted" role="status">{texts.planning}</p>
  {:then view}
    <Report {view} />
  {:catch error}
    <p class="trouble" role="alert">{String(error)}</p>
  {/await}
  <footer>
    <button class="primary" onclick={deploy}>{texts.deploy}</button>
    <button class="outlined" onclick={async () => saveText("plan.html", (await plan).html)}>{texts.saveReport}</button>
    <button class="outlined" onclick={() => dialog?.close()}>{t.dismiss}</button>
  </footer>
</dialog>

<style>
  dialog {
    width: min(58rem, calc(100cqw - 2rem));
    max-height: calc(100cqh - 3rem);
    /* Its options stay under the pointer when the plan gets another length. */
    margin-top: 1.5rem;
    padding-bottom: 0;
  }
  h2 {
    margin: 0;
  }
  .options {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0.4rem 1.5rem;
  }
  input.mono {
    width: 10rem;
    padding: 0.15rem 0.4rem;
    background: none;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
  }
  .trouble {
    color: var(--trouble);
  }
  footer {
    position: sticky;
    bottom: 0;
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem;
    padding: 0.6rem 0 1rem;
    background: var(--raised);
    border-top: 1px solid var(--line);
  }
</style>
