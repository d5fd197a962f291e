<script lang="ts">
  /** The name of a column, which chooses it, and the menu of its variant. */
  import { open } from "../work/intake";
  import { preferences } from "../frame/preferences.svelte";
  import Popup from "../widgets/Popup.svelte";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import Rename from "./Rename.svelte";
  import { texts } from "./texts";

  let { experiment, column, leave }: { experiment: Experiment; column: Column; leave: () => Promise<void> } = $props();

  let anchor: HTMLElement | undefined = $state();
  let isOpen = $state(false);
  let isRenaming = $state(false);
  let isChosen = $derived(experiment.chosen === column);

  const acts: [string, () => unknown][] = [
    [texts.rename, () => (isRenaming = true)],
    // It becomes another work, and the experiment stays among the user's own.
    [texts.alone, async () => open(column.lead, await column.file(), leave, column.now)],
    [texts.remove, () => experiment.edit({ remove: column.index })],
  ];
</script>

<div class="variant">
  {#if isRenaming}
    <Rename
      text={column.name}
      label={texts.rename}
      onchange={(name) => experiment.edit({ rename: [column.index, name] })}
      onclose={() => (isRenaming = false)}
    />
  {:else if !preferences.showsAll && !isChosen}{column.name}
  {:else}
    <button
      class="name"
      aria-pressed={isChosen}
      title={texts.choose}
      onclick={() => experiment.choose(isChosen ? null : column)}
    >
      {column.name}
    </button>
    {#if isChosen}<small class="primary">{texts.chosen}</small>{/if}
    <button
      class="more muted"
      bind:this={anchor}
      aria-haspopup="menu"
      aria-expanded={isOpen}
      aria-label={texts.variantMenu(column.name)}
      onclick={() => (isOpen = !isOpen)}
    >
      ···
    </button>
  {/if}
  {#if isOpen && anchor}
    <Popup {anchor} label={texts.variantMenu(column.name)} onclose={() => (isOpen = false)}>
      <div class="acts">
        {#each acts as [label, act] (label)}
          <button
            role="menuitem"
            onclick={() => {
              isOpen = false;
              act();
            }}
          >
            {label}
          </button>
        {/each}
      </div>
    </Popup>
  {/if}
</div>

<style>
  .variant {
    display: flex;
    align-items: baseline;
    gap: 0.3em;
    font-size: 1.15em;
    font-weight: 600;
  }
  button {
    text-align: left;
  }
  .name {
    padding: 0;
  }
  small {
    padding: 0.1em 0.5em;
    border-radius: 1em;
    font-size: max(var(--least), 0.7em);
    white-space: nowrap;
  }
  .more {
    flex: none;
    margin: 0 -0.3em 0 auto;
    padding: 0 0.3em;
  }
  .acts {
    display: grid;
  }
  @media (max-width: 760px) {
    small {
      display: none;
    }
    [aria-pressed="true"] {
      color: var(--accent);
      text-decoration: underline;
    }
  }
</style>
