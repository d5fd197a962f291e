<script lang="ts">
  /** The column with a page: how far it is read, and the way back into the swarm for a machine that has left. */
  import { untrack } from "svelte";
  import type { PageRepair } from "../core";
  import { words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import Article from "./Article.svelte";
  import type { Reader } from "./reader.svelte";
  import { texts } from "./texts";

  let { reader, prefill, onclose }: { reader: Reader; prefill: (line: string) => void; onclose: () => void } = $props();

  let { page, player } = $derived(reader);
  /** Whether a later block lets a machine join. That machine must stay outside of the swarm until then. */
  let awaitsJoin = $derived(page.blocks.slice(reader.next).some(({ contexts }) => contexts[0]?.awaits_join));
  /** The machines outside of the swarm as a text, so that the core is asked only when they change. */
  let outside = $derived.by(() => {
    const { view, canChange } = player;
    if (!view || !canChange || awaitsJoin) return "";

    const names = [...view.nodes.filter((node) => node.has_left).map(({ id }) => id), ...view.machines];
    return names.length > 0 ? [view.nodes.length, ...names].join() : "";
  });
  let joins = $derived(outside ? untrack(() => player.inTurn(askJoins)) : []);
  let doneCount = $derived(new Set(reader.runs.map(({ block }) => block)).size);

  function askJoins() {
    return player.sim.ask("joins", reader.moment);
  }

  const lineOf = (join: PageRepair) => join.lines.join(" && ");
  const typeJoin = (join: PageRepair) => player.type(lineOf(join), reader.moment);

  function offerJoin(join: PageRepair) {
    reader.join = {
      label: texts.repair.join(join.subject),
      act() {
        reader.join = null;
        return typeJoin(join);
      },
    };
  }

  // Before a block that needs the nodes, the main button brings back a machine that has left.
  $effect(() => {
    const block = page.blocks[reader.next];
    const last = player.terminal.log.at(-1);
    const needsNodes = block?.contexts.some(({ needs_nodes, error }) => needs_nodes && error === null);
    if (!needsNodes || block?.fails || block?.is_exact || reader.isBusy) return;

    let isCurrent = true;
    const findJoin = async () => {
      const [join] = isCurrent ? await askJoins() : [];
      // A join that has just failed must not keep the reader from going on.
      if (isCurrent && join && lineOf(join) !== last?.line) offerJoin(join);
    };
    void untrack(() => player.inTurn(findJoin));

    return () => {
      isCurrent = false;
      reader.join = null;
    };
  });

  let scroller: HTMLElement | undefined = $state();
  let { present } = $derived(reader);
  let wasBehind = false;

  // While the run is watched again, the text follows the picture, up to the last block that has run.
  $effect(() => {
    const isBehind = present < untrack(() => reader.next) - 1;
    if (isBehind || wasBehind) scroller?.querySelectorAll(".block")[present]?.scrollIntoView({ block: "start" });
    wasBehind = isBehind;
  });

  /** A page that is opened again continues at its next block. */
  function showNext(column: HTMLElement) {
    const next = column.querySelector(".next");
    if (!next || reader.next <= 0) return;

    const distance = next.getBoundingClientRect().top - column.getBoundingClientRect().top;
    column.scrollTop += distance - column.clientHeight / 3;
  }
</script>

<section class="reader" aria-label={texts.page}>
  <div class="bar">
    <strong>{page.title}</strong>
    <span class="muted">{texts.progress(doneCount, page.blocks.length)}</span>

    <button onclick={onclose} aria-label={texts.close} title={texts.close}>×</button>
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="scroll" tabindex="0" use:showNext bind:this={scroller}>
    {#if page.fallback}<p class="muted"><Prose text={words(page.fallback.text, page.fallback)} /></p>{/if}
    {#if page.is_cluster_inferred}<details class="muted">
        <summary>{texts.inferred}</summary>
        <pre>{`<!-- swarmlab cluster\n${page.scenario}-->`}</pre>
      </details>{/if}
    {#if page.blocks.length === 0}<p class="muted">{texts.noBlocks}</p>{/if}
    {#if page.left_out_count > 0}<p class="muted">{texts.leftOut(page.left_out_count)}</p>{/if}
    {#each page.shown as { line, warning }, place (place)}
      {#if warning}
        <p class="warning" role="note">
          <strong>{texts.dropped(line)}</strong>
          <Prose text={words(warning.text, warning)} />
        </p>
      {/if}
    {/each}
    <Article {reader} {prefill} />
  </div>
  {#await joins then [join]}
    {#if join}
      <p class="outside" role="status">
        {texts.hasLeft(join.subject)}
        <button class="outlined" title={lineOf(join)} onclick={() => typeJoin(join)}>
          {texts.repair.join(join.subject)}
        </button>
      </p>
    {/if}
  {/await}
</section>

<style>
  .reader {
    flex: 2 1 0;
    min-height: 0;
    display: flex;
    flex-direction: column;
    background: var(--raised);
  }
  .bar {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    padding: 0 0.7rem 0 var(--inset);
    border-bottom: 1px solid var(--line);
    white-space: nowrap;
  }
  strong {
    flex: 1;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .scroll {
    flex: 1;
    position: relative;
    overflow: auto;
    padding: 0 var(--inset) 4rem;
    outline-offset: -2px;
  }
  .warning {
    padding: 0.2em 0.6em;
    border-left: 3px solid var(--drain-line);
    background: var(--drain-wash);
  }
  .outside {
    position: sticky;
    bottom: 0;
    margin: 0;
    padding: 0.5rem 1.4rem;
    border-top: 1px solid var(--drain-line);
    background: var(--drain-wash);
  }
  .outside button {
    background: var(--raised);
  }
  /* A lecture shows only the present block, with the words before it. */
  :global(.whole) .reader :global {
    font-size: max(15px, 1.35cqw);

    .bar,
    .scroll > :not(.article),
    .article > :not(.present, :has(.present), :not(.block):has(+ .present)),
    .block:not(.present),
    .block .tools,
    .block .output:not(:last-child) {
      display: none;
    }
    .output pre {
      max-height: none;
      font-size: max(12px, 0.65em);
    }
  }
  pre {
    white-space: pre-wrap;
  }
</style>
