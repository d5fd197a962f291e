<script lang="ts">
  /** An item of a menu, with the command that it stands for. */
  interface Props {
    label: string;
    line?: string | undefined;
    warning?: string | undefined;
    /** Makes the item a switch. */
    isChecked?: boolean | undefined;
    onclick: () => unknown;
    /** Closes the menu afterwards. An item that leads to more items has none. */
    onclose?: () => void;
  }
  let { label, line, warning, isChecked, onclick, onclose }: Props = $props();

  function choose() {
    onclick();
    onclose?.();
  }
</script>

<button role={isChecked === undefined ? "menuitem" : "menuitemcheckbox"} aria-checked={isChecked} onclick={choose}>
  <span class="label" class:leads-on={!onclose}>{label}</span>
  {#if line}<span class="mono muted">{line}</span>{/if}
  {#if warning}<span class="warning">{warning}</span>{/if}
</button>

<style>
  button {
    display: grid;
    text-align: left;
  }
  .label {
    display: flex;
    justify-content: space-between;
    gap: 1em;
  }
  .leads-on::after {
    content: "›" / "";
  }
  [aria-checked="true"] .label::after {
    content: "✓" / "";
    color: var(--accent);
  }
  .mono {
    font-size: 12px;
  }
  .warning {
    max-width: 24em;
    color: var(--drain);
  }
</style>
