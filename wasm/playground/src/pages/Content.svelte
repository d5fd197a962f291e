<script lang="ts">
  /** The prose of a page. The core gives only harmless elements, and all text stays text. */
  import type { Snippet } from "svelte";
  import type { PageNode } from "../core";

  interface Props {
    nodes: PageNode[];
    /** Draws what is more than text: blocks, code, links, images and headings. Without it, only their text is shown. */
    special?: Snippet<[PageNode, Snippet<[PageNode[]]>]>;
  }
  let { nodes, special }: Props = $props();

  const SPECIAL = ["block", "code", "pre", "a", "image", "heading"];
</script>

{#snippet content(siblings: PageNode[])}
  {#each siblings as node (node)}
    {#if node.tag === "text"}{node.text}
    {:else if SPECIAL.includes(node.tag)}{#if special}{@render special(node, content)}{:else}{node.text}{/if}
    {:else if node.tag === "br" || node.tag === "hr"}<svelte:element this={node.tag} />
    {:else if node.tag === "ol"}<ol start={node.number}>{@render content(node.children)}</ol>
    {:else}<svelte:element this={node.tag}>{@render content(node.children)}</svelte:element>{/if}
  {/each}
{/snippet}

{@render content(nodes)}
