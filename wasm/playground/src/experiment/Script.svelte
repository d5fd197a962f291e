<script lang="ts">
  /** The steps of all columns. Each leads to its moment. */
  import { clock } from "../messages/format";
  import { preferences } from "../frame/preferences.svelte";
  import { eventText } from "../messages";
  import { brief } from "../console/transcript";
  import type { Experiment } from "./experiment.svelte";
  import { command } from "./steps";
  import { texts } from "./texts";
  import WhatIf from "./WhatIf.svelte";

  let { experiment }: { experiment: Experiment } = $props();

  /** Only the last so many are written out. */
  const COUNT_MAX = 100;

  let { columns, lead } = $derived(experiment);
  let steps = $derived(experiment.steps.slice(-COUNT_MAX));
  let current = $derived(steps.findLastIndex(({ line }) => line.at_ns <= lead.now));
  let list: HTMLElement | undefined = $state();

  let height = $state(0);
  const moment = (index: number) => clock(steps[index]?.line.at_ns ?? 0).replace(".0", "");

  $effect(() => {
    void height;
    const first = steps.findIndex((_, index) => moment(index) === moment(current));
    if (!list) return;
    // The list begins with a whole step. Near its end, that takes some empty room after the last one.
    list.style.removeProperty("--spare");
    const tops = [...list.querySelectorAll("li")].map((item) => item.offsetTop);
    const most = list.scrollHeight - list.clientHeight;
    const top = tops.find((one, index) => index >= first || one >= most) ?? 0;
    list.style.setProperty("--spare", `${Math.max(0, top - most)}px`);
    list.scrollTo({ top });
  });
</script>

<div class="script">
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ol bind:this={list} bind:clientHeight={height} tabindex="0" aria-label={texts.script}>
    {#each steps as { line, columns: having }, index (index)}
      {@const text = line.kind === "command" ? brief(command(line)) : eventText(line)}
      {@const short = text.replace(/^docker | --detach(?= )/g, "")}
      {@const when = moment(index)}
      <li class:past={index <= current}>
        {#if index === 0 || when !== moment(index - 1)}
          <div class="when">
            <b>{when}</b>
            <WhatIf player={columns[having[0] ?? 0] ?? lead} subject={{ step: line }} name={when} />
          </div>
        {/if}
        {#if preferences.showsAll}<button class="step {line.kind}" title={text} onclick={() => lead.clock.seek(line.at_ns)}>
            {short}
          </button>
        {:else}<div class="step {line.kind}" title={text}>{short}</div>{/if}
        {#if having.length < columns.length}<i>{texts.only(having.map((one) => one + 1).join(", "))}</i>{/if}
      </li>
    {/each}
  </ol>
  <p class="muted" aria-hidden="true">
    {#each Object.entries(texts.lanes) as [key, name] (key)}<span class={key}>{name}</span>{/each}
  </p>
</div>

<style>
  /* It takes the height that the pictures have, and asks for none. */
  .script {
    grid-row: 1 / 4;
    display: flex;
    flex-direction: column;
    height: 0;
    min-height: 100%;
    font-size: max(var(--least), 0.87em);
  }
  ol {
    flex: 1;
    position: relative;
    overflow: hidden auto;
    list-style: none;
    margin: 0;
    padding: 0;
  }
  ol::after {
    content: "";
    display: block;
    height: var(--spare, 0);
  }
  li {
    padding: 0 0 0.25em 0.6em;
    border-left: 2px solid var(--line);
    color: var(--muted);
  }
  .past {
    border-color: var(--accent);
    color: var(--ink);
  }
  .when {
    display: flex;
    justify-content: space-between;
  }
  .step {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
    overflow-wrap: anywhere;
    padding: 0;
    border-radius: 0;
    text-align: left;
  }
  .fault {
    color: var(--trouble);
  }
  i {
    color: var(--muted);
  }
  /* The key to the lanes of the timeline below it. */
  p {
    margin: 0.3em 0 0;
    font-size: max(var(--least), 0.85em);
  }
  span {
    display: inline-block;
    margin-right: 0.3em;
  }
  span::before {
    content: "";
    display: inline-block;
    width: 0.8em;
    height: 0.35em;
    margin-right: 0.3em;
    vertical-align: middle;
    background: var(--trouble);
  }
  .short::before {
    height: 0.8em;
    background: var(--drain-line);
  }
  .outage::before {
    height: 0.8em;
  }
  .update::before {
    height: 0.2em;
    background: var(--accent);
  }
  .quorum::before {
    height: 0.2em;
    background: var(--ink);
  }
  @media (max-width: 760px) {
    .script {
      grid-area: 4 / 1 / 5 / -1;
      height: auto;
      min-height: 0;
      max-height: 16em;
      padding-top: 0.6em;
      font-size: 1em;
    }
  }
</style>
