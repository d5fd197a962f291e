/** Imports the output of `docker inspect`, which may come in several pastes. */
import { show } from "../frame/alerts.svelte";
import type { Named } from "../works/files";
import type { Player } from "../simulation/player.svelte";
import { texts } from "./texts";

/** Opens a scenario. False if it has mistakes. */
type Open = (yaml: string) => Promise<boolean>;

/** The texts of the last try, and the scenario that they gave; none if they lack something. */
let last: { files: Named[]; yaml: string | null } = { files: [], yaml: null };

/**
 * Services need their nodes, and tasks their services. So new texts are added to those of the open import, or to those
 * that could not be imported alone, unless they are a cluster of their own.
 */
export async function importCluster(player: Player, files: Named[], open: Open, redact = false) {
  const attempt = async (some: Named[]) => {
    const sources = some.map(({ name, text }): [string, string] => [name, text]);
    return { some, view: await player.sim.ask("importCluster", sources, redact) };
  };
  let best = await attempt(files);
  const isWaiting = last.yaml === null;
  if (last.files.length > 0 && (isWaiting || (best.view.yaml === null && last.yaml === player.yaml))) {
    const both = await attempt([...last.files, ...files]);
    if (both.view.yaml !== null) best = both;
  }
  const { some, view } = best;
  if (view.yaml === null) {
    if (last.yaml !== player.yaml) last = { files: [...(isWaiting ? last.files : []), ...files], yaml: null };
    return show({ about: "import", text: texts.notImported, details: view.errors, choices: [], isNews: false });
  }
  last = { files: some, yaml: view.yaml };
  if (!(await open(view.yaml))) {
    return show({ about: "import", text: texts.hasMistakes, details: view.warnings, choices: [], isNews: false });
  }
  const lines = [
    texts.imported(view.nodes, view.services),
    view.services > 0 && typeof view.tasks !== "number" ? texts.noTasks : "",
    view.passwords.length > 0 ? texts.passwords(view.passwords) : "",
    view.warnings.length > 0 ? texts.warnings : "",
  ];
  show({
    about: "import",
    text: lines.filter(Boolean).join("\n"),
    details: view.warnings,
    choices: redact ? [] : [{ label: texts.redact, act: () => void importCluster(player, some, open, true) }],
    isNews: true,
  });
}
