<script lang="ts" module>
  /** The scenario to which a remedy was applied last. Its run begins without it, and that part does not count. */
  let remedied = "";
</script>

<script lang="ts">
  /** "Break it": single failures, the worst first, and then sequences of operations. */
  import { onDestroy, untrack } from "svelte";
  import { withdraw } from "../frame/alerts.svelte";
  import type { CheckRemedy, FindingView, FixesView, StoryView } from "../core";
  import { open } from "../works/intake";
  import { t, words } from "../messages";
  import { hasCode } from "../messages/code";
  import type { Player } from "../simulation/player.svelte";
  import Prose from "../widgets/Prose.svelte";
  import Findings from "./Findings.svelte";
  import Gaps from "./Gaps.svelte";
  import { Job } from "./job.svelte";
  import Remedy from "./Remedy.svelte";
  import Requirements from "./Requirements.svelte";
  import Stories from "./Stories.svelte";
  import { texts } from "./texts";

  interface Props {
    player: Player;
    /** What was found is kept while it is not looked at. */
    isOpen: boolean;
    /** Called before another scenario is opened. */
    leave: () => Promise<void>;
  }
  let { player, isOpen = $bindable(), leave }: Props = $props();

  /**
   * Up to this many runs, remedies are tested unasked. That repeats the search several times, and nothing can be
   * watched meanwhile.
   */
  const SMALL_COUNT = 40;
  /** A changed scenario is played from this long before its change. */
  const LEAD_NS = 1e9;

  const isRemedied = untrack(() => player.yaml === remedied);
  const yaml = untrack(() => player.file());
  const job = new Job(
    async (sim) => sim.ask("search", await yaml, isRemedied),
    async (sim) => {
      const report = await sim.ask("report", false);
      const [sheet, causes] = await sim.ask("found");
      return { report, sheet, causes };
    },
  );

  // The alert about an import would cover what a failure does.
  withdraw("import");
  onDestroy(() => job.sim.close());

  async function play(run: string, at: number, cause: string | StoryView) {
    const experiments = await import("../experiment");
    // The dialog stays until the columns are there: without either, what was found would be forgotten.
    await experiments.watch(player, await yaml, run, at, cause);
    isOpen = false;
  }

  async function watch(promise: number, way: number, what: string) {
    const run = await job.sim.ask("foundRun", promise, way);
    await play(run.yaml, run.at, what);
  }

  function watchFinding({ run, finding: { message } }: FindingView) {
    if (!run) return;

    const row = job.result?.sheet.promises[run.requirement]?.rows.find(({ way }) => way === run.counterexample);
    const failure = hasCode(message, "finding.after") ? message.args.failure : row?.messages.what;
    void watch(run.requirement, run.counterexample, failure ? words(failure.text, failure) : texts.thisFailure);
  }

  /** The core tests the fixes of all findings together. */
  let planned: Promise<[CheckRemedy[], FixesView | null]> | undefined;

  async function testRemedy(requirement: number) {
    planned ??= job.sim.ask("remedies");
    const [trials, fixes] = await planned;
    return { trial: trials.find(({ promise }) => promise === requirement), fixes };
  }

  /** Opens the changed scenario shortly before the change. The one without it stays among the user's works. */
  async function apply(changed: string, at: number) {
    const isOpened = await open(player, changed, leave, Math.max(0, at - LEAD_NS));
    if (!isOpened) return false;

    remedied = changed;
    isOpen = false;
    return true;
  }

  let dialog: HTMLDialogElement | undefined = $state();
  $effect(() => {
    if (isOpen) dialog?.showModal();
    else dialog?.close();
  });
</script>

<dialog bind:this={dialog} onclose={() => (isOpen = dialog?.open ?? false)} aria-label={texts.title}>
  <h2>{texts.title}</h2>
  <p class="muted">{texts.about} {isRemedied ? texts.afterRemedy : ""}</p>
  {#if job.failure}
    <p class="trouble" role="alert">{job.failure}</p>
  {:else if !job.result}
    <progress max={job.count || 1} value={job.played} aria-label={texts.title}></progress>
  {:else}
    {@const { report, sheet, causes } = job.result}
    {@const isTested = sheet.promises.some((promise) => promise.is_tested)}
    {#if sheet.problems.length > 0}
      <h3 class="trouble">{texts.problems}</h3>
      <ul>
        {#each sheet.problems as problem, index (index)}
          <li><span aria-hidden="true">✗</span> <Prose text={words(problem, sheet.problem_messages[index])} /></li>
        {/each}
      </ul>
    {/if}
    {#if !isTested}<p>{texts.nothing}</p>
    {:else if sheet.verdict.passes}<p>{texts.allHolds}</p>{/if}
    {#if causes.length > 0}<p>{texts.worstFirst}</p>{/if}
    <Findings {report} watch={watchFinding}>
      {#snippet remedy({ run, untested })}
        {#if run}<Remedy
            about={sheet.promises[run.requirement]}
            test={() => testRemedy(run.requirement)}
            isSmall={job.count <= SMALL_COUNT}
            {apply}
          />
        {:else if untested}<p class="muted">→ {texts.untested} <Prose text={words(untested.text, untested)} /></p>{/if}
      {/snippet}
    </Findings>
    {#if isTested}<Requirements {sheet} isOpen={causes.length === 0} {watch} />{/if}
    <p class="muted">{words(sheet.tried, sheet.message)}</p>
    <Gaps verdict={sheet.verdict} />
    {#if isTested}
      {#await yaml then text}<Stories yaml={text} {sheet} {play} {apply} />{/await}
    {/if}
  {/if}
  <footer><button class="outlined" onclick={() => (isOpen = false)}>{t.dismiss}</button></footer>
</dialog>

<style>
  dialog {
    width: min(58rem, calc(100cqw - 2rem));
    max-height: calc(100cqh - 3rem);
    /* What has been found stays in its place when more comes. */
    margin-top: 1.5rem;
    padding-bottom: 0;
    overflow-wrap: anywhere;
  }
  h2 {
    margin: 0;
  }
  dialog :global(p) {
    margin: 0.5rem 0;
  }
  dialog :global(progress) {
    width: 100%;
    accent-color: var(--accent);
  }
  dialog :global(:is(ul, ol)) {
    list-style: none;
    margin: 0;
    padding: 0;
  }
  dialog :global(li button) {
    padding-block: 0.1rem;
    white-space: nowrap;
  }
  dialog :global(.trouble) {
    color: var(--trouble);
  }
  /* The way out of a long list is always there. */
  footer {
    position: sticky;
    bottom: 0;
    padding: 0.6rem 0 1rem;
    background: var(--raised);
  }
</style>
