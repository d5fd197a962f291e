<script lang="ts">
  /** All lessons with what a teacher needs, to be printed. */
  import { texts } from "./texts";
  import type { Course } from "./course.svelte";
  import { t } from "../messages";
  import Prose from "../widgets/Prose.svelte";

  let { course }: { course: Course } = $props();

  let minutes = $derived(course.lessons.reduce((sum, lesson) => sum + (lesson.minutes ?? 0), 0));

  function close() {
    course.isForTeachers = false;
  }

  function onkeydown(event: KeyboardEvent) {
    if (event.key === "Escape") close();
  }
</script>

<svelte:window {onkeydown} />

<article aria-label={texts.teachers}>
  <div class="tools">
    <button class="primary" onclick={() => print()}>{texts.print}</button>
    <button class="outlined" onclick={close}>{t.dismiss}</button>
  </div>
  <h1>{texts.teachersTitle}</h1>
  <p>{texts.teachersIntro(course.lessons.length, minutes)}</p>
  <p><Prose text={texts.teachersMark} /></p>
  {#each course.lessons as lesson, index (lesson.name)}
    {#if lesson.chapter && lesson.chapter !== course.lessons[index - 1]?.chapter}
      <h2>{texts.chapter(lesson.chapter, lesson.chapter_title)}</h2>
    {/if}
    <section>
      <h3>{lesson.title} <span class="muted">{texts.minutes(lesson.minutes ?? 0)}, #lesson={lesson.name}</span></h3>
      <p><Prose text={lesson.concept} /></p>
      <p><Prose text={lesson.task} /></p>
      <dl>
        <dt>{texts.idea}</dt>
        <dd><Prose text={`${lesson.idea} ${lesson.explanation}`} /></dd>
        <dt>{texts.solutionTitle}</dt>
        <dd class="mono">{lesson.solution.join("\n")}</dd>
        {#if lesson.wrong.length > 0}
          <dt>{texts.mistake}</dt>
          <dd><span class="mono">{lesson.wrong.join("\n")}</span><br /><Prose text={lesson.mistake} /></dd>
        {/if}
      </dl>
    </section>
  {/each}
</article>

<style>
  article {
    position: fixed;
    inset: 0;
    z-index: 30;
    overflow: auto;
    background: var(--paper);
    padding: 1.5rem max(1.25rem, 50cqw - 24rem) 3rem;
  }
  .tools {
    position: sticky;
    top: 0;
    float: right;
    display: flex;
    gap: 0.4rem;
  }
  h1 {
    font-size: 22px;
    margin: 0 0 0.5rem;
  }
  h2 {
    font-size: 17px;
    color: var(--ink);
    margin-top: 2rem;
  }
  h3 {
    font-size: 14.5px;
  }
  h3 .muted {
    font-weight: 400;
    font-size: 12.5px;
  }
  p {
    margin: 0.3rem 0;
  }
  section {
    break-inside: avoid;
  }
  dl {
    display: grid;
    grid-template-columns: 9rem minmax(0, 1fr);
    gap: 0.25rem 1rem;
    margin: 0.5rem 0 1.4rem;
  }
  dt {
    color: var(--muted);
  }
  dd {
    margin: 0;
  }
  .mono {
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  @media (max-width: 640px) {
    dl {
      grid-template-columns: minmax(0, 1fr);
    }
  }
  @media print {
    article {
      position: static;
      overflow: visible;
      padding: 0;
    }
    .tools {
      display: none;
    }
    :global(html, body, #app, .page:has(> article)) {
      height: auto !important;
    }
    :global(.page:has(> article) > :not(article)) {
      display: none !important;
    }
  }
</style>
