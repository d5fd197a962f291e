<script lang="ts">
  /**
   * The one stamp of a card or a zone, which fills the place that is kept free for it. It has the state of the machine,
   * and below that a verdict, a count of votes or a countdown.
   */
  import { textWidth } from "../../widgets/labels";
  import { LETTER_SIZE } from "../layout/plan";
  import { TURN_MS } from "../scene.svelte";
  import type { Stamp } from "./stamps";

  interface Props {
    badge?: string | undefined;
    stamp: Stamp | undefined;
    width: number;
    lineCount: number;
  }
  let { badge, stamp, width, lineCount }: Props = $props();

  const PADDING = 6;
  const BOLD_KINDS: Stamp["kind"][] = ["winner", "candidate", "trouble"];

  function fits(text: string): boolean {
    const face = stamp && BOLD_KINDS.includes(stamp.kind) ? "bold" : "plain";
    const isShort = (line: string) => textWidth(line.trim(), LETTER_SIZE, face) <= width - PADDING;
    const lines = [""];

    for (const word of text.split(" ")) {
      if (isShort(`${lines.at(-1)} ${word}`)) lines.push(`${lines.pop()} ${word}`);
      else lines.push(word);
    }
    return lines.length <= lineCount - (badge ? 1 : 0) && lines.every(isShort);
  }

  let shown = $derived.by(() => {
    if (!stamp) return undefined;

    const { text, summary, brief } = stamp;
    return [text, summary ?? brief, brief, /^[✓✗★]/.exec(text)?.[0] ?? ""].find(
      (words) => words !== badge && fits(words),
    );
  });
</script>

<p class="label" class:badged={badge}>
  {#if badge}<span class="badge clipped" title={badge}>{badge}</span>{/if}
  {#if stamp && shown}
    <span
      class="stamp {stamp.kind}"
      title={stamp.text}
      style:animation-delay="{stamp.turn * TURN_MS}ms"
      style:--part={stamp.part?.toFixed(2)}
    >
      {shown}
    </span>
  {/if}
</p>

<style>
  .label {
    display: grid;
    width: fit-content;
    max-width: 100%;
    margin: auto 0 0;
    border-radius: 6px;
    font-size: 13px;
    line-height: 16px;
  }
  span {
    padding-inline: 3px;
    border-radius: inherit;
    color: var(--muted);
  }
  .stamp {
    animation: appear 0.3s backwards;
  }
  .remark,
  .struck,
  .compared {
    background: var(--wash);
  }
  .winner,
  .candidate {
    background: var(--good);
    color: var(--paper);
    font-weight: 700;
  }
  .candidate {
    background: var(--accent);
  }
  .trouble {
    background: var(--down-wash);
    color: var(--down);
    font-weight: 700;
    animation: none;
  }
  .countdown {
    background: linear-gradient(90deg, var(--drain-wash) calc(var(--part) * 100%), transparent 0);
    color: var(--drain);
  }

  /* A card that is not well has a tone, which colours the whole stamp. */
  .badged {
    background: var(--tone);
  }
  :global(.toned) .badged span {
    background: none;
    color: var(--raised);
    font-weight: 400;
  }
  :global(.toned) .badged .badge {
    font-weight: 700;
  }
</style>
