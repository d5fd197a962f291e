<script lang="ts">
  /** What can be saved as a file. */
  import { menu } from "../widgets/menu";
  import { t } from "../messages";
  import type { Player } from "../simulation/player.svelte";

  let { player, onclose }: { player: Player; onclose: () => void } = $props();

  type Saves = typeof import("../work/save");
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

<div role="menu" tabindex="-1" aria-label={t.keep} use:menu={onclose}>
  {#each saves as [label, save] (label)}
    <button
      role="menuitem"
      onclick={() => {
        onclose();
        void import("../work/save").then(save);
      }}
    >
      {label}
    </button>
  {/each}
</div>

<style>
  [role="menu"] {
    position: absolute;
    right: 0;
    top: calc(100% + 4px);
    z-index: 20;
    background: var(--raised);
    border: 1px solid var(--line-strong);
    border-radius: 7px;
    padding: 0.25rem;
    display: grid;
    width: max-content;
  }
  [role="menuitem"] {
    text-align: left;
  }
  @media (max-width: 640px) {
    button {
      padding-inline: 0.4rem;
    }
  }
</style>
