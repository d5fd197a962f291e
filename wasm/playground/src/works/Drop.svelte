<script lang="ts">
  /** Takes files and texts that are pasted or dropped anywhere on the page. */
  import type { Brought } from "./intake";
  import { t } from "../messages";

  let { ontake }: { ontake: (brought: Brought) => void } = $props();

  let isDropping = $state(false);

  function take(event: Event, data: DataTransfer | null, text = "") {
    isDropping = false;

    // The browser gives these only during the event.
    const files = [...(data?.items ?? [])].flatMap((item) => {
      const entry = item.webkitGetAsEntry();
      return (entry?.isDirectory ? entry : item.getAsFile()) ?? [];
    });
    if (files.length === 0 && !text) return;

    event.preventDefault();
    ontake(files.length > 0 ? files : text);
  }

  function onpaste(event: ClipboardEvent) {
    const target = event.composedPath()[0] as Element;
    const isInField = target.closest?.("input:not([type=range]), textarea, dialog, [contenteditable]");

    // A field takes a pasted text itself, but no files.
    const text = isInField || event.defaultPrevented ? "" : event.clipboardData?.getData("text/plain");
    take(event, event.clipboardData, text);
  }
</script>

<svelte:window
  {onpaste}
  ondrop={(event) => take(event, event.dataTransfer)}
  ondragover={(event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    isDropping = true;
  }}
  ondragleave={(event) => {
    if (event.relatedTarget === null) isDropping = false;
  }}
/>

{#if isDropping}<p>{t.dropHere}</p>{/if}

<style>
  p {
    position: fixed;
    inset: 1rem;
    z-index: 30;
    margin: 0;
    display: grid;
    place-items: center;
    border: 2px dashed var(--accent);
    border-radius: 12px;
    background: color-mix(in srgb, var(--raised) 88%, transparent);
    font-size: 18px;
    pointer-events: none;
  }
</style>
