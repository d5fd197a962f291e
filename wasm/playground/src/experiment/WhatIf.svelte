<script lang="ts">
  /** The button "What if…" of a service or a step. */
  import { t } from "../messages";
  import Popup from "../widgets/Popup.svelte";
  import type { Player } from "../simulation/player.svelte";
  import type { Subject } from "./offers";
  import Offers from "./Offers.svelte";
  import { texts } from "./texts";

  let { player, subject, name }: { player: Player; subject: Subject; name: string } = $props();

  let anchor: HTMLElement | undefined = $state();
  let isOpen = $state(false);
  const onclose = () => (isOpen = false);
</script>

{#if !player.isLesson}
  <button
    class="what-if"
    bind:this={anchor}
    aria-haspopup="menu"
    aria-expanded={isOpen}
    aria-label={texts.about(name)}
    onclick={() => (isOpen = !isOpen)}
  >
    {t.whatIf}
  </button>
  {#if isOpen && anchor}
    <Popup {anchor} label={texts.about(name)} {onclose}><Offers {player} {subject} {onclose} /></Popup>
  {/if}
{/if}

<style>
  button {
    padding: 0 0.4rem;
    color: var(--accent);
    white-space: nowrap;
  }
</style>
