/** The rules of Swarm, as the narrator says them of one swarm. */
import type { StatedRule } from "../core";
import { language } from "../messages";
import { forOneManager } from "../messages/words.en";
import { hasSeveralManagers } from "../picture/nodes/status";
import type { Player } from "../simulation/player.svelte";

export function ruleText(rule: StatedRule, player: Player): string {
  if (language !== "en") return rule[language] ?? rule.en;
  return hasSeveralManagers(player) ? rule.en : forOneManager(rule.en);
}
