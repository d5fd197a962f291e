<script lang="ts">
  /** The frame of every run: what has just happened, how the swarm stands, and one button that goes on. */
  import type { Snippet } from "svelte";
  import { at, proposal } from "../actions";
  import { clock } from "../format";
  import { isFigure, layout } from "../layout.svelte";
  import { projector } from "../mechanism/projector.svelte";
  import { t } from "../messages";
  import Content from "../pages/Content.svelte";
  import { linesOf, type Reader } from "../pages/reader.svelte";
  import Prose from "../parts/Prose.svelte";
  import type { Player } from "../player.svelte";
  import { first } from "../scenarios";
  import Remarks from "./Remarks.svelte";
  import { pointAt, sentence, sentences } from "./sentences";
  import Timer from "./Timer.svelte";
  import "./narrator.css";

  interface Props {
    player: Player;
    reader: Reader | null;
    /** Whether the narrator stands in the column of the events. */
    isAside: boolean;
    onlessons: () => void;
    /** The other ways on from the end of the first minute. */
    exits: Snippet;
  }
  let { player, reader, isAside, onlessons, exits }: Props = $props();

  /** A longer text gets smaller letters, so that the picture keeps its place. */
  const LONG_LENGTH = 170;

  interface Step {
    label: string;
    act: () => unknown;
    line?: string;
    /** Whether the step leaves the run or changes it unasked. The key that goes on never does that. */
    isOffer?: boolean;
  }

  let { experiment, nextPoint } = $derived(player);
  let tour = $derived(reader?.isTour ? reader : null);
  let block = $derived(reader?.page.blocks[reader.next]);
  let isOpening = $derived(tour !== null && player.log.length === 0);

  let point = $derived(experiment ? pointAt(player.turningPoints, player.now) : player.turningPoint);
  /** The columns of an experiment that have this turning point. */
  let columns = $derived(
    experiment?.columns.filter((one) => point && pointAt(one.turningPoints, point.at_ns)?.at_ns === point.at_ns) ?? [],
  );
  /** Each text once, with the names of its columns unless all have it. */
  let happened = $derived.by(() => {
    if (!point) return [];
    if (!experiment) return [{ text: sentences(point.sentences), all: point.sentences, names: "" }];
    const said = columns.map((one) => pointAt(one.turningPoints, point.at_ns)?.sentences ?? []);
    const texts = said.map(sentences);
    return [...new Set(texts)].map((text) => {
      const own = columns.filter((_, index) => texts[index] === text);
      return {
        text,
        all: said[texts.indexOf(text)] ?? [],
        names: own.length < experiment.columns.length ? own.map(({ name }) => name).join(" / ") : "",
      };
    });
  });
  let situation = $derived(experiment ? "" : sentences(player.mechanism?.situation ?? []));
  let isLong = $derived(happened.reduce((sum, { text }) => sum + text.length, situation.length) > LONG_LENGTH);

  /** Whether the run has more to show before the next block of a page, or before an offer. */
  let hasMore = $derived(
    !(reader && (layout.playsThrough || player.log.length === 0) && (block || tour)) &&
      (nextPoint !== undefined || player.future?.complete === false),
  );
  /** The words of the first minute about its next block. */
  let lead = $derived.by(() => {
    if (!tour || hasMore) return [];
    const { content } = tour.page;
    const place = (index: number) => content.findIndex(({ tag, number }) => tag === "block" && number === index);
    return content.slice(place(tour.next - 1) + 1, block && place(tour.next));
  });
  let failure = $derived(tour?.answers[tour.runs.at(-1)?.start ?? -1]);

  /** A scenario that plays by itself has its own story, so only free play gets an offer. */
  let offer = $derived.by(() => {
    const { view, canChange, yaml, log, series, ahead } = player;
    const isEmpty = ahead?.complete === true && series.length === 0;
    const isFree = yaml === first.yaml || log.length > 0 || isEmpty;
    return view && isFree && !reader && !experiment ? proposal(view, canChange, isEmpty) : null;
  });

  let step = $derived.by((): Step => {
    if (hasMore && !(offer && layout.playsThrough) && !(offer && !nextPoint && player.log.length === 0))
      return { label: t.narrator.next, act: () => player.goOn() };
    if (reader?.asking?.isOpen) {
      const { block: index, choice } = reader.asking;
      const label = choice === undefined ? t.narrator.needsValue : t.narrator.choose(choice);
      return { label, act: () => reader.starters.get(index)?.() };
    }
    if (reader && block) {
      const index = reader.next;
      return {
        label: block.label ?? t.narrator.runBlock(index + 1),
        line: block.file ?? linesOf(block).join("; "),
        act: () => (tour ? reader.run(index, block.node, linesOf(block)) : reader.starters.get(index)?.()),
      };
    }
    if (tour && !isFigure) return { label: t.tour.lessons, act: onlessons, isOffer: true };
    if (offer)
      return { ...offer, act: () => player.type(at(offer.line, player.manager, player.machine)), isOffer: true };
    return { label: t.narrator.again, act: () => (player.seek(0), (player.isPlaying = true)), isOffer: true };
  });

  export function goOn() {
    if (step.isOffer) player.goOn();
    else step.act();
  }

  /** Goes to the turning point before. At the start of a block, that takes the block back. */
  export function goBack() {
    const run = reader?.runs.at(-1);
    const began = run && player.log[run.start]?.at;
    // Lines that were typed after a block would be lost with it.
    const isLast = run?.end === player.log.length;
    if (run && isLast && began !== undefined && (player.previousPoint?.at_ns ?? -1) <= began)
      void reader?.rewind(run.block);
    else player.goBack();
  }

  let button: HTMLElement | undefined = $state();
  // Otherwise Enter would press the button that has begun the lecture, and end it.
  $effect(() => {
    if (projector.isWhole) button?.focus();
  });
