<script lang="ts">
  /** The changes that can be made to a service. */
  import { openForm } from ".";
  import { perform } from "./actions";
  import type { ServiceView, View } from "../core";
  import { t } from "../messages";
  import Popup from "../widgets/Popup.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { quoted, rollBack } from "./commands";
  import { constraintForm, scaleForm, updateForm, type Form } from "./forms";
  import MenuItem from "../widgets/MenuItem.svelte";
  import { texts } from "./texts";

  interface Props {
    player: Player;
    view: View;
    service: ServiceView;
    anchor: HTMLElement;
    edit: (line: string) => void;
    onclose: () => void;
  }
  let { player, view, service, anchor, edit, onclose }: Props = $props();

  let actions = $derived([
    ...(service.update && !service.update.startsWith("rollback") ? [rollBack(service)] : []),
    ...service.constraints.map((one) => ({
      label: texts.removeConstraint(one),
      line: `docker service update --constraint-rm ${quoted(one)} ${service.name}`,
    })),
  ]);

  function open(form: Form) {
    void openForm(player, form, edit);
    onclose();
  }
</script>

<Popup {anchor} label={t.changeService(service.name)} {onclose}>
  {#if service.replicas !== null}
    <MenuItem label="{texts.scale}…" line="docker service scale" onclick={() => open(scaleForm(service))} />
  {/if}
  <MenuItem label="{texts.update}…" line="docker service update --image" onclick={() => open(updateForm(service))} />
  <MenuItem
    label="{texts.constrain}…"
    line="docker service update --constraint-add"
    onclick={() => open(constraintForm(service, view))}
  />
  {#each actions as action, place (place)}
    <MenuItem {...action} onclick={() => (perform(player, action.line), onclose())} />
  {/each}
</Popup>
