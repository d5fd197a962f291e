<script lang="ts">
  /** The name of a column, which chooses it for the console, and the menu of its variant. */
  import MenuButton from "../widgets/MenuButton.svelte";
  import MenuItem from "../widgets/MenuItem.svelte";
  import { open } from "../works/intake";
  import type { Column } from "./column.svelte";
  import type { Experiment } from "./experiment.svelte";
  import Rename from "./Rename.svelte";
  import { texts } from "./texts";

  let { experiment, column, leave }: { experiment: Experiment; column: Column; leave: () => Promise<void> } = $props();

  let isRenaming = $state(false);
  let isChosen = $derived(experiment.chosen === column);

  /** The variant becomes another work, and the experiment stays among the user's own. */
  const openAlone = async () => open(column.lead, await column.file(), leave, column.now);
</script>

<div class="variant">
  {#if isRenaming}
    <Rename
      text={column.name}
      label={texts.rename}
      onchange={(name) => experiment.edit({ rename: [column.index, name] })}
      onclose={() => (isRenaming = false)}
    />
  {:else}
    <button
      class="clipped"
      aria-pressed={isChosen}
      title="{column.name}: {texts.choose}"
      onclick={() => experiment.choose(isChosen ? null : column)}
    >
      {column.name}
    </button>
    <MenuButton label={texts.variantMenu(column.name)}>
      {#snippet menu(onclose)}
        <MenuItem label={texts.rename} onclick={() => (isRenaming = true)} {onclose} />
        <MenuItem label={texts.alone} onclick={openAlone} {onclose} />
        <MenuItem label={texts.remove} onclick={() => experiment.edit({ remove: column.index })} {onclose} />
      {/snippet}
    </MenuButton>
  {/if}
</div>

<style>
  .variant {
    display: flex;
    align-items: center;
    min-width: 0;
    font-size: 1.07rem;
    font-weight: 700;
  }
  button {
    padding: 0 0.2em 0 0;
  }
  [aria-pressed="true"] {
    color: var(--accent);
    text-decoration: underline;
  }
  /* A finger needs more room than the three dots. */
  @media (max-width: 699.9px) {
    .variant :global(.more) {
      width: 44px;
      height: 44px;
      margin-block: -10px;
    }
  }
</style>
