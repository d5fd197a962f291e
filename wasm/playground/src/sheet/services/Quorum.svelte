<script lang="ts">
  /** Whether enough managers are in touch, and who leads. */
  import type { QuorumSight } from "../../core";
  import type { Sight } from "../../picture/sight.svelte";
  import { texts } from "../../messages/mechanism";

  let { sight, quorum }: { sight: Sight; quorum: QuorumSight } = $props();

  const SIGNS = { held: "✓", electing: "?", lost: "✗" };
  let about = $derived(
    {
      held: texts.leads(sight.name(quorum.leader), quorum.term),
      electing: texts.electingAbout,
      lost: texts.lostAbout,
    }[quorum.state],
  );
</script>

<p class="doing quorum is-{quorum.state}">
  <strong><span aria-hidden="true">{SIGNS[quorum.state]}</span> {texts[quorum.state]}</strong>
  <span class="seats" aria-hidden="true">
    {#each quorum.voters as { node }, index (node)}
      <i class:taken={index < quorum.in_touch}></i>
      {#if index + 1 === quorum.needed}<b></b>{/if}
    {/each}
  </span>
  <span>{texts.inTouch(quorum.in_touch)}, {texts.needed(quorum.needed, quorum.voters.length)} · {about}</span>
</p>

<style>
  .is-held :is(strong, .seats) {
    color: var(--ready);
  }
  .quorum.is-electing {
    background: var(--drain-wash);
    color: var(--drain);
  }
  .quorum.is-lost {
    background: var(--down);
    color: var(--paper);
  }
  .is-lost strong {
    font-size: 1.2em;
  }
  .seats {
    display: flex;
    align-items: center;
    gap: 0.25em;
  }
  i {
    width: 0.8em;
    height: 0.8em;
    border: 1.5px solid;
    border-radius: 50%;
  }
  .taken {
    background: currentColor;
  }
  /* The line that a majority has to reach. */
  b {
    height: 1.2em;
    border-left: 1.5px solid;
  }
</style>
