<script lang="ts">
  /** The lesson that is open: its question, then its task, and what became of the last line. */
  import { texts } from "./texts";
  import { untrack } from "svelte";
  import type { LessonView } from "../core";
  import type { Course } from "./course.svelte";
  import { clock } from "../messages/format";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import Article from "../pages/Article.svelte";
  import Commands from "./Commands.svelte";
  import Countdown from "./Countdown.svelte";
  import { frame, type Cue, type Step } from "../frame/state.svelte";
  import Wanted from "./Wanted.svelte";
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

  /** A longer task is no sentence to be read in bold letters, and stands in the sheet. */
  const SHORT_TASK_LENGTH = 180;

  let lesson = $derived(course.current);
  let task = $derived(lesson?.task ?? "");
  let isTaskLong = $derived(task.length > SHORT_TASK_LENGTH);
  /** An earlier revision stands in the chapter of the newest. */
  let listed = $derived(course.lessons.find(({ name }) => name === lesson?.name) ?? lesson);
  let isWorking = $derived(!course.isAsking && !course.isShowing);
  let missed = $derived(course.isSolved ? null : course.missed);
  /** When the question is answered; nothing may happen for a while before that. */
  let answeredAt = $derived.by(() => {
    const endsAt = course.guess?.ends_ns ?? Infinity;
    const endsIdle = player.ahead?.complete && player.ahead.quiet;
    return endsIdle ? Math.min(endsAt, player.clock.end) : endsAt;
  });
  let isRevealed = $derived(course.guess !== null && player.now >= answeredAt);
  let { hasSolution } = $derived(course);
  let feedback: HTMLElement | undefined = $state();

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

  // After a long task, what is said about a line would lie below the edge.
  $effect(() => {
    void [course.hintCount, hasSolution, course.account];
    if (course.goals || course.hintCount > 0) feedback?.scrollIntoView({ block: "nearest" });
  });

  /** A step for the main button. It also shows the lesson's sheet, where the result of the step is written. */
  const step = (label: string, act: () => unknown): Step => ({
    label,
    isOffer: true,
    act() {
      player.deselect();
      frame.show("home");
      act();
    },
  });

  function questionCue(): Cue {
    const { guess } = course;
    const begin = step(texts.begin, () => course.learn());

    if (!guess) return { sentence: texts.question, step: { ...begin, isDisabled: true } };
    if (!isRevealed) return { sentence: texts.watching, step: step(texts.skip, () => player.clock.seek(answeredAt)) };
    return { sentence: guess.right.includes(guess.chosen) ? texts.guessedRight : texts.guessedWrong, step: begin };
  }

  function helpStep(): Step {
    if (course.hintCount < (lesson?.hints.length ?? 0)) {
      return step(course.hintCount === 0 ? texts.hint : texts.nextHint, () => course.showHint());
    }
    return { ...step(texts.solution, () => course.showSolution()), isDisabled: hasSolution };
  }

  /** A lesson has no narrator, because what happens and why is its exercise. Its sentence is the task, or what a try lacks. */
  function cue(): Cue {
    if (course.demo) return { sentence: texts.showing, step: step(texts.shown, () => course.endShow()) };
    if (course.isAsking) return questionCue();
    if (missed?.state === "lost") return { sentence: `${texts.lost}.`, step: step(texts.undo, () => course.undo()) };

    if (course.isSolved) {
      const { next } = course;
      return {
        sentence: texts.allReached,
        step: next ? step(texts.next(next.title), () => onopen(next.name)) : step(t.course.name, onlist),
      };
    }

    // A line that only looks at the swarm is no try.
    const hasTried = (player.history?.undoCount ?? 0) > 0;
    const diagnosis = hasTried && missed ? (missed.differences?.[0] ?? missed.why) : "";
    return { sentence: diagnosis || (isTaskLong ? texts.solveIt : task), step: helpStep() };
  }

  $effect(() => {
    frame.cue = cue();
    return () => (frame.cue = null);
  });

  function pauseAt(at: number) {
    player.clock.pause();
    player.clock.seek(at);
  }

  async function handIn() {
    // The lines of another tab may still be on their way into this swarm.
    const session = player.inTurn(() => player.sim.ask("session", course.moment));
    const { saveScenario } = await import("../works/placeholders");
    await saveScenario(`${lesson?.name || "lesson"}.yaml`, await session, player);
  }
</script>

{#snippet introduction({ concept, demo }: LessonView)}
  {#if concept}
    <p class="concept"><Commands text={concept} {prefill} /></p>
  {/if}
  {#if demo.length > 0 && !course.isSolved && isWorking && course.race === "off"}
    <button class="outlined" onclick={() => course.show()}>{texts.show}</button>
  {/if}
{/snippet}

{#if lesson}
  <section class="lesson leaf" aria-label={lesson.title}>
    <div class="task">
      <p class="place">
        <button onclick={onlist}>{t.course.name}</button>
        {#if listed?.chapter && listed.chapter_title}
          <span>{texts.chapter(listed.chapter, listed.chapter_title)}</span>
        {/if}
      </p>
      <h1 class="hidden">{lesson.title}</h1>
      <!-- Before a long task, the introduction would push the goals out of view. -->
      {#if !(isWorking && isTaskLong)}{@render introduction(lesson)}{/if}
      {#if course.demo}
        <Article reader={course.demo} {prefill} />
      {:else if course.isAsking}
        <p><Commands text={lesson.question} {prefill} /></p>
        <div class="answers">
          {#each lesson.answers as answer, index (index)}
            {@const isRight = isRevealed && course.guess?.right.includes(index)}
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
        {#if isRevealed && lesson.because}<p role="status"><Commands text={lesson.because} {prefill} /></p>{/if}
      {:else}
        <p hidden={frame.cue?.sentence === task}><Commands text={task} {prefill} /></p>
        <Goals names={lesson.goals} goals={course.goals} />
        <Wanted {player} />
        {#if lesson.countdown_ns}<Countdown {course} {player} {lesson} onstart={() => prefill("")} />{/if}
        {#if isTaskLong}{@render introduction(lesson)}{/if}
      {/if}
    </div>
    {#if isWorking}
      <div class="said" bind:this={feedback}>
        <div role="status" class="verdict" class:solved={course.isSolved} class:lost={missed?.state === "lost"}>
          {#if course.isSolved}
            <h2>✓ {texts.solved}</h2>
            {#if lesson.idea}<p><Commands text={lesson.idea} {prefill} /></p>{/if}
            {#if course.account.length > 0}
              <h3>{texts.account}</h3>
              <ol class="account">
                {#each course.account as { at_ns, is_ahead, text }, index (index)}
                  <li>
                    <button class="mono" onclick={() => pauseAt(at_ns)}>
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
            {#if !course.next && lesson.name}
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
          <button onclick={() => course.restart()}>{texts.restart}</button>
          <button onclick={handIn} title={texts.handInAbout}>{texts.handIn}</button>
        </div>
      </div>
    {/if}
  </section>
{/if}

<style>
  .lesson {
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
</style>
