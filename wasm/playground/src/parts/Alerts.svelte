<script lang="ts">
  import type { Alert } from "../alerts.svelte";
  import { t } from "../messages";

  let { shown, onclose }: { shown: { all: Alert[] }; onclose: (about: string) => void } = $props();
</script>

<div class="alerts">
  {#each shown.all as { about, text, choices } (about)}
    <div role="alert">
      <p>{text}</p>
      {#each choices as { label, act } (label)}<button class="outlined" onclick={act}>{label}</button>{/each}
      <button onclick={() => onclose(about)}>{t.dismiss}</button>
    </div>
  {/each}
</div>

<style>
  .alerts {
    position: fixed;
    right: 1rem;
    bottom: 1rem;
    z-index: 25;
    display: grid;
    gap: 0.5rem;
    width: min(24rem, 100vw - 2rem);
  }
  [role="alert"] {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
    padding: 0.6rem 0.8rem;
    background: var(--raised);
    border: 1px solid var(--trouble);
    border-left-width: 4px;
    border-radius: 7px;
  }
  p {
    flex-basis: 100%;
    margin: 0;
    white-space: pre-line;
    overflow-wrap: anywhere;
  }
  button {
    text-align: left;
  }
  /* The console has the whole width there, and its line is at the bottom. */
  @media (max-width: 1000px) {
    .alerts {
      top: 1rem;
      bottom: auto;
    }
  }
</style>
