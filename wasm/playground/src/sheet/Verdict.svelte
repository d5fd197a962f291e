<script lang="ts">
  /** What the scheduler made of one node when it decided about the selected task. */
  import type { Why } from "../core";
  import { words } from "../messages";
  import { texts } from "../messages/mechanism";

  let { why, name }: { why: Why; name: string } = $props();

  let row = $derived(why.matrix.find((one) => one.name === name));
  /** The filter that refused the node: the first that it fails. */
  let filter = $derived(row?.counted_under ?? null);
  let rival = $derived(why.reason.rivals.find((one) => one.node === name));
</script>

{#if why.node === name}
  <p class="decision chosen"><strong>✓ {texts.chosen}</strong>: {words(why.verdict, why.message)}</p>
{:else if row && filter !== null}
  {@const findings = row.findings[filter]}
  <p class="decision refused">
    <strong>✗ {words(why.filters[filter] ?? "", why.filter_messages[filter])}</strong>:
    {row.failed[filter]?.map((text, index) => words(text, findings?.[index])).join("; ")}
  </p>
{:else if rival && why.node !== null}
  <p class="decision"><strong>{texts.lostTo(why.node)}</strong>: {words(rival.message.text, rival.message)}</p>
{/if}

<style>
  p {
    margin: 0.25em 0.4em 0 0;
    padding: 0.1em 0.45em;
    border-left: 3px solid var(--line-strong);
    background: var(--wash);
    font-size: max(var(--least), 0.88em);
    line-height: 1.3;
    overflow-wrap: anywhere;
  }
  .chosen {
    border-color: var(--good);
  }
  .chosen strong {
    color: var(--good);
  }
  .refused {
    border-color: var(--down);
    background: var(--down-wash);
  }
  .refused strong {
    color: var(--down);
  }
</style>
