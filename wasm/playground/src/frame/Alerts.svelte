<script lang="ts">
  import type { Alert } from "./alerts.svelte";
  import { t } from "../messages";
  import Prose from "../widgets/Prose.svelte";

  let { shown, onclose }: { shown: { alerts: Alert[] }; onclose: (about: string) => void } = $props();
</script>

<div class="alerts">
  {#each shown.alerts as { about, text, choices, isNews, details } (about)}
    <div class="alert" class:news={isNews} role={isNews ? "status" : "alert"}>
      <p><Prose {text} /></p>
      {#if details.length > 0}
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <ul lang="en" tabindex="0">
          {#each details as line, index (index)}<li><Prose text={line} /></li>{/each}
        </ul>
      {/if}
      {#each choices as { label, act } (label)}<button class="outlined" onclick={act}>{label}</button>{/each}
      <button onclick={() => onclose(about)}>{t.dismiss}</button>
    </div>
  {/each}
</div>

<style>
  .alerts {
    position: fixed;
    right: 1rem;
    /* The links at the foot of the sheet stay within reach. */
    bottom: 2.6rem;
    z-index: 25;
    display: grid;
    gap: 0.5rem;
    width: min(24rem, 100cqw - 2rem);
  }
  .alert {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
    padding: 0.6rem 0.8rem;
    background: var(--raised);
    border: 1px solid var(--trouble);
    border-left-width: 4px;
    border-radius: 7px;
  }
  .news {
    border-color: var(--accent);
  }
  ul {
    flex-basis: 100%;
    max-height: 9rem;
    overflow: auto;
    margin: 0;
    padding-left: 1.1rem;
    font-size: 12.5px;
    overflow-wrap: anywhere;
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
  /* On a phone, the main button is at the bottom. */
  @media (max-width: 699.9px) {
    .alerts {
      top: 1rem;
      bottom: auto;
    }
  }
</style>
