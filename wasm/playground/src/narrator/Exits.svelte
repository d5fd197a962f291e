<script lang="ts">
  /** The ways on from the end of the first minute, besides the lessons. */
  import { t } from "../messages";

  interface Props {
    onexperiments: () => void;
    onpage: (name: string) => void;
    onfiles: (files: File[]) => void;
  }
  let { onexperiments, onpage, onfiles }: Props = $props();

  let chooser: HTMLInputElement | undefined = $state();
</script>

<button class="outlined" onclick={onexperiments}>{t.tour.experiments}</button>
<button class="outlined" onclick={() => onpage("course-day")}>{t.pages["course-day"]}</button>
<button class="outlined" onclick={() => chooser?.click()}>{t.tour.own}</button>
<input type="file" multiple hidden bind:this={chooser} onchange={() => onfiles([...(chooser?.files ?? [])])} />
