<script lang="ts">
  /** Tells screen readers what happens while a lesson plays. Elsewhere the narrator does. */
  import { eventText } from "../messages";
  import type { Player } from "../simulation/player.svelte";

  let { player }: { player: Player } = $props();

  let announced = $state("");
  $effect(() => {
    const now = player.frame?.now ?? 0;
    if (player.motion !== "flow") return;
    const news = player.lines.filter((line) => line.at_ns <= now && line.at_ns > now - 1e9);
    const last = news.findLast((line) => line.kind !== "output");
    if (last) announced = eventText(last);
  });
</script>

<div class="hidden" aria-live="polite">{announced}</div>
