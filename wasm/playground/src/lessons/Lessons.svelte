<script lang="ts">
  /** All lessons by chapter, with what is solved. */
  import { texts } from "./texts";
  import type { Course } from "./course.svelte";
  import { read } from "./progress";
  import { t } from "../messages";
  import { isLocalFile } from "../works/local-file";
  import { addressOf } from "../works/link";

  let { course, onopen }: { course: Course; onopen: (lesson: string) => void } = $props();

  let solved = $derived(new Set(course.progress.solved));
  let chapters = $derived(new Map(course.lessons.map((lesson) => [lesson.chapter, lesson.chapter_title])));
  let next = $derived(course.lessons.find((lesson) => !solved.has(lesson.name)));
  let notice = $state("");

  let dialog: HTMLDialogElement | undefined = $state();
  $effect(() => {
    if (!course.isListed) return dialog?.close();
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>(".primary")?.focus();
  });

  function open(lesson: string) {
    course.isListed = false;
    onopen(lesson);
  }

  async function copyProgress() {
    const address = addressOf(`lessons=${course.progress.solved.join("+")}`);

    try {
      await navigator.clipboard.writeText(address);
      notice = texts.copiedProgress;
    } catch {
      notice = address;
    }
  }

  async function importProgress(file: File | undefined) {
    if (!file) return;

    const progress = read(await file.text());
    if (progress) course.take(progress);
    notice = progress ? texts.openedProgress : texts.noProgress;
  }

  function showTeachersPage() {
    course.isListed = false;
    course.isForTeachers = true;
  }
</script>

<dialog bind:this={dialog} onclose={() => (course.isListed = false)} aria-label={t.course.name}>
  <header>
    <h1>{t.course.name}</h1>
    <button class="outlined" onclick={() => (course.isListed = false)}>{t.dismiss}</button>
  </header>
  <p>{texts.intro}</p>
  {#if next}
    <button class="primary" onclick={() => open(next.name)}>
      {solved.size === 0 ? texts.first(next.title) : texts.goOn(next.title)}
    </button>
  {/if}
  {#if solved.size > 0}<span class="muted count">{texts.solvedOf(solved.size, course.lessons.length)}</span>{/if}
  <div class="chapters">
    {#each chapters as [chapter, title] (chapter)}
      <section>
        <h2>{texts.chapter(chapter ?? 0, title)}</h2>
        <ol>
          {#each course.lessons.filter((lesson) => lesson.chapter === chapter) as lesson (lesson.name)}
            <li>
              <button onclick={() => open(lesson.name)}>
                <span class="sign" class:solved={solved.has(lesson.name)} aria-hidden="true">
                  {solved.has(lesson.name) ? "✓" : "○"}
                </span>
                <span>{lesson.title}</span>
                {#if solved.has(lesson.name)}<span class="hidden">({texts.isSolved})</span>{/if}
                <span class="muted minutes">{texts.minutes(lesson.minutes ?? 0)}</span>
              </button>
            </li>
          {/each}
        </ol>
      </section>
    {/each}
  </div>
  <footer>
    <span class="muted">{texts.progress}</span>
    <button class="outlined" onclick={() => course.download()}>{texts.saveProgress}</button>
    {#if !isLocalFile}<button class="outlined" onclick={copyProgress}>{texts.copyProgress}</button>{/if}
    <label class="outlined">
      {texts.openProgress}
      <input
        class="hidden"
        type="file"
        accept=".json"
        onchange={(event) => {
          void importProgress(event.currentTarget.files?.[0]);
          event.currentTarget.value = "";
        }}
      />
    </label>
    <span class="space"></span>
    <button class="outlined" onclick={showTeachersPage}>
      {texts.teachers}
    </button>
    <button class="outlined" onclick={() => course.make()}>{texts.make}</button>
    <p role="status">{notice}</p>
  </footer>
</dialog>

<style>
  dialog {
    width: min(76rem, 94cqw);
    max-height: 94cqh;
  }
  header {
    display: flex;
    justify-content: space-between;
    align-items: center;
  }
  h1 {
    margin: 0;
    font-size: 22px;
    letter-spacing: -0.01em;
  }
  p {
    max-width: 46rem;
  }
  .count {
    margin-left: 0.7rem;
  }
  .chapters {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(17rem, 1fr));
    gap: 0 2rem;
    margin-top: 0.5rem;
  }
  section {
    margin-top: 1rem;
  }
  h2 {
    font-size: 13.5px;
    color: var(--ink);
  }
  ol {
    list-style: none;
    margin: 0.25rem 0 0;
    padding: 0;
  }
  li button {
    display: flex;
    gap: 0.5rem;
    width: 100%;
    padding-inline: 0.35rem;
    text-align: left;
  }
  .sign {
    color: var(--faint);
  }
  .solved {
    color: var(--good);
  }
  .minutes {
    margin-left: auto;
    white-space: nowrap;
    font-size: 12.5px;
  }
  footer {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.5rem;
    margin-top: 1.4rem;
    font-size: 13px;
  }
  .space {
    flex: 1;
  }
  footer p {
    flex-basis: 100%;
    margin: 0;
    overflow-wrap: anywhere;
  }
  label {
    padding: 0.3rem 0.55rem;
    border-radius: 5px;
    cursor: pointer;
  }
  label:focus-within {
    outline: 2px solid var(--accent);
  }
  @media (max-width: 640px) {
    dialog {
      padding: 1rem;
    }
  }
</style>
