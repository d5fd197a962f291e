<script lang="ts">
  /** The frame of every run: one sentence about what has just happened, and one button that goes on. */
  import type { Snippet } from "svelte";
  import { clock } from "../messages/format";
  import { isFigure, preferences } from "../frame/preferences.svelte";
  import { projector } from "../frame/projector.svelte";
  import { t } from "../messages";
  import Content from "../pages/Content.svelte";
  import type { Reader } from "../pages/reader.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { settled } from "../simulation/sim";
  import Remarks from "./Remarks.svelte";
  import { lastStop, sentence } from "./sentences";
  import Steps from "./Steps.svelte";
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

  /** There is no stop before the whole core is loaded. */
  const headlinePart = settled.then(() => import("./Headline.svelte"));

  let { experiment } = $derived(player);
  let tour = $derived(reader?.isTour ? reader : null);
  let block = $derived(reader?.page.blocks[reader.next]);
  let isOpening = $derived(tour !== null && player.terminal.log.length === 0);

  let stop = $derived(experiment ? lastStop(player.stops, player.now) : player.stop);
  /** The columns of an experiment that have this stop. */
  let columns = $derived(
    experiment?.columns.filter((one) => stop && lastStop(one.stops, stop.at_ns)?.at_ns === stop.at_ns) ?? [],
  );
  /** Each text once, with the names of its columns unless all have it. */
  let happened = $derived.by(() => {
    if (!stop) return [];
    if (!experiment) return [{ player, message: stop.headline, names: "" }];
    const said = columns.map((one) => ({
      player: one,
      message: (lastStop(one.stops, stop.at_ns) ?? stop).headline,
    }));
    return said.flatMap((one) => {
      const own = said.filter(({ message }) => message.text === one.message.text);
      const names = own.length < experiment.columns.length ? own.map(({ player }) => player.name).join(" / ") : "";
      return own[0] === one ? [{ ...one, names }] : [];
    });
  });

  /** Whether the run has more to show before the next block of a page, or before an offer. */
  let hasMore = $derived(
    !(reader && (preferences.playsThrough || player.terminal.log.length === 0) && (block || tour)) &&
      (player.clock.nextStop !== undefined || player.future?.complete === false),
  );
  /** The words of the first minute about its next block. */
  let lead = $derived.by(() => {
    if (!tour || hasMore) return [];
    const { content } = tour.page;
    const place = (index: number) => content.findIndex(({ tag, number }) => tag === "block" && number === index);
    return content.slice(place(tour.next - 1) + 1, block && place(tour.next));
  });
  let failure = $derived(tour?.answers[tour.runs.at(-1)?.start ?? -1]);

  let steps: Steps | undefined = $state();
  export const goOn = () => steps?.goOn();
  export const goBack = () => steps?.goBack();
</script>

<section
  class="narrator"
  class:tour={tour !== null}
  class:aside={isAside}
  class:compact={experiment !== null}
  aria-label={t.narrator.name}
>
  <div class="words">
    <div class="sentence">
      {#if isOpening}<Content nodes={lead} />{/if}
      <span class="happened" aria-live="polite">
        {#if stop && !isOpening}
          <time>{clock(stop.at_ns)}</time>
          {#await headlinePart then { default: Headline }}
            {#each happened as { player, message, names } (message.text)}<span>
                {#if names}<i>{names}:</i>{/if} <b><Headline {player} {message} /></b>
              </span>{/each}
          {/await}
        {/if}
      </span>
    </div>
    <div class="remarks">
      {#if experiment}
        {@const timer = columns[0]?.timers[0]}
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
  <Steps bind:this={steps} {player} {reader} {hasMore} {isOpening} {onlessons} {exits} />
</section>
