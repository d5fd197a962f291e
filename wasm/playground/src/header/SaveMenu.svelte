<script lang="ts">
  /** What can be saved as a file. */
  import MenuItem from "../widgets/MenuItem.svelte";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";

  let { player, onclose }: { player: Player; onclose: () => void } = $props();

  type Saves = typeof import("../works/save");
  const saves: [string, (files: Saves) => unknown][] = [
    [
      t.saveScenario,
      async ({ saveText }) => saveText(player.experiment ? "experiment.yaml" : "scenario.yaml", await player.file()),
    ],
    [t.saveTrace, async ({ saveText }) => saveText("trace.jsonl", await player.active.sim.ask("trace"))],
    [t.saveSvg, ({ savePicture }) => savePicture(player.active, "svg")],
    [t.savePng, ({ savePicture }) => savePicture(player.active, "png")],
  ];
</script>

{#each saves as [label, save] (label)}
  <MenuItem {label} onclick={() => import("../works/save").then(save)} {onclose} />
{/each}
