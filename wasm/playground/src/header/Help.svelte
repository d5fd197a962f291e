<script lang="ts">
  import { t } from "../messages";
  import { texts } from "../messages/help";
  import Signs from "./Signs.svelte";
  let { fingerprint, onclose }: { fingerprint: string; onclose: () => void } = $props();

  function open(dialog: HTMLDialogElement) {
    dialog.showModal();
  }
</script>

<dialog use:open {onclose} aria-label={t.help}>
  <h2>{texts.keysTitle}</h2>
  <dl>
    {#each texts.keys as [key, about] (key)}
      <div>
        <dt class="mono">{key}</dt>
        <dd>{about}</dd>
      </div>
    {/each}
  </dl>
  <h2>{texts.signs}</h2>
  <Signs />
  <h2>{texts.fingerprint}</h2>
  <p><span class="mono print">{fingerprint}</span><br /><span class="muted">{texts.fingerprintAbout}</span></p>
  <button class="outlined" onclick={onclose}>{t.dismiss}</button>
</dialog>

<style>
  dialog {
    width: 46rem;
  }
  dl {
    margin: 0.5rem 0 0;
  }
  dl div {
    display: flex;
    gap: 1rem;
    padding: 0.12rem 0;
  }
  dt {
    width: 8rem;
    color: var(--muted);
  }
  dd {
    margin: 0;
  }
  p {
    margin: 0.35rem 0 0;
    font-size: 12.5px;
  }
  h2:not(:first-child) {
    margin-top: 1.1rem;
  }
  button {
    margin-top: 1.25rem;
  }
</style>
