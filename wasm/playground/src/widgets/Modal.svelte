<script lang="ts">
  /** A dialog with a title. */
  import type { Snippet } from "svelte";
  import { t } from "../messages";

  let { title, onclose, children }: { title: string; onclose: () => void; children: Snippet } = $props();

  let dialog: HTMLDialogElement | undefined = $state();
  $effect(() => dialog?.showModal());
</script>

<dialog bind:this={dialog} {onclose} aria-label={title}>
  <div class="top">
    <h2>{title}</h2>
    <button class="outlined" onclick={() => dialog?.close()}>{t.dismiss}</button>
  </div>
  {@render children()}
</dialog>

<style>
  dialog {
    width: min(70rem, calc(100cqw - 2rem));
    font-size: 14px;
  }
  .top {
    display: flex;
    align-items: start;
    justify-content: space-between;
    gap: 1rem;
  }
  h2 {
    color: inherit;
    font-size: 22px;
  }
  button {
    flex: none;
  }
</style>
