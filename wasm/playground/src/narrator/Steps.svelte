<script lang="ts">
  /** The main button, which takes the next step, and the way back. */
  import { tick } from "svelte";
  import { Aim } from "./aim.svelte";
  import { frame, type Step } from "../frame/state.svelte";
  import { perform } from "../build/actions";
  import { isFigure, preferences } from "../frame/preferences.svelte";
  import { projector } from "../frame/projector.svelte";
  import { t } from "../messages";
  import { linesOf, type Reader } from "../pages/reader.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { first } from "../examples/scenarios";
  import { paragraphsOf } from "./tour";
  import { painted } from "../simulation/sim";

  interface Props {
    player: Player;
    reader: Reader | null;
    /** Whether the run has more to show before the next block of a page, or before an offer. */
    hasMore: boolean;
    onlessons: () => void;
    /** Opens the next question, if one follows the open experiment. */
    onquestion: (() => void) | undefined;
  }
  let { player, reader, hasMore, onlessons, onquestion }: Props = $props();

  /** A longer label has smaller letters, and may take two lines. */
  const SHORT_LABEL_LENGTH = 20;

  let { experiment } = $derived(player);
  let { nextStop } = $derived(player.clock);
  let tour = $derived(reader?.isTour ? reader : null);
  let lastParagraph = $derived(tour ? paragraphsOf(tour).length - 1 : 0);
  let block = $derived(reader?.page.blocks[reader.next]);

  /** The first picture does not need the offers. */
  let proposal = $state.raw<typeof import("../build/proposal").proposal>();
  void painted.then(() => import("../build/proposal")).then((module) => (proposal = module.proposal));
  /** A count changes less often than the clock. */
  let pastCount = $derived(player.lines.findLastIndex(({ at_ns }) => at_ns <= (player.frame?.now ?? 0)) + 1);

  let isEmpty = $derived(player.ahead?.complete === true && player.series.length === 0);
  /** A scenario that plays by itself has its own story, so only free play gets an offer. */
  let isFreePlay = $derived(
    !reader && !experiment && (player.yaml === first.yaml || player.terminal.log.length > 0 || isEmpty),
  );

  let offer = $derived.by(() => {
    if (!player.view || !isFreePlay) return null;
    return proposal?.(player.view, player.tasks, player.canChange, isEmpty, player.lines.slice(0, pastCount));
  });
  /** The managers can refuse commands for a moment, as when one joins. The next offer then comes by itself. */
  let awaitsOffer = $derived(isFreePlay && !offer && !player.canChange && player.now < player.clock.end);

  /** A block prints into the page, so the sheet returns to that. */
  function startBlock(index: number) {
    player.deselect();
    frame.show("home");
    reader?.starters.get(index)?.();
  }

  function watchAgain() {
    player.clock.seek(experiment?.opening ?? 0);
    // An experiment waits on its question.
    player.isPlaying = !experiment;
  }

  const playOn: Step = { label: t.narrator.next, act: () => player.clock.goOn() };

  let nextStep = $derived.by((): Step => {
    if (frame.cue) return frame.cue.step;
    if (player.isLesson) return { label: t.narrator.next, act: () => undefined, isDisabled: true };
    if (experiment?.isHidden) return { label: t.frame.reveal, act: () => experiment.reveal() };

    const again = { label: t.narrator.again, act: watchAgain, isOffer: true };
    if (experiment?.isOver)
      return onquestion ? { label: t.narrator.nextQuestion, act: onquestion, isOffer: true } : again;

    const isOfferDue =
      offer && (offer.isUrgent || preferences.playsThrough || (!nextStop && player.terminal.log.length === 0));
    if ((hasMore && !isOfferDue) || awaitsOffer || (!reader && !proposal)) return playOn;

    if (tour && tour.paragraph < lastParagraph) return { label: t.narrator.next, act: () => (tour.paragraph += 1) };

    if (reader?.asking?.isOpen) {
      const { block: index, choice } = reader.asking;
      const label = choice === undefined ? t.narrator.needsValue : t.narrator.choose(choice);
      return { label, act: () => startBlock(index) };
    }

    const repair = reader?.repair ?? reader?.join;
    if (repair) return repair;
    if (reader && block) {
      const index = reader.next;
      const edit = reader.editOf(index);
      return {
        label: block.label ?? t.narrator.runBlock(index + 1),
        line: edit ? edit.name || edit.text : (block.file ?? linesOf(block).join("; ")),
        act: () => (tour ? reader.run(index, block.node, linesOf(block)) : startBlock(index)),
      };
    }

    if (tour && !isFigure) return { label: t.tour.lessons, act: onlessons, isOffer: true };
    if (offer) return { ...offer, act: () => perform(player, offer.line), isOffer: true };
    return again;
  });

  const aim = new Aim(() => nextStep.label, playOn.label);
  /** What the large button shows. Of a step that is over, only the label stays under the pointer. */
  let largeStep = $derived.by((): Step => {
    if (aim.heldLabel === null) return nextStep;
    return { ...playOn, label: aim.heldLabel, isDisabled: aim.heldLabel !== playOn.label || !hasMore };
  });

  async function takeNextStep() {
    // The core may still be looking for the repair that has to come before the next block.
    if (reader && !reader.isBusy && player.clock.typing > 0) await player.inTurn(async () => undefined);
    nextStep.act();
  }

  async function pressSmallButton() {
    aim.release();
    await tick();
    button?.focus();
    await takeNextStep();
  }

  export function goOn() {
    if (!nextStep.isOffer) void takeNextStep();
    else if (!experiment?.isRecalling) player.clock.goOn();
  }

  /** Goes to the stop before. At the start of a block, that takes the block back. */
  export function goBack() {
    if (experiment) return experiment.goBack();
    if (tour && !hasMore && Math.min(tour.paragraph, lastParagraph) > 0) {
      tour.paragraph = Math.min(tour.paragraph, lastParagraph) - 1;
      return;
    }

    const run = reader?.runs.at(-1);
    const began = run && player.terminal.log[run.start]?.at;
    // Lines that were typed after a block would go with it.
    const isLast = player.terminal.standing.at(-1)?.place === (run?.end ?? 0) - 1;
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

<div class="steps" role="group" onpointerleave={(event) => aim.leave(event)}>
  {#if !isFigure}
    <button
      class="outlined drawer"
      aria-expanded={frame.isDrawerOpen}
      onclick={() => (frame.isDrawerOpen = !frame.isDrawerOpen)}
    >
      {frame.isDrawerOpen ? t.narrator.less : t.narrator.more}
    </button>
  {/if}
  <button
    class="outlined"
    disabled={frame.cue !== null || (tour?.next === 0 && tour.paragraph === 0)}
    onclick={goBack}
    aria-keyshortcuts="ArrowLeft"
  >
    {t.tour.back}
  </button>
  <!-- One button for all steps keeps the focus. -->
  <button
    class="large {aim.heldLabel === null ? 'primary' : 'outlined'}"
    class:long={largeStep.label.length > SHORT_LABEL_LENGTH}
    bind:this={button}
    disabled={largeStep.isDisabled}
    onclick={() => (aim.heldLabel === null ? takeNextStep() : largeStep.act())}
    onpointerenter={(event) => aim.restOnLarge(event)}
    onpointerdown={(event) => aim.restOnLarge(event)}
    onpointerleave={(event) => aim.heldLabel === null && aim.leave(event)}
    aria-keyshortcuts={largeStep.isOffer ? undefined : "ArrowRight"}
  >
    {largeStep.label}
  </button>
  {#if aim.heldLabel === null}
    <code class="muted" title={nextStep.line}>{nextStep.line}</code>
  {:else}
    <button
      class="small primary"
      title={nextStep.line}
      disabled={nextStep.isDisabled}
      onclick={pressSmallButton}
      onpointerenter={() => aim.restOnSmall()}
    >
      {nextStep.label}
    </button>
  {/if}
</div>

<style>
  .steps {
    display: grid;
    grid-template: 3.3rem 34px / 23% minmax(0, 1fr);
    column-gap: 8px;
    width: calc(var(--usual-side) - 2 * var(--inset));
    margin-left: auto;
  }
  button {
    padding: 0 0.3em;
    border-radius: 8px;
    overflow: hidden;
    font-size: 1.07rem;
    line-height: 1.15;
  }
  .large {
    font-size: 1.2rem;
    font-weight: 700;
  }
  .primary:disabled {
    background: var(--wash);
  }
  .long {
    font-size: 1rem;
  }
  .small {
    grid-column: 2;
    min-height: 0;
    margin: 3px 0 1px;
    font-size: 0.93rem;
    font-weight: 700;
    line-height: 1;
  }
  code {
    grid-column: 1 / -1;
    align-self: center;
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
    font: 12px / 14px var(--mono);
    overflow-wrap: anywhere;
  }
  .drawer {
    display: none;
  }
  @media (max-width: 699.9px) {
    .steps {
      position: relative;
      display: flex;
      width: auto;
      height: 44px;
      margin-bottom: 8px;
    }
    .outlined {
      display: block;
      width: 19%;
    }
    .large {
      flex: 1;
    }
    .small {
      position: absolute;
      inset: 0 calc(62% - 8px) 0 0;
      margin: 0;
    }
    code {
      display: none;
    }
  }
</style>
