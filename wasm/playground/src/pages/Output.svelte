<script lang="ts">
  /** What one run of a block has printed up to the moment on the clock. */
  import { untrack } from "svelte";
  import { isAboutClock } from "../simulation/terminal.svelte";
  import Printed from "../console/Printed.svelte";
  import { entries, hasFailed as endsBadly } from "../console/transcript";
  import type { PageBlock, PageRepair } from "../core";
  import type { Named } from "../works/files";
  import { words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import type { Answer } from "../simulation/protocol";
  import { linesOf, type Reader, type Run } from "./reader.svelte";
  import { texts } from "./texts";

  interface Props {
    reader: Reader;
    block: PageBlock;
    run: Run;
    machine: string;
    /** The repairs that this block has had. The main button offers none twice, so it always gets past the block. */
    tried: string[];
    /** Runs commands again, with a file that they need. */
    retry: (lines: string[], file?: Named) => void;
  }
  let { reader, block, run, machine, tried = $bindable(), retry }: Props = $props();

  let { player } = $derived(reader);
  let typed = $derived(
    player.terminal.log
      .slice(run.start, run.end)
      .map((entry, place) => ({ ...entry, answer: player.terminal.answers[run.start + place] })),
  );
  /** The commands of the run, without the lines that go to the block's machine and back. */
  let commands = $derived(
    typed.flatMap(({ line, answer }) => {
      if (!answer) return [];
      const onlyChangesMachine = !answer.text && line.startsWith("on ");
      return onlyChangesMachine ? [] : { line, ...answer, ...revised(answer) };
    }),
  );

  /** A line that has landed while a command ran can change how the command ends. The trace then has its output. */
  function revised({ from, to }: Answer): Partial<Answer> & { terminal?: number | null } {
    const isOverlapped = player.terminal.log.some(
      ({ at }, place) => place >= run.end && player.terminal.places.has(place) && from <= at && at < to,
    );
    if (!isOverlapped) return {};

    const entry = entries(player.lines).find(({ at }) => from <= at && at <= to);
    if (!entry) return {};

    const text = entry.said.flatMap((part) => (part.kind === "code" ? [] : part.text)).join("\n");
    const isWaiting = player.frame?.screens.some(({ terminal }) => terminal === entry.terminal);
    const endsAt = entry.said.at(-1)?.at ?? to;
    return {
      text,
      terminal: entry.terminal,
      hasFailed: endsBadly(entry),
      to: isWaiting && endsAt <= now ? player.clock.end + 1 : endsAt,
    };
  }

  /** What a terminal has printed and shows while its command runs. Without a number, the last terminal is meant. */
  function screen(terminal?: number | null): string {
    const screens = player.frame?.screens ?? [];
    const live = screens.findLast((candidate) => terminal == null || candidate.terminal === terminal);
    if (!live) return "";

    const printed = player.lines.filter(
      (line) => line.terminal === live.terminal && line.kind !== "command" && line.at_ns <= now,
    );
    return [...printed.map(({ text }) => text), live.text].join("\n");
  }

  let file = $derived(typed.find(({ text }) => text !== undefined));
  let now = $derived(player.frame?.now ?? 0);
  let end = $derived(commands.at(-1)?.to ?? 0);
  let isOver = $derived(now >= end);
  let isLast = $derived(run === reader.runs.at(-1));
  /** A command is repeated above its output unless it is just what the block shows. */
  let hasEcho = $derived(
    Math.max(commands.length, block.commands.length) > 1 || commands[0]?.line !== linesOf(block, {})[0],
  );
  let tips = $derived(commands.flatMap(({ tips }) => tips).filter((tip) => !isAboutClock(tip)));

  let failedAt = $derived(commands.findIndex(({ hasFailed }) => hasFailed));
  let isFailureExpected = $derived(block.fails || block.contexts.some(({ error, fails }) => error !== null || fails));

  let repairs = $state.raw<PageRepair[]>([]);
  let failedLine = $derived(isLast && !isFailureExpected ? commands[failedAt]?.line : undefined);
  const labelOf = ({ kind, subject }: PageRepair) => texts.repair[kind](subject);

  $effect(() => {
    const line = failedLine;
    if (line === undefined) return;

    let isCurrent = true;
    const findRepairs = async () => {
      const offers = isCurrent ? await player.sim.ask("repairs", machine, line, reader.moment) : [];
      if (!isCurrent) return;

      repairs = offers;
      const next = offers.find((offer) => !tried.includes(labelOf(offer)));
      reader.repair = next ? { label: labelOf(next), act: () => repair(next) } : null;
    };
    void untrack(() => player.inTurn(findRepairs));

    return () => {
      isCurrent = false;
      repairs = [];
      reader.repair = null;
    };
  });

  /** Repeats the commands from the one that has failed. */
  function repair(chosen: PageRepair) {
    const { lines, replacement, file } = chosen;
    reader.repair = null;
    tried = [...tried, labelOf(chosen)];

    const repeatedLines = commands
      .slice(failedAt)
      .map(({ line }, place) => (place === 0 ? (replacement ?? line) : line));
    retry([...lines, ...repeatedLines], file ?? undefined);
  }

  let box: HTMLElement | undefined = $state();
  // The newest output is kept in view, unless the reader has scrolled away from it.
  $effect(() => {
    const offersNext = isOver;
    const top = box?.getBoundingClientRect().top ?? 0;
    const isFollowed = isLast && top > 0 && top < innerHeight + 20;
    if (!box || !isFollowed) return;

    if (offersNext) revealNextBlock(box);
    box.scrollIntoView({ block: "nearest" });
  });

  /** Scrolls to the next block and its instructions, unless the output needs all the room. */
  function revealNextBlock(output: HTMLElement) {
    const column = output.closest(".scroll");
    if (!column || output.offsetHeight >= column.clientHeight) return;
    column.querySelector(".block.next")?.scrollIntoView({ block: "nearest" });
  }
</script>

<div class="output" bind:this={box} aria-busy={!isOver}>
  {#if file}
    <p class="muted">{texts.saved(file.line)}</p>
    {#if block.file === null || block.extended_file}<pre class="echo muted">{file.text}</pre>{/if}
  {/if}
  {#each commands as { line, text, from, to, hasFailed, terminal }, place (place)}
    {#if from <= now}
      {@const shown = (to <= now ? text : screen(terminal)).trimEnd()}
      {#if hasEcho}<pre class="echo muted">$ {line}</pre>{/if}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      {#if shown || hasFailed}<pre tabindex="0" class:failed={hasFailed && to <= now}><Printed
            text={shown || "…"}
          /></pre>
      {:else if isOver && !hasEcho}<p class="muted">{texts.done}</p>{/if}
    {/if}
  {/each}
  {#if !isOver}
    <!-- While the run is watched again, a later block has not begun, and there is nothing to wait for. -->
    {#if run.block === reader.present}<button class="outlined" onclick={() => player.clock.seek(end)}>
        {texts.skip}
      </button>{/if}
  {:else}
    {#if isFailureExpected && failedAt >= 0}<p>{block.fails ? texts.meant : texts.printsError}</p>{/if}
    {#each run.warnings ?? [] as warning, place (place)}
      <p class="warning" role="note"><strong>{texts.warning}</strong> <Prose text={warning} /></p>
    {/each}
    {#each tips as tip, place (place)}<p class="muted"><Prose text={words(tip.text, tip)} /></p>{/each}
    {#each repairs as offer (offer)}
      {#if offer.file}<p>{texts.lacks(offer.subject)}</p>{/if}
      <button class="outlined" onclick={() => repair(offer)}>{labelOf(offer)}</button>
    {/each}
  {/if}
</div>

<style>
  .output {
    padding: 0.4em 0.75em 0.5em;
    border-top: 1px solid var(--line);
    background: var(--paper);
  }
  pre,
  p {
    margin: 0.15em 0;
  }
  pre {
    max-height: 60cqh;
    white-space: pre-wrap;
    overflow: auto;
    font: 13px/1.4 var(--mono);
  }
  .echo {
    max-height: none;
    white-space: pre-wrap;
  }
  .warning {
    padding: 0.2em 0.6em;
    border-left: 3px solid var(--drain-line);
    background: var(--drain-wash);
  }
  .failed {
    color: var(--trouble);
    white-space: pre-wrap;
  }
</style>
