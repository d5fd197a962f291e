<script lang="ts">
  /** A lesson as a game: the offer, the time that is left, and the result. */
  import { untrack } from "svelte";
  import type { Course, Lesson } from "./course.svelte";
  import { texts } from "./texts";
  import type { Player } from "../simulation/player.svelte";
  import Prose from "../widgets/Prose.svelte";

  interface Props {
    course: Course;
    player: Player;
    lesson: Lesson;
    onstart: () => void;
  }
  let { course, player, lesson, onstart }: Props = $props();

  const URGENT_SECONDS = 10;

  const secondsAfter = (at: number) => Math.max(0, Math.ceil(((lesson.countdown_ns ?? 0) - at) / 1e9));
  let totalSeconds = $derived(secondsAfter(lesson.begins_ns));
  let secondsLeft = $derived(secondsAfter(player.now));

  $effect(() => {
    const isStalled = course.race === "running" && !player.isPlaying && player.clock.typing === 0;
    if (isStalled) untrack(() => void course.keepRacing());
  });

  function start() {
    course.startRace();
    onstart();
  }
</script>

<div class="countdown" class:urgent={secondsLeft <= URGENT_SECONDS}>
  {#if course.race === "running"}
    <span role="timer"><Prose text={lesson.countdown} /> <strong>{texts.raceLeft(secondsLeft)}</strong></span>
    <button onclick={() => course.stopRace()}>{texts.raceStop}</button>
    <progress max={totalSeconds} value={secondsLeft} aria-hidden="true"></progress>
  {:else}
    {#if course.race === "over"}
      <span role="alert">{course.isSolved ? texts.raceWon(secondsAfter(course.solvedAt)) : texts.raceLost}</span>
    {/if}
    <button class="outlined" title={texts.raceAbout} onclick={start}>{texts.race(totalSeconds)}</button>
  {/if}
</div>

<style>
  .countdown {
    --colour: var(--accent);
    display: flex;
    flex-wrap: wrap;
    gap: 0.2rem 0.6rem;
    align-items: baseline;
    justify-content: space-between;
  }
  .urgent {
    --colour: var(--trouble);
  }
  strong {
    font-size: 19px;
    font-variant-numeric: tabular-nums;
    color: var(--colour);
  }
  button {
    font-size: 13px;
  }
  progress {
    width: 100%;
    accent-color: var(--colour);
  }
</style>
