<script lang="ts">
  /** The lesson that is open: its question, then its task, and what became of the last line. */
  import { texts } from "./texts";
  import { untrack } from "svelte";
  import type { Course } from "./course.svelte";
  import { clock } from "../messages/format";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import Article from "../pages/Article.svelte";
  import Commands from "./Commands.svelte";
  import Countdown from "./Countdown.svelte";
  import Goals from "./Goals.svelte";
  import Prose from "../widgets/Prose.svelte";

  interface Props {
    course: Course;
    player: Player;
    /** Puts a line into the console. */
    prefill: (line: string) => void;
    /** Moves into the console; absent where that would open a keyboard over the exercise. */
    focus: (() => void) | undefined;
    onopen: (lesson: string) => void;
    onlist: () => void;
  }
  let { course, player, prefill, focus, onopen, onlist }: Props = $props();

  let lesson = $derived(course.current);
  /** An earlier revision stands in the chapter of the newest. */
  let listed = $derived(course.lessons.find(({ name }) => name === lesson?.name) ?? lesson);
  let isWorking = $derived(!course.isAsking && !course.isShowing);
  let missed = $derived(course.isSolved ? null : course.missed);
  /** When the question is answered; nothing may happen for a while before that. */
  let answeredAt = $derived(
    Math.min(
      course.guess?.ends_ns ?? Infinity,
      player.ahead?.complete && player.ahead.quiet ? player.clock.end : Infinity,
    ),
  );
  let isShown = $derived(course.guess !== null && player.now >= answeredAt);
  let { hasSolution } = $derived(course);
  let said: HTMLElement | undefined = $state();

  $effect(() => {
    void player.terminal.log;
    untrack(() => void course.judgeLine());
  });
  $effect(() => {
    if (!player.isPlaying) untrack(() => void course.judgeMoment());
  });
  $effect(() => {
    player.wanted = (isWorking && lesson?.wanted) || [];
    return () => (player.wanted = []);
  });
  // Inside another page, taking the focus would scroll that page.
  $effect(() => {
    if (lesson && isWorking && focus && window === top) untrack(focus);
  });
  // On a phone it is below the console, and after a long task below the edge.
  $effect(() => {
    void [course.hintCount, hasSolution, course.account];
    if (course.goals || course.hintCount > 0) said?.scrollIntoView({ block: "nearest" });
  });

  async function handIn() {
    const [{ saveText }, text] = await Promise.all([import("../work/save"), player.sim.ask("session", course.moment)]);
    saveText(`${lesson?.name || "lesson"}.yaml`, text);
  }
</script>

