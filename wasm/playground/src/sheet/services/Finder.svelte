<script lang="ts">
  /** The search field above a long list of services. */
  import type { Overview } from "../../picture/overview/overview.svelte";
  import { texts } from "../../messages/overview";

  let { overview }: { overview: Overview } = $props();

  let { found, isSearching, player } = $derived(overview);

  function onkeydown(event: KeyboardEvent) {
    // While Korean is composed, Enter and Escape belong to the input method.
    if (event.isComposing) return;

    if (event.key === "Enter" && isSearching && found[0]) {
      overview.toggle(found[0]);
    } else if (event.key === "Escape") {
      // The browser would empty the field, too, when only the selection is to end.
      event.preventDefault();
      overview.back();
    }
  }
</script>

{#if overview.hasList}
  <div class="finder">
    <input
      type="search"
      aria-label={texts.find}
      placeholder={texts.findHint}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      value={overview.query}
      oninput={(event) => overview.search(event.currentTarget.value)}
      {onkeydown}
    />
    <span class="muted" aria-live="polite">
      {isSearching ? texts.found(found.length, player.view?.services.length ?? 0) : ""}
    </span>
  </div>
  {#if found.length === 0}<p class="muted">{texts.noneFound}</p>{/if}
{/if}

<style>
  .finder {
    display: flex;
    align-items: center;
    padding: 0.3rem 0;
    font-size: 12.5px;
  }
  input {
    flex: 1;
    min-width: 0;
    padding: 0.2rem 0.5rem;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: var(--raised);
  }
  input::placeholder {
    color: var(--muted);
  }
  span:not(:empty) {
    margin-left: 0.5rem;
    white-space: nowrap;
  }
  p {
    margin: 0.2rem 0;
    font-size: 12.5px;
  }
</style>
