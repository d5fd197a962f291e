<script lang="ts">
  /** Without room, a name first loses the beginning that it shares with others, then its end, and never its number. */
  let { text, shared = 0 }: { text: string; shared?: number | undefined } = $props();

  /** So many letters of the beginning stay, with the ellipsis. */
  const HEAD = 3;
  let number = $derived(/\.?\d{0,5}$/.exec(text.slice(shared))?.[0] ?? "");
  let kept = $derived(shared > 0 ? HEAD : 0);
</script>

<!-- prettier-ignore -->
<span class="parts" title={text}><span data-cut style:min-width="{kept}ch">{text.slice(0, shared)}</span><span
  data-cut class="own" style:max-width="calc(100% + 1px - {kept + number.length}ch)">{text.slice(shared, text.length - number.length)}</span>{number}</span>

<style>
  .parts {
    display: flex;
    white-space: pre;
  }
  [data-cut] {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .own {
    flex: none;
  }
</style>
