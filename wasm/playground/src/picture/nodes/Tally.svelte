<script lang="ts">
  /** Whether enough managers are in touch. It appears once one of them is missing. */
  import type { QuorumSight } from "../../core";
  import { texts } from "../texts";

  let { quorum }: { quorum: QuorumSight } = $props();

  let { state, in_touch: present, voters, needed } = $derived(quorum);
</script>

{#if state !== "held" || present < voters.length}
  <p class="tally {state}">{texts.quorum[state]}: {texts.majorityOf(present, voters.length, needed)}</p>
{/if}

<style>
  p {
    position: absolute;
    top: -11px;
    left: 50%;
    translate: -50%;
    margin: 0;
    padding: 0 9px;
    border-radius: 7px;
    background: var(--good);
    color: var(--paper);
    font-size: 13px;
    font-weight: 700;
    line-height: 20px;
    white-space: nowrap;
  }
  .electing {
    background: var(--drain);
  }
  .lost {
    background: var(--down);
  }
</style>
