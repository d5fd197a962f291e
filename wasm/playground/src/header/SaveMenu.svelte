<script lang="ts">
  /** What can be saved as a file. */
  import MenuItem from "../widgets/MenuItem.svelte";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";

  interface Props {
    player: Player;
    /** Offers the playground as one file. */
    onplayground: () => void;
    onclose: () => void;
  }
  let { player, onplayground, onclose }: Props = $props();

  async function saveScenario() {
    const { saveScenario } = await import("../works/placeholders");
    await saveScenario(player.experiment ? "experiment.yaml" : "scenario.yaml", await player.file(), player);
  }

  async function saveTrace() {
    const { saveTrace } = await import("../works/placeholders");
    await saveTrace(player.active);
  }

  async function saveImage(format: "svg" | "png") {
    const { savePicture } = await import("../works/save");
    await savePicture(player.active, format);
  }
</script>

<MenuItem label={t.saveScenario} onclick={saveScenario} {onclose} />
<MenuItem label={t.saveTrace} onclick={saveTrace} {onclose} />
<MenuItem label={t.saveSvg} onclick={() => saveImage("svg")} {onclose} />
<MenuItem label={t.savePng} onclick={() => saveImage("png")} {onclose} />
<MenuItem label={t.savePlayground} onclick={onplayground} {onclose} />
