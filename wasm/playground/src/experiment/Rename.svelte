<script lang="ts">
  /** A field in the place of a text. Enter or leaving it takes the new text, Escape the old one. */
  interface Props {
    text: string;
    label: string;
    onchange: (text: string) => void;
    onclose: () => void;
  }
  let { text, label, onchange, onclose }: Props = $props();

  let field: HTMLInputElement | undefined = $state();
  $effect(() => {
    const around = field?.parentElement;
    field?.focus();
    field?.select();

    // The focus would be lost with the field, so the button that takes its place gets it.
    return () =>
      setTimeout(() => {
        if (document.activeElement === document.body) around?.querySelector("button")?.focus();
      });
  });

  function onblur() {
    const typed = field?.value.trim();
    if (typed && typed !== text) onchange(typed);
    onclose();
  }

  function onkeydown({ key, isComposing }: KeyboardEvent) {
    if (!field || isComposing) return;
    if (key === "Escape") field.value = text;
    if (key === "Escape" || key === "Enter") field.blur();
  }
</script>

<input bind:this={field} value={text} aria-label={label} {onblur} {onkeydown} />

<style>
  input {
    width: 100%;
    padding: 0;
    border: 0;
    background: var(--raised);
  }
</style>
