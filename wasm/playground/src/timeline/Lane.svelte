<script lang="ts">
  /**
   * The lane of one swarm. A stretch carries its words at its end, unless a worse one covers them there, or an earlier
   * one has the same. Short stretches that repeat share their words, which begin at the first of them.
   */
  import { textWidth } from "../widgets/labels";
  import { overlap, WORD_SIZE } from "./marks";
  import { wordsOf, type Stretch } from "./stretches";

  let { stretches, xOf }: { stretches: Stretch[]; xOf: (at: number) => number } = $props();

  const PADDING = 10;

  let bars = $derived.by(() => {
    const spans = stretches
      .map((stretch) => ({
        topic: stretch.topic,
        words: wordsOf(stretch),
        left: xOf(stretch.from),
        right: xOf(stretch.until),
      }))
      .filter(({ left, right }) => left < right);

    const fitted = spans.map((span, index) => {
      const width = textWidth(span.words, WORD_SIZE) + PADDING;
      const later = spans.slice(index + 1);
      const isShort = span.right - span.left < width;
      const left = isShort ? span.left : span.right - width;
      const label = { left, right: left + width };

      const repeats = later.filter(({ words }) => words === span.words);
      const hasRoom = !isShort || repeats.some(({ right }) => right >= label.right);
      const isCovered = later.some((other) => !repeats.includes(other) && overlap(label, other));
      return { ...span, label, isShort, hasWords: hasRoom && !isCovered };
    });

    const worded: typeof fitted = [];
    for (const bar of fitted.toSorted((a, b) => a.left - b.left)) {
      const isSaid = worded.some(({ words, label }) => words === bar.words || overlap(label, bar.label));
      if (bar.hasWords && !isSaid) worded.push(bar);
    }
    return fitted.map((bar) => ({ ...bar, hasWords: worded.includes(bar) }));
  });
</script>

<div class="lane" aria-hidden="true">
  {#each bars as { topic, words, left, right, isShort, hasWords }, index (index)}
    <span
      class="stretch"
      class:repeated={isShort && hasWords}
      data-topic={topic}
      style:left="{left}px"
      style:width="{right - left}px"
    >
      {hasWords ? words : ""}
    </span>
  {/each}
</div>

<style>
  .lane {
    position: relative;
    isolation: isolate;
    height: var(--lane);
    background: linear-gradient(var(--line) 0 0) center / 100% 4px no-repeat;
  }
  .stretch {
    position: absolute;
    inset-block: 1px;
    min-width: 2px;
    border-radius: 3px;
    background: var(--down-lane);
    line-height: 13px;
    text-align: right;
    white-space: nowrap;
  }
  .stretch:not(:empty, .repeated) {
    padding-right: 5px;
  }
  .repeated {
    z-index: 1;
    text-indent: 5px;
  }
  /* An outage stands out from the failed requests around it, which have the same colour. */
  [data-topic="outage"] {
    box-shadow: 0 0 0 1px var(--raised);
  }
  [data-topic="short"] {
    background: var(--drain-lane);
  }
  [data-topic="update"] {
    background: var(--update-lane);
  }
</style>
