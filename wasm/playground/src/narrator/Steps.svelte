<script lang="ts">
  /** The main button, which takes the next step, and the controls of the pace. */
  import type { Snippet } from "svelte";
  import { perform } from "../build/actions";
  import { isFigure, preferences } from "../frame/preferences.svelte";
  import { projector } from "../frame/projector.svelte";
  import { t } from "../messages";
  import { linesOf, type Reader } from "../pages/reader.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { first } from "../examples/scenarios";
  import { painted } from "../simulation/sim";

  interface Props {
    player: Player;
    reader: Reader | null;
    /** Whether the run has more to show before the next block of a page, or before an offer. */
    hasMore: boolean;
    /** Whether the first minute is still to begin. */
    isOpening: boolean;
    onlessons: () => void;
    /** The other ways on from the end of the first minute. */
    exits: Snippet;
  }
  let { player, reader, hasMore, isOpening, onlessons, exits }: Props = $props();

  interface Step {
    label: string;
    act: () => unknown;
    line?: string;
    /** Whether the step leaves the run or changes it unasked. The key that goes on never does that. */
    isOffer?: boolean;
  }

  let { experiment } = $derived(player);
  let { nextStop } = $derived(player.clock);
  let tour = $derived(reader?.isTour ? reader : null);
  let block = $derived(reader?.page.blocks[reader.next]);

  /** The first picture does not need the offers. */
  let proposal = $state.raw<typeof import("../build/proposal").proposal>();
  void painted.then(() => import("../build/proposal")).then((it) => (proposal = it.proposal));
  /** A count changes less often than the clock. */
  let pastCount = $derived(player.lines.findLastIndex(({ at_ns }) => at_ns <= (player.frame?.now ?? 0)) + 1);

  /** A scenario that plays by itself has its own story, so only free play gets an offer. */
  let offer = $derived.by(() => {
    const { view, canChange, yaml, terminal, series, ahead } = player;
    const isEmpty = ahead?.complete === true && series.length === 0;
    const isFree = yaml === first.yaml || terminal.log.length > 0 || isEmpty;
    return view && isFree && !reader && !experiment
      ? proposal?.(view, canChange, isEmpty, player.lines.slice(0, pastCount))
      : null;
  });

  let step = $derived.by((): Step => {
    const isOfferDue =
      offer && (offer.isUrgent || preferences.playsThrough || (!nextStop && player.terminal.log.length === 0));
    if ((hasMore && !isOfferDue) || (!reader && !proposal))
      return { label: t.narrator.next, act: () => player.clock.goOn() };
    if (reader?.asking?.isOpen) {
      const { block: index, choice } = reader.asking;
      const label = choice === undefined ? t.narrator.needsValue : t.narrator.choose(choice);
      return { label, act: () => reader.starters.get(index)?.() };
    }
    const repair = reader?.repair ?? reader?.join;
    if (repair) return repair;
    if (reader && block) {
      const index = reader.next;
      return {
        label: block.label ?? t.narrator.runBlock(index + 1),
        line: block.file ?? linesOf(block).join("; "),
        act: () => (tour ? reader.run(index, block.node, linesOf(block)) : reader.starters.get(index)?.()),
      };
    }
    if (tour && !isFigure) return { label: t.tour.lessons, act: onlessons, isOffer: true };
    if (offer) return { ...offer, act: () => perform(player, offer.line), isOffer: true };
    return { label: t.narrator.again, act: () => (player.clock.seek(0), (player.isPlaying = true)), isOffer: true };
  });

  async function act() {
    // The core may still be looking for the repair that has to come before the next block.
    if (reader && !reader.isBusy && player.clock.typing > 0) await player.inTurn(async () => undefined);
    step.act();
  }

  export function goOn() {
    if (step.isOffer) player.clock.goOn();
    else void act();
  }

  /** Goes to the stop before. At the start of a block, that takes the block back. */
  export function goBack() {
    const run = reader?.runs.at(-1);
    const began = run && player.terminal.log[run.start]?.at;
    // Lines that were typed after a block would be lost with it.
    const isLast = run?.end === player.terminal.log.length;
    if (run && isLast && began !== undefined && (player.clock.previousStop?.at_ns ?? -1) <= began)
      void reader?.rewind(run.block);
    else player.clock.goBack();
  }

  let button: HTMLElement | undefined = $state();
  // Otherwise Enter would press the button that has begun the lecture, and end it.
  $effect(() => {
    if (projector.isWhole) button?.focus();
  });
</script>

<div class="steps">
  <!-- One button for all steps keeps the focus. -->
  <button class="primary" bind:this={button} onclick={act} aria-keyshortcuts={step.isOffer ? undefined : "ArrowRight"}>
    {step.label}
  </button>
  {#if tour && !block && !hasMore && !isFigure}{@render exits()}{/if}
  {#if step.line}<code title={step.line}>{step.line}</code>{/if}
  {#if !isOpening}
    <span class="pace">
      {#if tour}<span>{t.tour.step(Math.max(1, tour.next), tour.page.blocks.length)}</span>{/if}
      <button onclick={goBack} aria-keyshortcuts="ArrowLeft">{t.tour.back}</button>
      <label>
        <input
          type="checkbox"
          role="switch"
          checked={preferences.playsThrough}
          onchange={(event) => {
            preferences.playThrough(event.currentTarget.checked);
            if (preferences.playsThrough) player.isPlaying = true;
          }}
        />
        {t.narrator.through}
      </label>
    </span>
  {/if}
</div>
