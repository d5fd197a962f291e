<script lang="ts">
  /** The box of a zone, with its own "+ Node" and its menu. */
  import { t } from "../../messages";
  import type { Player } from "../../simulation/player.svelte";
  import { textWidth } from "../../widgets/labels";
  import MenuButton from "../../widgets/MenuButton.svelte";
  import type { Rect } from "../layout/geometry";
  import { ZONE_HEADING_HEIGHT } from "../layout/plan";
  import { placed } from "../place";
  import { texts } from "../texts";
  import Stamp from "./Stamp.svelte";

  let { player, name, box }: { player: Player; name: string; box: Rect } = $props();

  /** The room that both buttons need beside the title. A narrower zone has "+ Node" only in its menu. */
  const BUTTONS_WIDTH = 120;

  let label = $derived(player.overview.zoneLabel);
  let title = $derived(texts.zone(label, name));
  let members = $derived(player.view?.nodes.filter((node) => node.labels[label] === name) ?? []);
  let stamp = $derived(player.scene.zoneStamp(name));

  async function addNode() {
    const { openForm, nodeForm } = await import("../../build");
    if (player.view) await openForm(player, nodeForm(player.view, { zone: name, zoneLabel: label }));
  }
</script>

{#if members.length > 0}
  <div
    class="box zone"
    class:down={members.every((node) => !node.is_up)}
    role="group"
    aria-label={title}
    {@attach placed(box)}
  >
    <div class="heading" style:height="{ZONE_HEADING_HEIGHT - 4}px">
      <b class="clipped" {title}>{title}</b>
      {#if player.canAddNodes && box.width >= textWidth(title, 14, "bold") + BUTTONS_WIDTH}
        <button class="link" aria-label="{t.newNode} ({title})" disabled={!player.canChange} onclick={addNode}>
          {t.newNode}
        </button>
      {/if}
      <MenuButton label={t.actions(title)}>
        {#snippet menu(onclose)}
          {#await import("../../build/ZoneMenu.svelte") then { default: ZoneMenu }}
            <ZoneMenu {player} zone={name} {members} {addNode} {onclose} />
          {/await}
        {/snippet}
      </MenuButton>
    </div>
    {#if stamp}<div class="edge"><Stamp {stamp} width={box.width} lineCount={1} /></div>{/if}
  </div>
{/if}

<style>
  .zone.down {
    outline: 1.5px dashed var(--down);
  }
  .heading {
    display: flex;
    align-items: center;
    margin: 2px 5px 0 10px;
    font-size: 14px;
    white-space: nowrap;
  }
  /* The wires of the zone's nodes end at its edge, behind the stamp. */
  .edge {
    position: absolute;
    top: -11px;
    left: 50%;
    z-index: 4;
    translate: -50%;
    width: max-content;
  }
  b {
    margin-right: auto;
  }
</style>