</script>

<section
  class="narrator"
  class:tour={tour !== null}
  class:aside={isAside}
  class:compact={experiment !== null}
  aria-label={t.narrator.name}
>
  <div class="words">
    <div class="sentence" class:long={isLong && !isOpening}>
      {#if isOpening}<Content nodes={lead} />{/if}
      <span class="happened" aria-live="polite">
        {#if point && !isOpening}
          <time>{clock(point.at_ns)}</time>
          {#each happened as { text, all, names } (text)}<span>
              {#if names}<i>{names}:</i>{/if} <b><Prose text={sentences(all.slice(0, 1))} /></b>
              <Prose text={sentences(all.slice(1))} />
            </span>{/each}
        {/if}
      </span>
      {#if !isOpening}<span class="situation"><Prose text={situation} /></span>{/if}
    </div>
    <div class="remarks">
      {#if experiment}
        {@const timer = columns[0]?.mechanism?.timers[0]}
        {#if columns[0] && timer}<Timer
            player={columns[0]}
            {timer}
            label="{columns[0].name}: {sentence(timer.message)}"
          />{/if}
      {:else if failure?.hasFailed}<p class="failed">{failure.text}</p>
      {:else if lead.length > 0}{#if !isOpening}<div class="lead"><Content nodes={lead} /></div>{/if}
      {:else}<Remarks {player} isBrief={reader !== null || isFigure || projector.isWhole} hasRoom={isAside} />{/if}
    </div>
  </div>
  <div class="steps">
    <!-- One button for all steps keeps the focus. -->
    <button
      class="primary"
      bind:this={button}
      onclick={() => step.act()}
      aria-keyshortcuts={step.isOffer ? undefined : "ArrowRight"}
    >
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
            checked={layout.playsThrough}
            onchange={(event) => {
              layout.playThrough(event.currentTarget.checked);
              if (layout.playsThrough) player.isPlaying = true;
            }}
          />
          {t.narrator.through}
        </label>
      </span>
    {/if}
  </div>
</section>
