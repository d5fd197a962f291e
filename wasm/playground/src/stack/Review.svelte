<script lang="ts">
  /** The user's stack file in the place of the picture, and in the sheet its mistakes or what failures do to it. */
  import { onMount, tick, untrack } from "svelte";
  import type { FindingView, ReportView } from "../core";
  import { create, type Handle } from "../sheet/files/editor";
  import { withEndsOf, withPlainEnds } from "../sheet/files/line-ends";
  import type { Named } from "../works/files";
  import { t, words } from "../messages";
  import { hasCode } from "../messages/code";
  import { sentence } from "../narrator/sentences";
  import Prose from "../widgets/Prose.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { saveText } from "../works/save";
  import { texts as common } from "../works/texts";
  import Findings from "../search/Findings.svelte";
  import Gaps from "../search/Gaps.svelte";
  import { texts } from "../search/texts";
  import { showChanged } from "./changed";
  import { StackCheck } from "./check.svelte";
  import { diff } from "./diff";
  import { withPreparation } from "./preparation";
  import Remarks from "../sheet/services/Remarks.svelte";
  import Diff from "./Diff.svelte";
  import Fix from "./Fix.svelte";
  import Lint, { severityOf } from "./Lint.svelte";
  import type { OwnStack } from "./own.svelte";
  import { frame } from "../frame/state.svelte";

  interface Props {
    stack: OwnStack;
    player: Player;
    isInView: boolean;
    onclose: () => void;
  }
  let { stack, player, isInView, onclose }: Props = $props();

  /** A check begins when the text has not changed for so long. */
  const PAUSE_MS = 250;

  let chosen = $state("");
  let file = $derived(stack.files.find(({ name }) => name === chosen) ?? stack.files[0] ?? { name: "", text: "" });
  let name = $derived(file.name);
  let editor = $state.raw<Handle>();
  let check = $state.raw<StackCheck>();
  let editorHost: HTMLElement | undefined = $state();
  let pane = $derived<"lint" | "search" | "cluster">(stack.showsCluster ? "cluster" : "lint");
  let isWatching = $derived(pane === "cluster");
  /** The fix that was applied last. It is shown until the next edit. */
  let applied = $state.raw<{ before: Named[]; after: Named[]; fixed: Record<string, string> }>();
  /** The command that the fix which was applied last needs on a real cluster. */
  let preparation = $state("");

  let current = $derived(check?.files === stack.files ? check : undefined);
  /** The last findings stay while the next are searched, so that the list does not flicker with each key. */
  let lastLinted: StackCheck | undefined;
  let linted = $derived.by(() => {
    if (check?.lint || check?.mistake) lastLinted = check;
    return lastLinted;
  });
  let shown = $derived(pane === "search" ? check : linted);
  /** Whether `lint` lists docker's refusal of the files, which then needs no line of its own. */
  let listsRefusal = $derived(
    pane !== "search" && shown?.lint?.findings.some(({ finding }) => finding.kind === "refused"),
  );
  let isBusy = $derived(pane === "search" ? !current?.isSearched : !current?.isLinted);
  let status = $derived.by(() => {
    if (!isBusy) return "";
    if (pane === "search") return current?.report ? texts.testingFixes : texts.checking;
    return current?.lint?.verdict.passes === false ? texts.testingFixes : texts.linting;
  });
  const count = (severity: string) =>
    linted?.lint?.findings.filter((view) => severityOf(view) === severity).length ?? 0;

  const play = (yaml: string) =>
    player.inTurn(async () => {
      player.clock.pause();
      if (await player.open(yaml)) player.isPlaying = isWatching;
    });

  function startCheck(files: Named[]): StackCheck {
    const isNew = stack.deployed !== files;
    const started = new StackCheck(files, (yaml) => {
      stack.deployed = files;
      stack.title = started.title;
      if (isNew) void play(yaml).then(() => (player.changes += 1));
    });
    return started;
  }

  $effect(() => {
    const { files } = stack;
    const delayMs = untrack(() => (check ? PAUSE_MS : 0));

    let started: StackCheck | undefined;
    const timer = setTimeout(() => {
      started = startCheck(files);
      check = started;
    }, delayMs);

    return () => {
      clearTimeout(timer);
      started?.close();
    };
  });

  $effect(() => {
    if (pane === "search" && current?.isLinted) untrack(() => current.search());
  });

  $effect(() => {
    stack.showsCluster = isWatching || !isInView;
  });

  onMount(() => player.clock.pause());

  const isShown = (text: string) => text === withPlainEnds(file.text);
  const save = () => saveText(name.replace(/^.*\//, ""), file.text);

  function edit(host: HTMLElement) {
    const change = (text: string) => {
      if (!isShown(text)) stack.write([{ name, text: withEndsOf(file.text, text) }]);
    };
    editor = create(host, { text: file.text, label: name, change, play: save, hasMarks: true });
  }

  // A fix is an edit like any other, so the editor's undo takes it back.
  $effect(() => {
    if (editor && !isShown(editor.text())) editor.replace(file.text);
  });

  /** The editor's mark for a finding, or none if the finding has no line in the file that is shown. */
  function marksOf(view: FindingView): Parameters<Handle["mark"]>[0] {
    const { review, message } = view.finding;
    if (!review?.line || review.file !== name) return [];
    return [{ line: review.line, severity: severityOf(view), message: sentence(message) }];
  }

  // Until the next check has answered, the editor moves the old marks with their lines.
  $effect(() => {
    if (!current?.lint && !current?.mistake) return;

    const result = pane === "lint" ? current.lint : (current.report ?? current.lint);
    editor?.mark((result?.findings ?? []).flatMap(marksOf));
  });

  function show(wanted: typeof pane) {
    pane = wanted;
    if (wanted === "cluster") player.isPlaying = true;
    else player.clock.pause();
  }

  let hasCluster = $derived(!check?.mistake && !!check?.isLinted);
  let summary = $derived.by(() => {
    if (pane === "lint" && shown?.lint) return texts.counts(count("error"), count("warning"));
    return shown?.report ? texts.found(shown.report.findings.length) : status;
  });

  // The narrator speaks once the cluster is in view.
  $effect(() => {
    if (isWatching || !isInView) return;

    const step = { label: texts.watchCluster, act: () => show("cluster"), isDisabled: !hasCluster };
    frame.cue = { sentence: summary, step };
    return () => (frame.cue = null);
  });

  async function watch({ finding: { id, message } }: FindingView) {
    const run = current?.runs.get(id);
    if (!current || !run) return;

    const { baseline } = current;
    const failure = hasCode(message, "finding.after") ? message.args.failure : undefined;
    const experiments = await import("../experiment");
    await experiments.watch(
      player,
      baseline,
      run.yaml,
      run.at,
      failure ? words(failure.text, failure) : texts.thisFailure,
    );
  }

  async function apply({ fixed_files: edited, finding }: FindingView) {
    const before = stack.files;
    const command = finding.review?.change?.preparation;
    const fixed = command ? withPreparation(before, edited, command) : edited;
    if (command && fixed !== edited) preparation = command;

    stack.write(Object.entries(fixed).map(([name, text]) => ({ name, text })));
    applied = { before, after: stack.files, fixed };

    const old = before.find(({ name }) => Object.hasOwn(fixed, name));
    if (!old) return;

    chosen = old.name;
    await tick();
    const lines = diff(old.text, file.text).flatMap(({ sign, line }) => (sign === " " ? [] : line));
    if (editorHost) showChanged(editorHost, lines);
  }

  /** Returns the services whose image is known to exit, although the table has a run in which they start. */
  function unstarted({ findings, table }: ReportView): string[] {
    const exiting = findings.flatMap(({ finding }) => (finding.kind === "exits" ? [finding.review?.service] : []));
    const rows = table?.rows.filter(({ cells }) => cells.every(({ harm }) => harm !== "never-starts")) ?? [];
    return rows.map(({ service }) => service).filter((service) => exiting.includes(service));
  }

  function reveal(fileName: string, line: number) {
    chosen = fileName;
    requestAnimationFrame(() => editor?.revealLine(line));
  }
</script>

<section class="source" hidden={isWatching} aria-label={texts.stackFiles}>
  <div class="switch">
    {#each stack.files as tab, index (index)}
      <button class="mono" aria-pressed={tab === file} onclick={() => (chosen = tab.name)}>{tab.name}</button>
    {/each}
    <button class="end" onclick={save}>{texts.download}</button>
    <button onclick={onclose} aria-label={texts.closeStack} title={texts.closeStack}>×</button>
  </div>
  {#key name}<div class="host" bind:this={editorHost} use:edit></div>{/key}
</section>

{#snippet remedy(view: FindingView)}
  <Fix {view} files={shown?.files ?? []} isOpen={view === shown?.lint?.findings[0]} {apply} />
{/snippet}

<section class="review" class:watching={isWatching} aria-label={texts.findings} aria-busy={isBusy}>
  <div class="switch">
    <button aria-pressed={pane === "lint"} onclick={() => show("lint")}>{texts.findings}</button>
    <button aria-pressed={pane === "search"} onclick={() => show("search")}>{t.search}</button>
    <button aria-pressed={isWatching} disabled={!hasCluster} onclick={() => show("cluster")}>
      {t.cluster}
    </button>
    <span class="end muted" role="status">{status}</span>
    {#if pane === "search" && isBusy && !current?.report}<progress
        max={current?.count || 1}
        value={current?.played ?? 0}
        aria-label={texts.checking}
      ></progress>{/if}
  </div>
  {#if isWatching}
    <div class="leaf"><Remarks {player} isBrief={false} /></div>
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="list" tabindex="0">
      {#if applied?.after === stack.files}<div class="applied">
          <p>{texts.applied}</p>
          <Diff files={applied.before} fixed={applied.fixed} />
        </div>{/if}
      {#if preparation}<p>
          {texts.preparation} <code class="mono">{preparation}</code>
        </p>
        <p><Prose text={texts.firstDeployment} /></p>{/if}
      {#if shown?.mistake && !listsRefusal}
        <p class="mistake" role="alert" lang="en">{shown.mistake.text}</p>
      {/if}
      <fieldset disabled={shown !== current}>
        {#if pane === "lint" && shown?.lint}
          <Lint findings={shown.lint.findings} shownFile={name} {reveal} {remedy} />
          {#if !shown.mistake}<p class="muted">{texts.breakAbout}</p>{/if}
          <Gaps verdict={shown.lint.verdict} isStack />
        {:else if shown?.report}
          {#each shown.report.verdict.not_simulated as text, index (index)}<p class="mistake" lang="en">
              {text}
            </p>{/each}
          {#each unstarted(shown.report) as service (service)}<p class="mistake">{common.doesNotRun(service)}</p>{/each}
          <Findings report={shown.report} {watch} {remedy} />
          <Gaps verdict={shown.report.verdict} isStack />
        {:else if pane === "search" && isBusy}<p class="muted">{texts.about}</p>{/if}
      </fieldset>
    </div>
  {/if}
</section>

<style>
  section {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
  }
  .review {
    flex: 1;
  }
  .source {
    flex: 1;
    background: var(--paper);
  }
  /* The frame is the nearest positioned box, so the file lies over its left side. */
  @media (min-width: 700px) {
    .source {
      position: absolute;
      inset: 0 calc(var(--side) + 1px) 0 0;
    }
  }
  .switch {
    flex: none;
    display: flex;
    align-items: center;
    gap: 0.3rem;
    padding: 0.25rem 0.9rem 0;
    border-bottom: 1px solid var(--line);
    overflow-x: auto;
    white-space: nowrap;
  }
  [aria-pressed="true"] {
    border-radius: 0;
    box-shadow: inset 0 -2px var(--accent);
  }
  .end {
    margin-left: auto;
  }
  progress {
    width: 5rem;
    accent-color: var(--accent);
  }
  .host,
  .list {
    flex: 1;
    min-height: 0;
    overflow: auto;
  }
  .list {
    position: relative;
    padding: 0 1.25rem 1rem;
    overflow-wrap: anywhere;
  }

  .mistake {
    color: var(--trouble);
    font-size: 16px;
    white-space: pre-wrap;
  }
  fieldset {
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }
</style>
