<script lang="ts">
  /** A verdict, a count of votes or a countdown on the edge of a card or a zone, in room that the plan keeps for it. */
  import { textWidth } from "../../widgets/labels";
  import { LETTER_SIZE } from "../layout/plan";
  import { TURN_MS } from "../scene.svelte";
  import type { Stamp } from "./stamps";

  interface Props {
    stamp: Stamp;
    /** The room for its words. */
    width: number;
    lineCount: 1 | 2;
    isAbove?: boolean;
  }
  let { stamp, width, lineCount, isAbove = false }: Props = $props();

  const PADDING = 14;

  function fits(text: string): boolean {
    const lines = [""];
    const isShort = (line: string) => textWidth(line.trim(), LETTER_SIZE, "bold") <= width - PADDING;

    for (const word of text.split(" ")) {
      if (isShort(`${lines.at(-1)} ${word}`)) lines.push(`${lines.pop()} ${word}`);
      else lines.push(word);
    }
    return lines.length <= lineCount && lines.every(isShort);
  }

  let { text, summary, brief } = $derived(stamp);
  let shown = $derived([text, summary ?? brief, brief].find(fits) ?? /^[✓✗★]/.exec(text)?.[0]);
</script>

{#if shown}
  <span
    class="stamp {stamp.kind}"
    class:above={isAbove}
    title={text}
    style:max-width="{Math.max(width, 28)}px"
    style:animation-delay="{stamp.turn * TURN_MS}ms"
    style:--part={stamp.part?.toFixed(2)}
  >
    {shown}
  </span>
{/if}

<style>
  .stamp {
    position: absolute;
    top: calc(100% - var(--stamp-inset, 10px));
    left: 50%;
    z-index: 4;
    translate: -50%;
    width: max-content;
    padding: var(--stamp-padding, 2px) 6px;
    border-radius: 7px;
    box-shadow: inset 0 0 0 1px var(--line-strong);
    background: var(--raised);
    color: var(--muted);
    font-size: 13px;
    line-height: 15px;
    text-align: center;
    animation: appear 0.3s backwards;
  }
  .above {
    top: -11px;
    padding-block: 0;
  }
  .winner,
  .candidate {
    box-shadow: none;
    background: var(--good);
    color: var(--paper);
    font-weight: 700;
  }
  .candidate {
    background: var(--accent);
  }
  .trouble {
    box-shadow: inset 0 0 0 1px var(--down);
    background: var(--down-wash);
    color: var(--down);
    font-weight: 700;
    animation: none;
  }
  .countdown {
    box-shadow: inset 0 0 0 1px var(--drain-line);
    background: linear-gradient(90deg, var(--drain-wash) calc(var(--part) * 100%), var(--raised) 0);
    color: var(--drain);
    font-weight: 600;
  }
</style>
