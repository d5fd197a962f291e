<script lang="ts">
  /** Why a node that passed all filters did not get the selected task. */
  import type { Why } from "../core";
  import { words } from "../messages";
  import { texts } from "../messages/mechanism";

  let { why, name }: { why: Why; name: string } = $props();

  let rival = $derived(why.reason.rivals.find(({ node }) => node === name));
</script>

{#if rival && why.node !== null}
  <p class="decision"><strong>{name}</strong> {texts.lostTo(why.node)}: {words(rival.message.text, rival.message)}</p>
{/if}

<style>
  p {
    margin: 0.25em 0.4em 0 0;
    padding: 0.1em 0.45em;
    border-left: 3px solid var(--line-strong);
    background: var(--wash);
    font-size: max(12px, 0.88em);
    line-height: 1.3;
    overflow-wrap: anywhere;
  }
</style>
