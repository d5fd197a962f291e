/** Imports the output of `docker inspect`, which may come in several pastes. */
import { show } from "../frame/alerts.svelte";
import type { Named } from "../works/files";
import type { Player } from "../simulation/player.svelte";
import { texts } from "./texts";

/** Opens a scenario. False if it has mistakes. */
type Open = (yaml: string) => Promise<boolean>;

/** The files of the last attempt, and the scenario that they gave, which is null if they lack something. */
let last: { files: Named[]; yaml: string | null } = { files: [], yaml: null };

async function attemptImport(player: Player, files: Named[], redact: boolean) {
  const sources = files.map(({ name, text }): [string, string] => [name, text]);
  const view = await player.sim.ask("importCluster", sources, redact);
  return { files, view };
}

/**
 * Services need their nodes, and tasks their services. So new texts are added to those of the open import, or to those
 * that could not be imported alone, unless they are a cluster of their own.
 */
export async function importCluster(player: Player, files: Named[], open: Open, redact = false) {
  let attempt = await attemptImport(player, files, redact);

  const wasIncomplete = last.yaml === null;
  const extendsOpenImport = attempt.view.yaml === null && last.yaml === player.yaml;
  if (last.files.length > 0 && (wasIncomplete || extendsOpenImport)) {
    const combined = await attemptImport(player, [...last.files, ...files], redact);
    if (combined.view.yaml !== null) attempt = combined;
  }

  const { files: importedFiles, view } = attempt;
  if (view.yaml === null) {
    if (last.yaml !== player.yaml) {
      const waitingFiles = wasIncomplete ? last.files : [];
      last = { files: [...waitingFiles, ...files], yaml: null };
    }
    return show({ about: "import", text: texts.notImported, details: view.errors, choices: [], isNews: false });
  }

  // A redacted value can still look like a password, of which a link would then warn.
  const yaml = redact ? (await player.sim.ask("withPlaceholders", view.yaml, {})).yaml : view.yaml;
  last = { files: importedFiles, yaml };
  if (!(await open(yaml))) {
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
    choices: redact ? [] : [{ label: texts.redact, act: () => void importCluster(player, importedFiles, open, true) }],
    isNews: true,
  });
}
