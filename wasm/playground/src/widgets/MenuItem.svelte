<script lang="ts">
  /** An item of a menu, with the command that it stands for. */
  import type { Action } from "../build/actions";

  let { label, line, warning, onclick }: Action & { onclick: () => void } = $props();
</script>

<button role="menuitem" {onclick}>
  {label}<span class="mono muted">{line}</span>
  {#if warning}<span class="warning">{warning}</span>{/if}
</button>

<style>
  button {
    display: grid;
    align-content: start;
    text-align: left;
  }
  .mono {
    font-size: max(var(--least), 11px);
  }
  .warning {
    max-width: 24em;
    color: var(--trouble);
  }
</style>
