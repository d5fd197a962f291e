<script lang="ts">
  /** Offers the playground as one file that starts with what is open, with placeholders for its secret values. */
  import type { Link } from "../works/link";
  import { savePlayground } from "../works/save";
  import { texts } from "../works/texts";

  let { link }: { link: Link } = $props();

  let status = $state(texts.fileAbout);

  async function download(fragment: string) {
    status = texts.filePreparing;
    try {
      await savePlayground(fragment);
      status = texts.fileSaved;
    } catch {
      status = texts.fileFailed;
    }
  }
</script>

<p role="status">{status}</p>
{#if link.replaced.length > 0}<p role="note">{texts.replaced(link.replaced)}</p>{/if}
<button class="outlined" onclick={() => download(link.fragment)}>{texts.download}</button>
{#if link.replaced.length > 0}
  <button class="outlined" onclick={() => download(link.withValues)}>{texts.downloadWithValues}</button>
{/if}
