import { t } from "../../messages";
import { texts } from "../../picture/texts";

/** Says a constraint in words, if it is one of those that the forms make. */
export function placementWords(constraint: string): string {
  const [, key = "", value = ""] = /^\s*(\S+?)\s*==\s*(.*)$/.exec(constraint) ?? [];

  if (key === "node.role" && (value === "worker" || value === "manager")) return t.placement[value];
  if (key === "node.labels.zone") return t.placement.zone(texts.zone("zone", value));
  return t.placement.other(constraint);
}
