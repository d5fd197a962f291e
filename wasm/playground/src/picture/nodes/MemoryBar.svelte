<script lang="ts">
  /** A bar of memory, with a piece for each task. What has found no room passes the mark at the bar's end. */
  import { bytes } from "../../messages/format";
  import { texts } from "../../messages/mechanism";
  import { totalBytes, type Gauge, type Piece } from "../../simulation/gauges";
  import type { Player } from "../../simulation/player.svelte";
  import { taskName } from "../../simulation/tasks";
  import { textWidth } from "../../widgets/labels";
  import { LETTER_SIZE } from "../layout/plan";

  let { player, gauge, width }: { player: Player; gauge: Gauge; width: number } = $props();

  /** The share of the width at which the bar ends. The rest is for an overflow. */
  const END = 0.82;
  const LABEL_PADDING = 5;

  let { kind, capacityBytes, pieces } = $derived(gauge);
  let isKilled = $derived(pieces.some(({ state }) => state === "killed"));
  let isRefused = $derived(pieces.some(({ state }) => state === "refused"));
  let overflow = $derived(Math.min(1, shareOf(totalBytes(pieces))) - END);

  function shareOf(amount: number): number {
    return (END * amount) / Math.max(1, capacityBytes);
  }

  function nameOf({ task }: Piece): string {
    const known = player.task(task);
    return known ? taskName(known, player.serviceNames) : "";
  }

  const firstToFit = (wordings: string[], room: number, isBold = true) =>
    wordings.find((words) => textWidth(words, LETTER_SIZE, isBold ? "bold" : undefined) <= room);

  /** The longest comes first. */
  let captions = $derived.by(() => {
    const capacity = bytes(capacityBytes);
    if (kind === "limit")
      return [`${pieces.map(nameOf).join()} ${texts.limit} ${capacity}`, `${texts.limit} ${capacity}`];

    const word = kind === "reserved" ? texts.reserved : isKilled ? texts.memoryNeeded : texts.memoryInUse;
    const amount = bytes(totalBytes(pieces.filter(({ state }) => state !== "refused")));
    const unit = capacity.slice(capacity.indexOf(" "));
    const ratio = `${amount.replace(unit, "")}/${capacity}`;
    return [`${word} ${amount} / ${capacity}`, `${word} ${ratio}`, `${word} ${ratio.replace(unit, "")}`, ratio];
  });

  const sizeOf = (piece: Piece) => `${piece.state === "refused" ? "+" : ""}${bytes(piece.bytes)}`;
  const accountOf = (piece: Piece) => `${nameOf(piece)} ${sizeOf(piece)}`.trim();

  function labelOf(piece: Piece): string | undefined {
    const count = sizeOf(piece).replace(/ .*/, "");
    const wordings = {
      limit: [accountOf(piece), `${nameOf(piece)}: ${count}`, sizeOf(piece)],
      use: [accountOf(piece), nameOf(piece)],
      reserved: [sizeOf(piece)],
    };
    return firstToFit([...wordings[kind], count], width * shareOf(piece.bytes) - LABEL_PADDING);
  }

  const fateOf = (piece: Piece) =>
    piece.state === "held" ? accountOf(piece) : `${accountOf(piece)} ${texts.pieces[piece.state]}`;
  let account = $derived([captions[0], ...pieces.map(fateOf)].join(", "));
</script>

<div
  class="gauge {kind}"
  class:killed={isKilled}
  class:refused={isRefused}
  role="img"
  aria-label={account}
  title={account}
>
  <p class="fact clipped">{firstToFit(captions, width, isKilled) ?? captions.at(-1)}</p>
  <div class="bar" style:--end="{100 * END}%">
    {#each pieces as piece, index (index)}
      <span
        class="piece"
        data-state={piece.state}
        style:width="{100 * shareOf(piece.bytes)}%"
        style:--colour={player.liveryOf(player.task(piece.task)).colour}
      >
        {labelOf(piece)}
      </span>
    {/each}
    {#if (isKilled || isRefused) && overflow > 0}<i class="overflow" style:width="{100 * overflow}%"></i>{/if}
  </div>
</div>

<style>
  .gauge {
    height: 38px;
    font-size: 13px;
    white-space: nowrap;
  }
  p {
    margin: 0;
    color: var(--muted);
    line-height: 17px;
  }
  .killed p {
    color: var(--down);
    font-weight: 700;
  }
  .bar {
    position: relative;
    display: flex;
    height: 19px;
    overflow: clip;
    background: linear-gradient(90deg, var(--line) var(--end), transparent 0);
  }
  /* The mark of the limit, or of the node's size. */
  .bar::after {
    content: "";
    position: absolute;
    inset: 0 auto 0 calc(var(--end) - 1px);
    width: 3px;
    background: var(--ink);
  }
  .piece {
    flex: none;
    text-indent: 3px;
    overflow: clip;
    box-shadow: inset 0 0 0 1px var(--colour);
    background: color-mix(in srgb, var(--colour) 55%, var(--raised));
    color: var(--ink);
    font-weight: 600;
    line-height: 19px;
  }
  .reserved .piece {
    --stripe: color-mix(in srgb, var(--colour) 30%, var(--raised));
    background: repeating-linear-gradient(135deg, var(--stripe) 0 3px, var(--raised) 0 6px);
  }
  .reserved .piece[data-state="refused"] {
    outline: 1.5px dashed var(--drain);
    outline-offset: -1.5px;
    box-shadow: none;
    background: var(--drain-wash);
    color: var(--drain);
  }
  .overflow {
    position: absolute;
    inset: 0 auto 0 var(--end);
    min-width: 6px;
    background: var(--down);
  }
  .refused .overflow {
    background: var(--drain-line);
    opacity: 0.6;
  }
</style>
