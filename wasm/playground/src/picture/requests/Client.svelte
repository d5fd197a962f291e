<script lang="ts">
  /** The people who send requests. They show only their name until requests fail, and then turn red. */
  import type { Requests } from "../../core";
  import { failures, t } from "../../messages";
  import { clock } from "../../messages/format";
  import type { Player } from "../../simulation/player.svelte";
  import { texts } from "../texts";
  import { fortuneOf } from "./traffic";

  let { player, requests }: { player: Player; requests: Requests } = $props();

  let { client, to, counts } = $derived(requests);
  let { failed, waiting, isOutage } = $derived(fortuneOf(requests));
  let hasBegun = $derived((player.frame?.now ?? 0) >= requests.begins_ns);

  let words = $derived.by(() => {
    if (isOutage && player.requests.length === 1) return failed > 0 ? texts.allFail : texts.noAnswer;
    if (failed > 0) return texts.someFail(client, failed, failed + counts.ok);
    return waiting > 0 ? `${client}: ${t.unanswered(waiting)}` : client;
  });

  let account = $derived.by(() => {
    if (!hasBegun) return t.beginsAt(clock(requests.begins_ns, 0));

    const parts = [t.answered(counts.ok), ...failures(counts)];
    if (waiting > 0) parts.push(t.unanswered(waiting));

    return parts.join(", ");
  });
</script>

<div
  class="client"
  class:failing={failed > 0}
  class:outage={isOutage}
  data-client={client}
  role="group"
  aria-label={t.clientAbout(client, to)}
  title="{t.clientAbout(client, to)}: {account}"
>
  <svg width="28" height="16" viewBox="0 0 28 16" aria-hidden="true">
    <circle cx="6.5" cy="4" r="3.5" /><circle cx="21.5" cy="4" r="3.5" />
    <path d="M0 16a6.5 7 0 0 1 13 0zm15 0a6.5 7 0 0 1 13 0z" />
  </svg>
  <span class="clipped">{words}</span>
  <span class="counts hidden">{account}</span>
</div>

<style>
  .client {
    display: flex;
    align-items: center;
    gap: 8px;
    width: fit-content;
    max-width: 100%;
    height: 34px;
    margin-inline: auto;
    padding: 0 14px;
    border: 1px solid var(--line-strong);
    border-radius: 17px;
    background: var(--raised);
    font-size: 15px;
  }
  svg {
    flex: none;
    fill: currentColor;
    opacity: 0.75;
  }
  .failing,
  .outage {
    border-color: var(--down);
    background: var(--down-wash);
    color: var(--down);
    font-weight: 700;
  }
  .outage {
    background: var(--down);
    color: var(--paper);
  }
</style>
