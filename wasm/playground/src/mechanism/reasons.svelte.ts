/** The scheduler's reasons for the selected task. The inspector asks for them, and the cards show them, too. */
import type { Why } from "../core";
import type { Player } from "../simulation/player.svelte";

class Reasons {
  /** There is one inspector, also where two swarms are shown. */
  shown = $state.raw<{ player: Player; why: Why } | null>(null);
}

export const reasons = new Reasons();
