<script lang="ts">
  /**
   * Copies a link to what is open, with placeholders for its secret values, and offers it as an `<iframe>`. A local
   * file has no address to pass on, and offers a file instead.
   */
  import { onMount } from "svelte";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";
  import { addressOf, iframe, link, type Link } from "../works/link";
  import { isLocalFile } from "../works/local-file";
  import type { Opened } from "../works/opened.svelte";
  import { texts } from "../works/texts";
  import ShareFile from "./ShareFile.svelte";

  interface Props {
    player: Player;
    opened: Opened;
    wantsFile: boolean;
    onclose: () => void;
  }
  let { player, opened, wantsFile, onclose }: Props = $props();

  /** Some programs cut longer links off. */
  const LENGTH_MAX = 8_000;

  let offersFile = $derived(wantsFile || isLocalFile);
  let shared = $state.raw<Link>();
  let keepsValues = $state(false);
  let status = $state("");
  let embedCode = $state("");
  let box: HTMLElement | undefined = $state();
  const opener = document.activeElement as HTMLElement | null;

  onMount(async () => {
    const wantsLink = !offersFile;
    shared = await link(player, opened);
    if (wantsLink) await copyLink(shared);
  });

  async function copy(text: string, successText: string, failureText: string) {
    try {
      await navigator.clipboard.writeText(text);
      status = successText;
    } catch {
      status = failureText;
    }
  }

  function copyLink({ fragment, withValues }: Link) {
    const address = addressOf(keepsValues ? withValues : fragment);
    returnFocus();
    if (player.isLesson) return copy(address, t.course.copied, texts.shareFailed);

    // A reload has to return to the user's own values, and the address bar must not offer them to others.
    const isInAddressBar = fragment === withValues && address === new URL(`#${fragment}`, location.href).href;
    if (isInAddressBar) history.replaceState(history.state?.work ? history.state : null, "", address);

    const successText = address.length > LENGTH_MAX ? texts.shareLong(address.length) : texts.shareCopied;
    return copy(address, successText, isInAddressBar ? texts.shareFailed : texts.copyThis(address));
  }

  function copyWithValues(link: Link) {
    keepsValues = true;
    embedCode = "";
    return copyLink(link);
  }

  function copyEmbedCode(code: string) {
    embedCode = code;
    return copy(code, texts.embedCopied, texts.embedFailed);
  }

  /** Moves the focus out of the box before the button that has it goes away. */
  function returnFocus() {
    if (box?.contains(document.activeElement)) opener?.focus();
  }

  function close() {
    returnFocus();
    onclose();
  }
</script>

<svelte:window
  onkeydown={(event) => event.key === "Escape" && close()}
  onpointerdown={(event) => box && !event.composedPath().includes(box) && onclose()}
/>

{#if shared && (offersFile || status)}
  {@const made = shared}
  {@const fragment = keepsValues ? made.withValues : made.fragment}
  <div class="share" bind:this={box}>
    {#if offersFile}
      <ShareFile link={shared} />
    {:else}
      <p role="status">{status}</p>
      {#if made.replaced.length > 0}
        <p role="note">{keepsValues ? texts.holdsValues(made.replaced) : texts.replaced(made.replaced)}</p>
      {/if}
      {#if embedCode}
        <textarea class="mono" readonly rows="4" aria-label={texts.embedCode} value={embedCode}></textarea>
      {/if}
      <button class="outlined" onclick={() => copyEmbedCode(iframe(fragment))}>{texts.embed}</button>
      {#if !player.isLesson && !opened.reader}
        <button class="outlined" onclick={() => copyEmbedCode(iframe(fragment, true))}>{texts.figure}</button>
      {/if}
      {#if made.replaced.length > 0 && !keepsValues}
        <button class="outlined" onclick={() => copyWithValues(made)}>{texts.copyWithValues}</button>
      {/if}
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
    width: min(28rem, 90cqw);
  }
  .share :global(p) {
    margin: 0 0 0.5rem;
    overflow-wrap: anywhere;
  }
  .share :global(button) {
    margin-bottom: 0.25rem;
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
