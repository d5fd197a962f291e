<script lang="ts">
  /** The tally of the picture in words: whether enough managers are in touch, and who leads. */
  import type { QuorumSight } from "../../core";
  import { texts } from "../../messages/mechanism";
  import type { Sight } from "../../picture/sight.svelte";

  let { sight, quorum }: { sight: Sight; quorum: QuorumSight } = $props();

  let consequences = $derived({
    held: texts.leads(sight.name(quorum.leader), quorum.term),
    electing: texts.electingAbout,
    lost: texts.lostAbout,
  });
</script>

<p class="quorum">
  <strong>{texts[quorum.state]}:</strong>
  {texts.inTouch(quorum.in_touch)}, {texts.needed(quorum.needed, quorum.voters.length)} · {consequences[quorum.state]}
</p>

<style>
  p {
    margin: 0.4em 0 0;
  }
</style>
