<script lang="ts">
  /** Copies a link to what is open, after a warning if it holds values. Offers the same as an `<iframe>`. */
  import { onMount } from "svelte";
  import { addressOf, iframe, link, type Link } from "../works/link";
  import { t } from "../messages";
  import type { Opened } from "../works/opened.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { texts } from "../works/texts";

  let { player, opened, onclose }: { player: Player; opened: Opened; onclose: () => void } = $props();

  /** Some programs cut longer links off. */
  const LENGTH_MAX = 8_000;

  let made = $state.raw<Link>();
  let said = $state("");
  let code = $state("");
  let box: HTMLElement | undefined = $state();
  const opener = document.activeElement as HTMLElement | null;

  onMount(async () => {
    made = await link(player, opened.name, opened.reader, opened.stack?.files);
    if (made.values.length === 0) await copyLink(made);
  });

  async function copy(text: string, done: string, failed: string) {
    try {
      await navigator.clipboard.writeText(text);
      said = done;
    } catch {
      said = failed;
    }
  }

  function copyLink({ fragment }: Link) {
    const address = addressOf(fragment);
    if (!player.isLesson) history.replaceState(null, "", address);
    const done = address.length > LENGTH_MAX ? texts.shareLong(address.length) : texts.shareCopied;
    // The button that was pressed goes away.
    if (box?.contains(document.activeElement)) opener?.focus();
    return copy(address, player.isLesson ? t.course.copied : done, texts.shareFailed);
  }

  function close() {
    if (box?.contains(document.activeElement)) opener?.focus();
    onclose();
  }
</script>

<svelte:window
  onkeydown={(event) => event.key === "Escape" && close()}
  onpointerdown={(event) => box && !event.composedPath().includes(box) && onclose()}
/>

{#if made && (said || made.values.length > 0)}
  {@const shared = made}
  <div class="share" bind:this={box}>
    {#if said}
      <p role="status">{said}</p>
      {#if code}
        <textarea class="mono" readonly rows="4" aria-label={texts.embedCode} value={code}></textarea>
      {/if}
      <button
        class="outlined"
        onclick={() => copy((code = iframe(shared.fragment)), texts.embedCopied, texts.embedFailed)}
      >
        {texts.embed}
      </button>
      {#if !player.isLesson && !opened.reader}<button
          class="outlined"
          onclick={() => copy((code = iframe(shared.fragment, true)), texts.embedCopied, texts.embedFailed)}
        >
          {texts.figure}
        </button>{/if}
    {:else}
      <p role="alert">{texts.holdsValues(shared.values)}</p>
      <button class="outlined" onclick={() => copyLink(shared)}>{texts.shareAnyway}</button>
    {/if}
    <button onclick={close}>{t.dismiss}</button>
  </div>
{/if}

<style>
  .share {
    position: absolute;
    right: 1rem;
    top: calc(100% + 0.5rem);
    z-index: 20;
    padding: 0.6rem 0.8rem;
    background: var(--raised);
    border: 1px solid var(--line-strong);
    border-radius: 7px;
    width: min(28rem, 90vw);
  }
  p {
    margin: 0 0 0.5rem;
    overflow-wrap: anywhere;
  }
  textarea {
    display: block;
    width: 100%;
    margin-bottom: 0.5rem;
    background: var(--paper);
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    word-break: break-all;
  }
</style>
