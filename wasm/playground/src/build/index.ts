/** Opens a form above the page. It outlives the menu or the card that it was opened from. */
import { mount, tick, unmount } from "svelte";
import type { Player } from "../simulation/player.svelte";
import Dialog from "./Dialog.svelte";
import type { Form } from "./forms";

export { eventForm, nodeForm, serviceForm, zoneForm } from "./forms";

export async function openForm(player: Player, form: Form, edit?: (line: string) => void) {
  // A menu that closes gives the focus to its button first, so that the dialog returns it there.
  await tick();
  const onclose = (): void => void unmount(dialog);
  const dialog = mount(Dialog, { target: document.body, props: { player, form, edit, onclose } });
}
