<script lang="ts">
  /** What the narrator says. A line that teaches is the large one, and what has just happened then stands small beside it. */
  import { first, shownTitle } from "../examples/scenarios";
  import { eventText, language, t } from "../messages";
  import Content from "../pages/Content.svelte";
  import type { Reader } from "../pages/reader.svelte";
  import type { Player } from "../simulation/player.svelte";
  import Prose from "../widgets/Prose.svelte";
  import Headline from "./Headline.svelte";
  import { lastStop, noteAt } from "./sentences";

  let { player, reader, hasMore }: { player: Player; reader: Reader | null; hasMore: boolean } = $props();

  let { experiment, active } = $derived(player);
  let tour = $derived(reader?.isTour ? reader : null);
  let isUntouched = $derived(active.terminal.log.length === 0);
  let stop = $derived(experiment ? lastStop(player.stops, player.now) : player.stop);

  /** The words of the first minute about its next block. */
  let lead = $derived.by(() => {
    if (!tour || hasMore) return [];

    const { content, blocks } = tour.page;
    const placeOf = (block: number) => content.findIndex(({ tag, number }) => tag === "block" && number === block);
    return content.slice(placeOf(tour.next - 1) + 1, tour.next < blocks.length ? placeOf(tour.next) : undefined);
  });

  /** What is said while only the setting has been built. How it was built is no news. */
  let opening = $derived.by(() => {
    if (experiment) return (stop?.at_ns ?? 0) <= experiment.opening ? experiment.premise : "";
    if (reader) return isUntouched || !stop ? t.frame.pageOpening : "";
    if (player.yaml === first.yaml && isUntouched && player.now >= first.at) return t.frame.freeOpening;
    return stop ? "" : shownTitle(player.title ?? "");
  });

  /** The author's note on the step that has led here. It need not hold once the user has changed the run. */
  let note = $derived(
    isUntouched && !experiment ? noteAt(player.lines, player.stops, player.frame?.now ?? 0) : undefined,
  );

  /** Each headline once. It names its variants, unless all of them have it. */
  let captions = $derived.by(() => {
    if (!stop || opening) return [];
    if (!experiment) return [{ swarm: player, message: stop.headline, rule: stop.rule, names: "" }];

    const told = experiment.columns.flatMap((column) => {
      const latest = lastStop(column.stops, stop.at_ns);
      return latest?.at_ns === stop.at_ns ? { swarm: column, message: latest.headline, rule: latest.rule } : [];
    });
    return told.flatMap((caption) => {
      const alike = told.filter(({ message }) => message.text === caption.message.text);
      const names = alike.length < experiment.columns.length ? alike.map(({ swarm }) => swarm.name).join(", ") : "";
      return alike[0] === caption ? { ...caption, names } : [];
    });
  });

  /** Variants that differ need the room for their captions. */
  let rule = $derived(captions.length === 1 ? captions[0]?.rule : undefined);

  let lastAnswer = $derived(tour?.answers[tour.runs.at(-1)?.start ?? -1]);
</script>

<div class="happened" class:small={lead.length > 0 || note !== undefined || Boolean(rule)} aria-live="polite">
  {#each captions as { swarm, message, names }, index (index)}
    <p>
      {#if names}<span class="small names">{names}</span>{/if}
      <Headline player={swarm} {message} />
    </p>
  {/each}
</div>

{#if lastAnswer?.hasFailed}
  <p class="small failed">{lastAnswer.text}</p>
{:else if lead.length > 0}
  <div class="lead"><Content nodes={lead} /></div>
{:else if opening}
  <p>{opening}</p>
{:else if note}
  <p><Prose text={eventText(note)} /></p>
{:else if rule}
  <p>{rule[language] ?? rule.en}</p>
{/if}

<style>
  .small {
    color: var(--muted);
    font-size: max(12px, 0.72em);
    font-weight: 400;
  }
  .happened.small p,
  .happened p:not(:last-child) {
    padding-bottom: 0.3em;
  }
  .failed {
    color: var(--trouble);
  }
  .lead :global(strong) {
    color: var(--accent);
    font-weight: inherit;
  }
  @media (max-width: 699.9px) {
    .names::after {
      content: ":";
    }
  }
  @media (min-width: 700px) {
    .names {
      display: block;
    }
  }
</style>
