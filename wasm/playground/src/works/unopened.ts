/** Says why the page does not show what its address or its history names. */
import { alert, show, withdraw } from "../frame/alerts.svelte";
import type { Diagnostic } from "../simulation/protocol";
import { isLink } from "./share";
import { texts } from "./texts";

export const explainLoss = () => alert("lost-work", texts.lostWithTab);

/** A link that could be unpacked has the `diagnostics` of its scenario. Returns what takes the message back. */
export function explainAddress(fragment: string, diagnostics: Diagnostic[] | null) {
  const details = diagnostics?.map(({ message }) => message);
  if (details) show({ about: "address", text: texts.linkRefused, details, choices: [], isNews: false });
  else alert("address", isLink(fragment) ? texts.linkDamaged : texts.noSuchAddress(fragment));
  return () => withdraw("address");
}
