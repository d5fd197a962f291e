<script lang="ts">
  /** A name that is cut in the middle where there is no room: its end tells tasks apart. */
  let { text, isCramped = false }: { text: string; isCramped?: boolean } = $props();
  /** Shorter names are only cut where something else takes their room. */
  const LENGTH_MAX = 18;
  const END = 7;
  let cut = $derived(Math.max(0, text.length - END));
</script>

{#if text.length <= (isCramped ? END : LENGTH_MAX)}{text}{:else}<span class="name" title={text}>
    <span class="head">{text.slice(0, cut)}</span><span>{text.slice(cut)}</span>
  </span>{/if}

<style>
  .name {
    display: flex;
    min-width: 0;
    white-space: pre;
  }
  .head {
    overflow: hidden;
    text-overflow: ellipsis;
  }
</style>
