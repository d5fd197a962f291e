<script lang="ts">
  /** The user's stack file as the main pane. Beside it stand its findings, or the cluster that plays one. */
  import { onMount, untrack, type Snippet } from "svelte";
  import type { FindingView, ReportView } from "../core";
  import { create, type Handle } from "../editor";
  import { t } from "../messages";
  import { sentence } from "../narrator/sentences";
  import Prose from "../parts/Prose.svelte";
  import type { Player } from "../player.svelte";
  import { saveText } from "../save";
  import Findings from "../search/Findings.svelte";
  import Gaps from "../search/Gaps.svelte";
  import { texts } from "../search/texts";
  import { StackCheck } from "./check.svelte";
  import type { OwnStack } from "./own.svelte";
  import "./layout.css";

  let {
    stack,
    player,
    narration,
    onclose,
  }: { stack: OwnStack; player: Player; narration: Snippet; onclose: () => void } = $props();

  /** A check begins when the text has not changed for so long. */
  const PAUSE_MS = 400;
  /** A finding is played from this long before its failure. */
  const LEAD_NS = 1e9;

  let chosen = $state("");
  let file = $derived(stack.files.find(({ name }) => name === chosen) ?? stack.files[0] ?? { name: "", text: "" });
  let name = $derived(file.name);
  let editor = $state.raw<Handle>();
  let check = $state.raw<StackCheck>();
  let isWatching = $state(false);
  /** The sentence of the finding whose run the cluster plays. */
  let watched = $state("");
  /** The command that the fix which was applied last needs on a real cluster. */
  let preparation = $state("");

  let current = $derived(check?.files === stack.files ? check : undefined);
  /** The last findings stay while the next are searched, so that the list does not flicker with each key. */
  let last: ReportView | null = null;
  let report = $derived((last = check?.mistake ? null : (check?.report ?? last)));

  const play = (yaml: string, at: number, finding = "") =>
    player.inTurn(async () => {
      watched = finding;
      player.clock.pause();
      if (await player.open(yaml, at)) player.isPlaying = isWatching;
    });

  $effect(() => {
    const { files } = stack;
    let own: StackCheck | undefined;
    const timer = setTimeout(
      () => {
        const isNew = stack.deployed !== files;
        // A file that docker refuses is saved, too.
        if (isNew) player.changes += 1;
        check = own = new StackCheck(files, (yaml) => {
          stack.deployed = files;
          if (isNew) void play(yaml, 0).then(() => (player.changes += 1));
        });
      },
      untrack(() => (check ? PAUSE_MS : 0)),
    );
    return () => (clearTimeout(timer), own?.close());
  });
  onMount(() => player.clock.pause());

  /** The editor knows only one kind of line end. */
  const isShown = (text: string) => text === file.text.replace(/\r\n?/g, "\n");
  const save = () => saveText(name.replace(/^.*\//, ""), file.text);

  function edit(host: HTMLElement) {
    const change = (text: string) => isShown(text) || stack.write([{ name, text }]);
    editor = create(host, { text: file.text, label: name, change, play: save, hasMarks: true });
  }

  // A fix is an edit like any other, so the editor's undo takes it back.
  $effect(() => {
    if (editor && !isShown(editor.text())) editor.replace(file.text);
  });

  // Until the next check has answered, the editor moves the old marks with their lines.
  $effect(() => {
    const { mistake, report: found } = current ?? {};
    if (mistake)
      editor?.mark(
        mistake.line && file === stack.files[0]
          ? [{ line: mistake.line, severity: "error", message: mistake.text }]
          : [],
      );
    else if (found)
      editor?.mark(
        found.findings.flatMap(({ finding: { review, fails, message }, is_minor }) =>
          review?.line && review.file === name
            ? {
                line: review.line,
                severity: fails ? "error" : is_minor ? "info" : "warning",
                message: sentence(message),
              }
            : [],
        ),
      );
  });

  function watch({ finding }: FindingView) {
    const run = current?.runs.get(finding.id);
    isWatching = true;
    if (run) void play(run.yaml, Math.max(0, run.at - LEAD_NS), sentence(finding.message));
  }

  function apply({ fixed_files, finding }: FindingView) {
    preparation = finding.review?.change?.preparation ?? preparation;
    stack.write(Object.entries(fixed_files).map(([name, text]) => ({ name, text })));
  }

  function reveal(other: string, line: number) {
    chosen = other;
    requestAnimationFrame(() => editor?.revealLine(line));
  }
</script>

<section class="source" aria-label={texts.stackFiles}>
  <div class="switch">
    {#each stack.files as one, index (index)}<button
        class="mono"
        aria-pressed={one === file}
        onclick={() => (chosen = one.name)}
      >
        {one.name}
      </button>{/each}
    <button class="end" onclick={save}>{texts.download}</button>
    <button onclick={onclose} aria-label={texts.closeStack} title={texts.closeStack}>×</button>
  </div>
  {#key name}<div class="host" use:edit></div>{/key}
</section>

<section class="review" class:watching={isWatching} aria-label={texts.findings} aria-busy={!current?.isComplete}>
  <div class="switch">
    <button aria-pressed={!isWatching} onclick={() => ((isWatching = false), player.clock.pause())}>
      {texts.findings}
    </button>
    <button
      aria-pressed={isWatching}
      disabled={!!check?.mistake || !check?.count}
      onclick={() => (isWatching = player.isPlaying = true)}
    >
      {t.cluster}
    </button>
    <span class="end muted" role="status">
      {current?.isComplete ? "" : current?.report ? texts.testingFixes : texts.checking}
    </span>
    {#if !current?.report && !current?.isComplete}<progress
        max={current?.count || 1}
        value={current?.played ?? 0}
        aria-label={texts.checking}
      ></progress>{/if}
  </div>
  {#if isWatching}
    {#if watched}<p class="watched"><strong>{texts.watched}</strong> <Prose text={watched} /></p>{/if}
    {@render narration()}
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="list" tabindex="0">
      {#if preparation}<p>{texts.preparation} <code class="mono">{preparation}</code></p>
        <p><Prose text={texts.firstDeployment} /></p>{/if}
      {#if check?.mistake}<p class="mistake" role="alert" lang="en">{check.mistake.text}</p>
      {:else if report}
        <p class="summary">{report.verdict.passes ? texts.passes : texts.fails}</p>
        {#each report.verdict.not_simulated as text, index (index)}<p class="mistake" lang="en">{text}</p>{/each}
        <fieldset disabled={!current?.report}>
          <Findings findings={report.findings} {watch} {apply} {reveal} />
        </fieldset>
        <Gaps verdict={report.verdict} isStack />
      {/if}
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
  .watched {
    margin: 0;
    padding: 0.25rem 1.1rem;
    background: var(--wash);
    overflow-wrap: anywhere;
  }
  .summary {
    margin: 0.6rem 0;
    font-size: 19px;
    font-weight: 600;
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
