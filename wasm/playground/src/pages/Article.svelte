<script lang="ts">
  /** A whole page, with its blocks. Addresses of the cluster open in the browser pane, and commands go to the console. */
  import { clusterAddress } from "../browser/address";
  import type { PageNode } from "../core";
  import { t } from "../messages";
  import Block from "./Block.svelte";
  import Content from "./Content.svelte";
  import type { Reader } from "./reader.svelte";
  import { texts } from "./texts";

  let { reader, prefill }: { reader: Reader; prefill: (line: string) => void } = $props();

  const HEADING_LEVEL_MAX = 6;
  const COMMAND = /^(docker|curl) \S/;

  let { page, player } = $derived(reader);
  /** Headings stand below that of the playground, and skip no level. */
  let levels = $derived.by(() => {
    const byHeading = new Map<PageNode, number>();
    /** The levels in the Markdown of a heading and of the sections around it. */
    let outline: number[] = [];

    for (const heading of page.content.filter(({ tag }) => tag === "heading")) {
      outline = [...outline.filter((level) => level < heading.number), heading.number];
      byHeading.set(heading, Math.min(HEADING_LEVEL_MAX, outline.length + 1));
    }
    return byHeading;
  });
</script>

<div class="article">
  <Content nodes={page.content}>
    {#snippet special(node, inner)}
      {@const { tag, text, number, children } = node}
      {@const address = tag === "a" || tag === "code" ? clusterAddress(text, player.view) : null}
      {#if tag === "block"}
        {#if page.blocks[number]}<Block {reader} index={number} block={page.blocks[number]} />{/if}
      {:else if tag === "heading"}
        <svelte:element this={`h${levels.get(node) ?? 2}`} class="heading">{@render inner(children)}</svelte:element>
      {:else if tag === "pre"}
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <pre tabindex="0">{text}</pre>
      {:else if tag === "image"}<span class="muted">[{texts.image}: {@render inner(children)}]</span>
      {:else if address}
        <button title={t.browse(address)} onclick={() => (player.visit = { address })}>{text}</button>
      {:else if tag === "a"}<a href={text} target="_blank" rel="noopener noreferrer">{@render inner(children)}</a>
      {:else if COMMAND.test(text)}
        <button title={t.course.typeIt} onclick={() => prefill(text)}>{text}</button>
      {:else}<code>{text}</code>{/if}
    {/snippet}
  </Content>
</div>

<style>
  .article {
    font-size: 1.07em;
    line-height: 1.55;
    overflow-wrap: anywhere;
  }
  .heading {
    margin: 1.5em 0 0.4em;
    color: inherit;
    font-size: 1em;
    font-weight: 650;
    line-height: 1.3;
  }
  h2.heading {
    margin-top: 1em;
    font-size: 1.45em;
  }
  h3.heading {
    font-size: 1.2em;
  }
  code,
  button,
  pre {
    font-family: var(--mono);
    font-size: 0.9em;
  }
  button,
  a {
    padding: 0;
    color: var(--accent);
    text-align: left;
    text-decoration: underline;
  }
  pre {
    padding: 0.5em 0.8em;
    border-left: 3px solid var(--line);
    color: var(--muted);
    overflow: auto;
  }
  .article :global {
    :where(p) {
      margin: 0.7em 0;
    }
    :is(ul, ol) {
      padding-left: 1.2em;
    }
    blockquote {
      margin: 0;
      padding-left: 0.9em;
      border-left: 3px solid var(--line-strong);
    }
    table {
      border-collapse: collapse;
    }
    :is(td, th) {
      padding: 0.2em 0.5em;
      border: 1px solid var(--line);
    }
  }
</style>
