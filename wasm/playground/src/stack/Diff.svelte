<script lang="ts">
  /** The lines that a fix changes in the stack files. */
  import type { Named } from "../works/files";
  import { diff } from "./diff";

  /** `fixed` has the new texts of some of the `files`, by name. */
  let { files, fixed }: { files: Named[]; fixed: Record<string, string> } = $props();

  const TAGS = { "+": "ins", "-": "del", " ": "span" };
</script>

{#each files.filter(({ name }) => Object.hasOwn(fixed, name)) as { name, text: old } (name)}
  <div class="diff mono">
    {#if files.length > 1}<b>{name}</b>{/if}
    {#each diff(old, fixed[name] ?? old) as { sign, text }, index (index)}
      <svelte:element this={TAGS[sign]}>{`${sign} ${text}`}</svelte:element>
    {/each}
  </div>
{/each}

<style>
  .diff {
    display: grid;
    margin: 0.25rem 0;
    background: var(--wash);
  }
  .diff > * {
    padding: 0 0.5rem 0 calc(0.5rem + 6ch);
    text-indent: -6ch;
    text-decoration: none;
    white-space: pre-wrap;
  }
  /* Each unchanged line begins another place in the file. */
  span:not(:first-child) {
    border-top: 0.4rem solid var(--paper);
  }
  ins {
    background: color-mix(in srgb, var(--good) 14%, var(--raised));
  }
  del {
    background: var(--down-wash);
  }
</style>
