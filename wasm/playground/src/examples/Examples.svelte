<script lang="ts">
  /** The search for an example. Enter opens the first one that is found. */
  import { t } from "../messages";
  import { find } from "./find";
  import { texts } from "./texts";

  let { onchoose, onclose }: { onchoose: (name: string) => void; onclose: () => void } = $props();

  let query = $state("");
  let found = $derived(find(query));
  let dialog: HTMLDialogElement | undefined = $state();
  $effect(() => dialog?.showModal());

  function choose(name: string | undefined) {
    if (!name) return;
    onchoose(name);
    dialog?.close();
  }
</script>

<dialog bind:this={dialog} {onclose} aria-label={t.findExample}>
  <form onsubmit={(event) => (event.preventDefault(), choose(found[0]?.name))}>
    <input type="search" bind:value={query} aria-label={t.findExample} placeholder={texts.hint} />
    <button type="button" onclick={() => dialog?.close()}>{t.dismiss}</button>
  </form>
  <p class="muted" role="status">{texts.count(found.length)}</p>
  <ul>
    {#each found as { name, title, about } (name)}
      <li><button onclick={() => choose(name)}><strong>{title}</strong> <span class="muted">{about}</span></button></li>
    {/each}
  </ul>
</dialog>

<style>
  dialog {
    width: 42rem;
    margin-top: 8cqh;
    padding: 1rem;
    font-size: 14px;
  }
  form {
    display: flex;
    gap: 0.5rem;
  }
  input {
    flex: 1;
    min-width: 0;
    padding: 0.45rem 0.55rem;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: var(--paper);
  }
  p {
    margin: 0.5rem 0.55rem;
  }
  ul {
    max-height: 62cqh;
    margin: 0;
    padding: 0;
    overflow: auto;
    list-style: none;
  }
  li button {
    width: 100%;
    text-align: left;
    outline-offset: -2px;
  }
  span {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
