<script lang="ts">
  /** The button "What if…" of a step. */
  import type { Snippet } from "svelte";
  import type { Player } from "../simulation/player.svelte";
  import MenuButton from "../widgets/MenuButton.svelte";
  import type { Subject } from "./offers";
  import Offers from "./Offers.svelte";
  import { texts } from "./texts";

  let { player, subject, name, children }: { player: Player; subject: Subject; name: string; children?: Snippet } =
    $props();
</script>

{#if !player.isLesson}
  <MenuButton label={texts.about(name)} {children} isLink>
    {#snippet menu(onclose)}<Offers {player} {subject} {onclose} />{/snippet}
  </MenuButton>
{/if}
