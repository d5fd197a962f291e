<script lang="ts">
  /** What a card shows below its tasks, each only while it matters. */
  import type { NodeView } from "../core";
  import { bytes, cpus } from "../messages/format";
  import { t } from "../messages";
  import Timer from "../narrator/Timer.svelte";
  import type { Sight } from "../picture/sight.svelte";
  import { left, texts } from "../messages/mechanism";
  import Verdict from "../sheet/Verdict.svelte";
  import Wanted from "../lessons/Wanted.svelte";

  /** `isBrief` leaves the meters to those who ask for details. */
  let { sight, node, isBrief, hasScene }: { sight: Sight; node: NodeView; isBrief: boolean; hasScene: boolean } =
    $props();

  /** More volumes or containers than this are only counted. */
  const THING_COUNT_MAX = 3;

  let { quorum } = $derived(sight.facts);
  let timer = $derived(sight.player.isLesson ? undefined : sight.player.timers.find((one) => one.node === node.id));
  let voter = $derived(sight.voter(node.id));
  /** At a stop, the arrows and the stamps show the votes. */
  let hasVotes = $derived(sight.hasDetails || (quorum?.state !== "held" && !hasScene));
  let volumes = $derived(
    sight.facts.volumes
      .filter((one) => one.node === node.id)
      .sort((a, b) => Number(b.is_left_behind) - Number(a.is_left_behind)),
  );
  let containers = $derived(sight.facts.standalones.filter((one) => one.node === node.id));
</script>

{#snippet meter(name: string, all: number, free: number, format: (amount: number) => string)}
  <span class="meter" style:--part={all > 0 ? (all - free) / all : 0}>{name} {format(all - free)} / {format(all)}</span>
{/snippet}

{#snippet more(count: number)}
  {#if count > THING_COUNT_MAX}<p>+{count - THING_COUNT_MAX}</p>{/if}
{/snippet}

<Wanted player={sight.player} {node} />
{#if sight.request || sight.hasDetails}<span class="address">{node.address}</span>{/if}
{#if hasVotes && voter?.role === "candidate"}
  <p class="vote">{texts.votes(voter.votes, quorum?.needed ?? 0)}</p>
{:else if voter && hasVotes && voter.vote !== null && voter.vote !== node.id && sight.voter(voter.vote)}
  <p class="vote">{texts.voted(sight.name(voter.vote))}</p>
{/if}
{#if voter?.timeout && !hasScene}
  {@const { from_ns, until_ns } = voter.timeout}
  {@const now = sight.player.frame?.now ?? 0}
  <p class="meter timer" style:--part={((until_ns - now) / Math.max(1, until_ns - from_ns)).toFixed(2)}>
    {texts.timeout(left(until_ns, now))}
  </p>
{/if}
{#if timer && !voter?.timeout}
  <p>
    <Timer
      player={sight.player}
      {timer}
      label={timer.message.code === "narration.awaits_boot" ? t.booting : t.narrator.heartbeat}
    />
  </p>
{/if}
{#if node.state === "down" && !node.has_left && !isBrief}<p class="given-up">{texts.markedDown}</p>{/if}
{#each volumes.slice(0, THING_COUNT_MAX) as { name, is_used, is_left_behind } (name)}
  <p class="thing" class:behind={is_left_behind} title={name}>
    {texts.volume}
    <code>{name}</code>
    {is_left_behind ? texts.leftBehind : is_used ? "" : texts.unused}
  </p>
{/each}
{@render more(volumes.length)}
{#each containers.slice(0, THING_COUNT_MAX) as { name, image, is_running } (name)}
  <p class="thing" title="{name}: {image}">{texts.container} <code>{name}</code> {is_running ? "" : texts.exited}</p>
{/each}
{@render more(containers.length)}
{#if sight.knowsFree && (sight.hasDetails || (sight.hasReservations && !isBrief))}
  <p class="reserved">
    {texts.reserved}
    {@render meter("CPU", node.cpu_nano, node.cpu_free_nano, cpus)}
    {@render meter(texts.memory, node.memory_bytes, node.memory_free_bytes, bytes)}
  </p>
{/if}
{#if sight.why}<Verdict why={sight.why} name={node.name} />{/if}

<style>
  p {
    margin: 0.15em 0.4em 0 0;
    font-size: max(var(--least), 0.88em);
    line-height: 1.35;
    color: var(--muted);
  }
  /* On the edge of the card, which so keeps its size. */
  .address {
    position: absolute;
    z-index: 3;
    top: -0.75em;
    left: 0.7em;
    padding: 0 0.3em;
    border-radius: 0.3em;
    background: var(--paper);
    color: var(--muted);
    font: 0.8em/1.3 var(--mono);
  }
  .given-up {
    color: var(--down);
    font-weight: 600;
  }
  .vote {
    color: var(--ink);
  }
  .meter {
    padding-bottom: 0.3em;
    background: linear-gradient(90deg, var(--bar, var(--accent)) calc(var(--part) * 100%), var(--line) 0) bottom / 100%
      0.25em no-repeat;
    font-variant-numeric: tabular-nums;
  }
  .timer {
    --bar: var(--drain-line);
    color: var(--drain);
  }
  .reserved {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.6em;
  }
  .reserved .meter {
    flex: 1;
    white-space: nowrap;
  }
  .thing {
    display: flex;
    gap: 0.5em;
    white-space: nowrap;
  }
  code {
    overflow: hidden;
    text-overflow: ellipsis;
    font-family: var(--mono);
    color: var(--ink);
  }
  .behind {
    font-weight: 600;
    color: var(--drain);
  }
</style>