{#if lesson}
  <section class="lesson" aria-label={lesson.title}>
    <div class="task">
      <p class="place">
        <button onclick={onlist}>{t.course.name}</button>
        {#if listed?.chapter && listed.chapter_title}
          <span>{texts.chapter(listed.chapter, listed.chapter_title)}</span>
        {/if}
      </p>
      <h1>{lesson.title}</h1>
      {#if lesson.concept}
        <p class="concept"><Commands text={lesson.concept} {prefill} /></p>
      {/if}
      {#if lesson.demo.length > 0 && !course.isSolved && isWorking && course.race === "off"}
        <button class="outlined" onclick={() => course.show()}>{texts.show}</button>
      {/if}
      {#if course.demo}
        <p class="muted">{texts.showing}</p>
        <Article reader={course.demo} {prefill} />
        <button class="outlined" onclick={() => course.endShow()}>{texts.shown}</button>
      {:else if course.isAsking}
        {#if !course.guess}<p class="muted">{texts.question}</p>{/if}
        <p><Commands text={lesson.question} {prefill} /></p>
        <div class="answers">
          {#each lesson.answers as answer, index (index)}
            {@const isRight = isShown && course.guess?.right.includes(index)}
            {@const isChosen = course.guess?.chosen === index}
            <button
              class="outlined"
              class:right={isRight}
              class:chosen={isChosen}
              disabled={course.guess !== null}
              onclick={() => course.answer(index)}
            >
              <Commands text={answer} prefill={() => undefined} />
              {#if isRight}<span class="mark">✓ {texts.isTrue}</span>{/if}
              {#if isChosen}<span class="mark">{texts.isYours}</span>{/if}
            </button>
          {/each}
        </div>
        {#if course.guess}
          <div class="result" role="status">
            {#if isShown}
              <p>
                {course.guess.right.includes(course.guess.chosen) ? texts.guessedRight : texts.guessedWrong}
              </p>
              {#if lesson.because}<p><Commands text={lesson.because} {prefill} /></p>{/if}
              <button class="primary" onclick={() => course.learn()}>{texts.begin}</button>
            {:else}
              <p>{texts.watching}</p>
              <button class="outlined" onclick={() => player.clock.seek(answeredAt)}>{texts.skip}</button>
            {/if}
          </div>
        {/if}
      {:else}
        <p><Commands text={lesson.task} {prefill} /></p>
        <Goals names={lesson.goals} goals={course.goals} />
        {#if lesson.countdown_ns}<Countdown {course} {player} {lesson} onstart={() => prefill("")} />{/if}
      {/if}
    </div>
    {#if isWorking}
      <div class="said" bind:this={said}>
        <div role="status" class="verdict" class:solved={course.isSolved} class:lost={missed?.state === "lost"}>
          {#if course.isSolved}
            <h2>✓ {texts.solved}</h2>
            {#if lesson.idea}<p><Commands text={lesson.idea} {prefill} /></p>{/if}
            {#if course.account.length > 0}
              <h3>{texts.account}</h3>
              <ol class="account">
                {#each course.account as { at_ns, is_ahead, text }, index (index)}
                  <li>
                    <button class="mono" onclick={() => (player.clock.pause(), player.clock.seek(at_ns))}>
                      {clock(at_ns, 1)}
                    </button>
                    <span>
                      <Prose {text} />
                      {#if is_ahead && at_ns > player.now}<span class="muted">({texts.ahead})</span>{/if}
                    </span>
                  </li>
                {/each}
              </ol>
            {/if}
            {#if lesson.explanation}<p><Commands text={lesson.explanation} {prefill} /></p>{/if}
            {#if course.next}
              {@const next = course.next}
              <button class="primary" onclick={() => onopen(next.name)}>{texts.next(next.title)}</button>
            {:else if lesson.name}
              <p>{texts.last}</p>
            {/if}
          {:else if missed}
            <h2>{missed.state === "lost" ? `✗ ${texts.lost}` : texts.open}</h2>
            {#each missed.differences ?? [] as text, index (index)}
              <p class="difference"><Commands {text} {prefill} /></p>
            {/each}
            <p><Commands text={missed.why} {prefill} /></p>
            {#if missed.state === "lost"}
              <p class="muted">{texts.lostAbout}</p>
              <button class="primary" onclick={() => course.undo()}>{texts.undo}</button>
            {:else if course.isAstray}
              <p class="muted">{texts.astray}</p>
              <button class="outlined" onclick={() => player.type("undo")}>{texts.undo}</button>
            {/if}
          {:else if course.race === "off"}
            <p class="muted">{texts.clock}</p>
          {/if}
        </div>
        {#if course.hintCount > 0 && !course.isSolved}
          <div class="hint">
            <h2>{texts.hintOf(course.hintCount, lesson.hints.length)}</h2>
            <p><Commands text={lesson.hints[course.hintCount - 1] ?? ""} {prefill} /></p>
          </div>
        {/if}
        {#if hasSolution}
          <div class="hint">
            <h2>{texts.solutionTitle}</h2>
            {#each lesson.solution as line, index (index)}
              <p class="line"><Commands text={`\`${line}\``} {prefill} /></p>
            {/each}
          </div>
        {/if}
        <div class="tools">
          {#if course.isSolved}
            <!-- What helped is no longer needed. -->
          {:else if course.hintCount < lesson.hints.length}
            <button class="outlined" onclick={() => course.showHint()}>
              {course.hintCount === 0 ? texts.hint : texts.nextHint}
            </button>
          {:else if !hasSolution}
            <button class="outlined" onclick={() => course.showSolution()}>{texts.solution}</button>
          {/if}
          <button onclick={() => course.restart()}>{texts.restart}</button>
          <button onclick={handIn} title={texts.handInAbout}>{texts.handIn}</button>
        </div>
      </div>
    {/if}
  </section>
{/if}

<style>
  .lesson {
    flex: 3 1 0;
    min-height: 0;
    overflow: auto;
    padding: 0.8rem 1.25rem 1.25rem;
    font-size: 14.5px;
    line-height: 1.5;
  }
  .place {
    margin: 0;
    font-size: 12.5px;
    color: var(--muted);
  }
  .place button {
    padding: 0.15rem 0.4rem;
    margin-left: -0.4rem;
    color: var(--accent);
  }
  h1 {
    margin: 0.25rem 0 0.5rem;
    font-size: 19px;
    line-height: 1.25;
    font-weight: 650;
    letter-spacing: -0.01em;
  }
  p {
    margin: 0.5rem 0;
    overflow-wrap: anywhere;
  }
  .concept {
    color: var(--muted);
  }
  .answers {
    display: grid;
    gap: 0.4rem;
  }
  .answers button {
    text-align: left;
    padding: 0.5rem 0.7rem;
    color: var(--ink);
    opacity: 1;
  }
  .answers .chosen {
    border-color: var(--accent);
  }
  .answers .right {
    border-color: var(--good);
    box-shadow: inset 0 0 0 1px var(--good);
  }
  .mark {
    display: inline-block;
    margin-left: 0.4rem;
    font-size: 12px;
    color: var(--muted);
  }
  .right .mark:first-of-type {
    color: var(--good);
  }
  .verdict,
  .hint {
    margin: 0.9rem 0 0;
    padding: 0.1rem 0 0.1rem 0.8rem;
    border-left: 3px solid var(--line-strong);
  }
  .verdict button {
    margin: 0.2rem 0 0.3rem;
  }
  .solved {
    border-color: var(--good);
  }
  .solved h2 {
    color: var(--good);
  }
  .lost {
    border-color: var(--trouble);
  }
  .lost h2 {
    color: var(--trouble);
  }
  .verdict h2,
  .hint h2 {
    font-size: 13.5px;
    letter-spacing: 0;
    text-transform: none;
  }
  .difference {
    font-weight: 600;
  }
  h3,
  .account {
    margin: 0;
    padding: 0;
    font-size: 13.5px;
  }
  .account li {
    display: flex;
    align-items: baseline;
  }
  .account button {
    flex: 0 0 4.6em;
    margin: 0;
    padding: 0.15em 0;
    text-align: left;
    color: var(--accent);
  }
  .line {
    white-space: pre-wrap;
  }
  .tools {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem;
    margin-top: 0.9rem;
    font-size: 13px;
  }
  @media (max-width: 1000px) {
    .lesson {
      display: contents;
    }
    .task {
      order: -4;
      padding: 0.8rem 1.25rem 0.3rem;
    }
    .said {
      order: -2;
      padding: 0 1.25rem 0.2rem;
    }
  }
</style>
