<script lang="ts">
  /** One sentence in a box of fixed height, and below it the main button, which therefore never moves. */
  import { frame } from "../frame/state.svelte";
  import { preferences } from "../frame/preferences.svelte";
  import { t } from "../messages";
  import type { Reader } from "../pages/reader.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { fitText } from "../widgets/fit-text";
  import Prose from "../widgets/Prose.svelte";
  import Sentence from "./Sentence.svelte";
  import Steps from "./Steps.svelte";

  interface Props {
    player: Player;
    reader: Reader | null;
    /** Whether the button stands beside the sentence, which leaves the height to a long text or to the picture. */
    isFlat: boolean;
    onlessons: () => void;
    onquestion: (() => void) | undefined;
  }
  let { player, reader, isFlat, onlessons, onquestion }: Props = $props();

  let isUntouched = $derived(player.terminal.enteredCount === 0);

  /** Whether the run has more to show before the next block of a page, or before an offer. */
  let hasMore = $derived.by(() => {
    const pageGoesOn = reader && (reader.isTour || reader.next < reader.page.blocks.length);
    if (pageGoesOn && (preferences.playsThrough || isUntouched)) return false;
    return player.clock.nextStop !== undefined || player.future?.complete === false;
  });

  let steps: Steps | undefined = $state();
  export const goOn = () => steps?.goOn();
  export const goBack = () => steps?.goBack();
</script>

<section class="narrator" class:flat={isFlat} aria-label={t.narrator.name}>
  <div class="sentence" {@attach fitText}>
    <div>
      {#if frame.cue}
        <p aria-live="polite"><Prose text={frame.cue.sentence} /></p>
      {:else if player.experiment}
        {@const { Telling } = player.experiment.parts}
        <Telling experiment={player.experiment} />
      {:else if !player.isLesson && player.active.view}
        <Sentence {player} {reader} {hasMore} />
      {/if}
    </div>
  </div>
  <Steps bind:this={steps} {player} {reader} {hasMore} {onlessons} {onquestion} />
</section>

<style>
  .narrator {
    flex: none;
    padding-inline: var(--inset);
  }
  .sentence {
    display: flex;
    height: clamp(112px, 23cqh, 300px);
    margin-block: 7px;
    overflow: hidden auto;
    font-size: clamp(17px, 1.54cqw, 40px);
    font-weight: 700;
    line-height: 1.36;
    overflow-wrap: anywhere;
  }
  .sentence > div {
    margin-block: auto;
  }
  .sentence :global(p) {
    margin: 0;
  }
  @media (min-width: 1100px) {
    .flat {
      display: grid;
      grid-template-columns: minmax(0, 1fr) auto;
      align-items: start;
      column-gap: var(--inset);
    }
    .flat .sentence {
      height: calc(3.3rem + 34px);
      margin-block: 4px;
      font-size: 1.2rem;
      line-height: 1.25;
    }
    .flat :global(.steps) {
      margin-top: 8px;
    }
  }
  @media (max-width: 699.9px) {
    .narrator {
      background: var(--raised);
    }
    .sentence {
      /* The button is at the foot of the screen, so the text can take its height from the picture. */
      height: auto;
      min-height: 72px;
      max-height: 40cqh;
      margin-block: 2px;
      font-size: 16px;
    }
  }
</style>
