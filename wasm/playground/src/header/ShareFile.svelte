<script lang="ts">
  /** Offers the playground as one file that starts with what is open, with a warning if it would hold values. */
  import type { Link } from "../works/link";
  import { savePlayground } from "../works/save";
  import { texts } from "../works/texts";

  let { link }: { link: Link } = $props();

  let status = $state(texts.fileAbout);
  let holdsValues = $derived(link.values.length > 0);

  async function download() {
    status = texts.filePreparing;
    try {
      await savePlayground(link.fragment);
      status = texts.fileSaved;
    } catch {
      status = texts.fileFailed;
    }
  }
</script>

<p role="status">{status}</p>
{#if holdsValues}<p role="alert">{texts.fileHoldsValues(link.values)}</p>{/if}
<button class="outlined" onclick={download}>{holdsValues ? texts.downloadAnyway : texts.download}</button>
