<script lang="ts">
  /** Tells screen readers what happens while a lesson plays. Elsewhere the narrator does. */
  import { eventText } from "../messages";
  import type { Player } from "../simulation/player.svelte";

  let { player }: { player: Player } = $props();

  const RECENT_NS = 1e9;

  let announced = $state("");
  $effect(() => {
    const now = player.frame?.now ?? 0;
    if (player.motion !== "flow") return;

    const recent = player.lines.filter((line) => line.at_ns <= now && line.at_ns > now - RECENT_NS);
    const last = recent.findLast((line) => line.kind !== "output");
    if (last) announced = eventText(last);
  });
</script>

<div class="hidden" aria-live="polite">{announced}</div>
