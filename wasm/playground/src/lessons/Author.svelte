<script lang="ts">
  /** Makes a lesson: the swarm as it is now is its start, and what the teacher types next is its solution. */
  import { texts } from "./texts";
  import type { PossibleGoal } from "../core";
  import type { Course } from "./course.svelte";
  import { t, words } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import { guard } from "../works/storage";
  import { withPlaceholders } from "../works/values";
  import { addressOf } from "../works/link";
  import { isLocalFile } from "../works/local-file";
  import { savePlayground } from "../works/save";
  import { texts as common } from "../works/texts";

  let { course, player }: { course: Course; player: Player } = $props();

  /** When the learner begins to type; null while the teacher prepares that. */
  let begins = $state<number | null>(null);
  /** When the teacher's solution ends. */
  let end = 0;
  let possibleGoals = $state.raw<PossibleGoal[] | null>(null);
  let title = $state("");
  let task = $state("");
  /** The hints, one in each line. */
  let hints = $state("");
  let chosen = $state<boolean[]>([]);
  let reasons = $state<string[]>([]);
  /** The variables and files whose values came from elsewhere. The lesson has placeholders for them. */
  let replaced = $state.raw<string[]>([]);
  let keepsValues = $state(false);
  let notice = $state("");
  let isComplete = $derived(title.trim() !== "" && task.trim() !== "" && chosen.some(Boolean));

  // The teacher's texts are not stored, so leaving the page would lose them.
  $effect(() => guard(() => title + task + hints !== ""));

  const moment = () => Math.round(Math.max(player.now, player.terminal.end));

  function start() {
    player.isPlaying = false;
    begins = moment();
  }

  async function offerGoals() {
    player.isPlaying = false;
    end = moment();

    const session = await player.sim.ask("session", end);
    replaced = (await withPlaceholders(session, { page: "" })).names;
    possibleGoals = await player.sim.ask("differences", begins ?? 0, end);
    chosen = possibleGoals.map((_, index) => index === 0);
    reasons = possibleGoals.map(() => "");
  }

  async function lessonYaml(): Promise<string> {
    const goals = chosen.flatMap((isChosen, index): [number, string][] =>
      isChosen ? [[index, reasons[index]?.trim() ?? ""]] : [],
    );
    const lines = hints
      .split("\n")
      .map((hint) => hint.trim())
      .filter(Boolean);
    const titles = (possibleGoals ?? []).map((goal) => words(goal.text, goal.message));
    const draft = { begins_ns: begins ?? 0, title, task, goals, hints: lines, titles };
    const yaml = await player.sim.ask("makeLesson", draft, end);
    return keepsValues ? yaml : (await withPlaceholders(yaml, {})).yaml;
  }

  async function save() {
    const [{ saveText }, yaml] = await Promise.all([import("../works/save"), lessonYaml()]);
    saveText("lesson.yaml", yaml);
  }

  async function fragment() {
    const { pack } = await import("../works/share");
    return pack({ yaml: await lessonYaml(), at: begins ?? 0 });
  }

  async function copy() {
    const address = addressOf(await fragment());

    try {
      await navigator.clipboard.writeText(address);
      notice = t.course.copied;
    } catch {
      notice = address;
    }
  }

  async function tryLesson() {
    location.hash = await fragment();
    course.isMaking = false;
  }

  const show = (dialog: HTMLDialogElement) => dialog.showModal();
</script>

<p class="making" role="status">
  {begins === null ? texts.makeStart : texts.makeSolve}
  <button class="primary" onclick={() => (begins === null ? start() : offerGoals())}>
    {begins === null ? texts.makeBegins : texts.makeGoals}
  </button>
  <button class="outlined" onclick={() => (course.isMaking = false)}>{texts.cancel}</button>
</p>
{#if possibleGoals}
  <dialog use:show onclose={() => (possibleGoals = null)} aria-label={texts.make}>
    <h1>{texts.make}</h1>
    <label>{texts.makeTitle}<input bind:value={title} /></label>
    <label>{texts.makeTask}<textarea rows="3" bind:value={task}></textarea></label>
    <label>{texts.makeHints}<textarea rows="2" bind:value={hints}></textarea></label>
    <h2>{texts.makeDifferences}</h2>
    {#each possibleGoals as goal, index (index)}
      <label class="goal">
        <input type="checkbox" bind:checked={chosen[index]} />
        <span>{words(goal.text, goal.message)}</span>
      </label>
      {#if chosen[index]}
        <input class="why" bind:value={reasons[index]} placeholder={texts.makeWhy} aria-label={texts.makeWhy} />
      {/if}
    {:else}
      <p>{texts.makeNothing}</p>
    {/each}
    {#if replaced.length > 0}
      <p role="note">{keepsValues ? common.holdsValues(replaced) : common.replaced(replaced)}</p>
      <label class="goal"><input type="checkbox" bind:checked={keepsValues} /><span>{common.keepValues}</span></label>
    {/if}
    <p class="tools">
      <button class="primary" disabled={!isComplete} onclick={tryLesson}>{texts.makeTry}</button>
      <button class="outlined" disabled={!isComplete} onclick={save}>{texts.makeSave}</button>
      {#if isLocalFile}
        <button class="outlined" disabled={!isComplete} onclick={() => fragment().then(savePlayground)}>
          {common.download}
        </button>
      {:else}
        <button class="outlined" disabled={!isComplete} onclick={copy}>{texts.copyProgress}</button>
      {/if}
      <button onclick={() => (possibleGoals = null)}>{t.dismiss}</button>
    </p>
    <p role="status">{notice}</p>
  </dialog>
{/if}

<style>
  .making {
    order: -1;
    margin: 0;
    padding: 0.4rem 1.25rem;
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem 0.75rem;
    align-items: center;
    background: var(--wash);
    border-bottom: 1px solid var(--line);
  }
  dialog {
    width: min(40rem, 94cqw);
  }
  h1 {
    margin: 0 0 0.5rem;
    font-size: 19px;
  }
  h2 {
    margin: 1rem 0 0.3rem;
    font-size: 13.5px;
  }
  label {
    display: grid;
    gap: 0.2rem;
    margin-top: 0.6rem;
  }
  .goal {
    display: flex;
    gap: 0.5rem;
    overflow-wrap: anywhere;
  }
  input:not([type="checkbox"]),
  textarea {
    padding: 0.35rem 0.5rem;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: var(--paper);
    width: 100%;
  }
  .why {
    margin: 0.25rem 0 0.25rem 1.5rem;
    width: calc(100% - 1.5rem) !important;
  }
  .tools {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
  }
  p {
    overflow-wrap: anywhere;
  }
</style>
