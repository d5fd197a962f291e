<script lang="ts">
  /** What is wrong and what helps, what the swarm waits for, and behind "Why?" the reasons of the narrator's sentence. */
  import { perform } from "../../build/actions";
  import { t, told } from "../../messages";
  import { capitalized, sentence, sentences } from "../../narrator/sentences";
  import Timer from "../../narrator/Timer.svelte";
  import { texts } from "../../picture/texts";
  import type { Player } from "../../simulation/player.svelte";
  import { taskName } from "../../simulation/tasks";
  import Prose from "../../widgets/Prose.svelte";
  import Quorum from "./Quorum.svelte";

  /** `isBrief` keeps the notices behind "Why?", too, where a page says what to do. */
  let { player, isBrief }: { player: Player; isBrief: boolean } = $props();

  /** Further notices are only counted. */
  const COUNT_MAX = 4;

  let isOpen = $state(false);
  let { stop, sight } = $derived(player);
  let { quorum, situation } = $derived(sight.facts);
  /** A timer about a node counts down on that node's card. */
  let timer = $derived(player.timers.find(({ node }) => isOpen || node === null));

  let notices = $derived.by(() => {
    const aboutSwarm = (player.view?.notices ?? []).map((notice) => {
      const { what, wayOut } = told(notice);
      return { what: notice.subject ? what : capitalized(what, notice.message), wayOut };
    });
    const aboutRequests = player.requests.flatMap((requests) =>
      requests.notices.map(told).map(({ what, wayOut }) => ({ what: t.requestsOf(requests.client, what), wayOut })),
    );

    // Notices come and go as time passes. With their advice as the key, a button never gets another command.
    const all = [...aboutSwarm, ...aboutRequests];
    return all.map((notice, index) => {
      const earlier = all.slice(0, index).filter(({ wayOut }) => wayOut === notice.wayOut);
      return { ...notice, key: `${earlier.length} ${notice.wayOut}` };
    });
  });
  let shownCount = $derived.by(() => {
    if (isOpen) return COUNT_MAX;
    // A notice would distract the learner from a scene.
    return isBrief || player.scene.stop ? 0 : 1;
  });

  let reasons = $derived((stop?.details ?? []).filter(({ text }) => !stop?.headline.text.includes(text)));

  /** Runs a line that a notice has in backticks. A line that explains a task selects the task instead. */
  function run(line: string) {
    const name = /^explain (.*)$/.exec(line)?.[1];
    const task = player.tasks.findLast((candidate) => taskName(candidate, player.serviceNames) === name);
    if (task) player.selectTask(task.id);
    else perform(player, line);
  }
</script>

<div class="remarks">
  <button class="link unfold" aria-expanded={isOpen} onclick={() => (isOpen = !isOpen)}>{t.frame.why}</button>
  {#if isOpen}
    <p class="situation"><Prose text={sentences([...reasons, ...situation])} /></p>
    {#if quorum && (quorum.voters.length > 1 || quorum.state !== "held")}<Quorum {sight} {quorum} />{/if}
  {/if}

  {#if player.marked?.scene === "victory" && player.view?.nodes.some(({ state }) => state === "unknown")}
    <p>{texts.unknown}</p>
  {/if}
  {#if timer}<p><Timer {player} {timer} label={sentence(timer.message)} /></p>{/if}

  {#each notices.slice(0, shownCount) as { what, wayOut, key } (key)}
    <p class="notice">
      {what}.
      {#if wayOut}→{/if}
      {#each wayOut.split("`") as part, place (place)}
        {#if place % 2 === 1}<button class="link mono" onclick={() => run(part)}>{part}</button>{:else}{part}{/if}
      {/each}
    </p>
  {/each}
  {#if isOpen && notices.length > COUNT_MAX}<p>{t.moreNotices(notices.length - COUNT_MAX)}</p>{/if}
  {#if player.future?.quiet && player.now >= player.future.end}<p>{t.quietFrom}</p>{/if}
</div>

<style>
  .remarks {
    color: var(--muted);
  }
  p {
    margin: 0.4em 0 0;
  }
  .situation {
    color: var(--ink);
  }
  .unfold::after {
    content: " ▾" / "";
  }
  .unfold[aria-expanded="true"]::after {
    content: " ▴" / "";
  }
  .mono {
    white-space: normal;
  }
</style>
