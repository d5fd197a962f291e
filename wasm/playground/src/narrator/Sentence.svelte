<script lang="ts">
  /** What the narrator says. A line that teaches is the large one, and what has just happened then stands small beside it. */
  import { first, shownTitle } from "../examples/scenarios";
  import { eventText, t } from "../messages";
  import Content from "../pages/Content.svelte";
  import type { Reader } from "../pages/reader.svelte";
  import type { Player } from "../simulation/player.svelte";
  import Prose from "../widgets/Prose.svelte";
  import Headline from "./Headline.svelte";
  import { ruleText } from "./rules";
  import { noteAt } from "./sentences";
  import { paragraphsOf } from "./tour";

  let { player, reader, hasMore }: { player: Player; reader: Reader | null; hasMore: boolean } = $props();

  let tour = $derived(reader?.isTour ? reader : null);
  let isUntouched = $derived(player.terminal.enteredCount === 0);

  /** The last stop. On a page, one that an earlier block has caused would be taken for the effect of this one. */
  let stop = $derived.by(() => {
    const blockBegan = reader && !tour ? reader.beganAt : 0;
    return player.stop && player.stop.at_ns >= blockBegan ? player.stop : undefined;
  });

  /** The words of the first minute about its next block. */
  let lead = $derived.by(() => {
    if (!tour || hasMore) return [];

    const paragraphs = paragraphsOf(tour);
    return paragraphs.slice(0, tour.paragraph + 1).slice(-1);
  });

  /** What is said while only the setting has been built. How it was built is no news. */
  let opening = $derived.by(() => {
    if (reader) return isUntouched || !player.stop ? t.frame.pageOpening : "";

    const isFreshStart = player.yaml === first.yaml && player.now >= first.at;
    if (isFreshStart && (stop?.at_ns ?? 0) <= first.at) return t.frame.freeOpening;
    return stop ? "" : shownTitle(player.title ?? "");
  });

  /** The author's note on the step that has led here. It need not hold once the user has changed the run. */
  let note = $derived(isUntouched ? noteAt(player.lines, player.stops, player.frame?.now ?? 0) : undefined);

  /** A later paragraph of the first minute looks ahead, and no longer back. */
  let headline = $derived(opening || (lead.length > 0 && tour?.paragraph) ? undefined : stop?.headline);

  /** A rule is said at the first stop that has it. */
  let rule = $derived.by(() => {
    if (!stop?.rule || opening) return undefined;
    const { at_ns, rule } = stop;
    return player.halts.some((halt) => halt.at_ns < at_ns && halt.rule?.id === rule.id) ? undefined : rule;
  });

  let lastAnswer = $derived(player.terminal.answers[tour?.runs.at(-1)?.start ?? -1]);
</script>

<div class="happened" class:small={lead.length > 0 || note !== undefined || Boolean(rule)} aria-live="polite">
  {#if headline}<p><Headline {player} message={headline} /></p>{/if}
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
  <p><Prose text={ruleText(rule, player)} /></p>
{/if}

<style>
  .small {
    color: var(--muted);
    font-size: max(12px, 0.72em);
    font-weight: 400;
  }
  .happened.small p {
    padding-bottom: 0.3em;
  }
  .failed {
    color: var(--trouble);
  }
  .lead :global(strong) {
    color: var(--accent);
    font-weight: inherit;
  }
</style>
