/** Runs the lines of the console. A few belong to the page: editors, `save`, and the words of a lesson. */
import { draftedFiles } from "../works/drafts.svelte";
import { fileName } from "./paths";
import type { Player } from "../simulation/player.svelte";
import type { Answer } from "../simulation/protocol";
import { texts } from "../works/texts";
import { DEMO, dismissClient, isDemoInTheWay } from "./demo";

export interface Page {
  edit(name: string): void;
  note(text: string): void;
}

const LESSON_WORDS = ["hint", "solution", "exercise", "goal", "lessons"];

const isInExperiment = (player: Player) => "lead" in player;

/** What would surprise in the outcome of a line. */
function caveat({ requests, machine }: Player, line: string): string | undefined {
  const words = line.split(/[\s=<"']+/).map((word) => `/${word.replace(/^\.\//, "")}`);
  const unsaved = draftedFiles(machine).find((name) => words.some((word) => `/${name}`.endsWith(word)));
  if (unsaved) return texts.unsaved(unsaved);

  const port = /\bcurl\s.*:(\d+)/.exec(line)?.[1];
  const rival = requests.find(({ to, ways }) => to === port && ways.length > 0);
  return rival && texts.takesTurns(rival.client);
}

/** Answers a line that is not for the swarm. False for any other. */
async function answerHere(player: Player, line: string, page: Page): Promise<boolean> {
  // A scenario that is still being opened would wipe the answer.
  await player.inTurn(async () => undefined);

  const path = /^(?:sudo\s+)?(?:vi|vim|nano|edit)\s+([^\s;&|]+)$/.exec(line)?.[1];
  const name = path && (await fileName(player, path));
  const reply = player.terminal.guide?.(line) ?? (LESSON_WORDS.includes(line) ? texts.onlyInLessons : null);

  if (name) page.edit(name);
  else if (reply === null) return false;
  else if (reply) player.terminal.say(line, reply);

  player.terminal.remember(line);
  return true;
}

/** Runs each line when the one before it has returned, as a terminal does, and plays all of it from the beginning. */
export async function run(player: Player, lines: string[], page: Page) {
  const answers: Answer[] = [];
  const type = async (line: string) => {
    const answer = await player.type(line, answers.at(-1)?.to, true);
    if (answer) answers.push(answer);
    if (answer?.request === "save") {
      const baseName = answer.path?.replace(/^.*\//, "");
      const { saveScenario } = await import("../works/placeholders");
      // The console saves what was typed up to its moment, which may lie in the past.
      const hasLaterLines = player.terminal.lastCommandAt > answer.to && !isInExperiment(player);
      const yaml = hasLaterLines ? await player.file() : (answer.content ?? "");
      await saveScenario(baseName || "scenario.yaml", yaml, player);
    }
  };

  for (const line of lines) {
    if (await answerHere(player, line.trim(), page)) continue;

    if (isDemoInTheWay(player, line)) {
      const isThere = player.view?.services.some(({ id, name }) => name === DEMO && id === player.series[0]?.id);
      const isRemoved = player.terminal.history.some((typed) => typed.line.includes(`service rm ${DEMO}`));
      // The file of a column belongs to its experiment.
      if (!isInExperiment(player)) await dismissClient(player);
      if (isThere && !isRemoved) await type(`docker service rm ${DEMO}`);
      page.note(texts.demoRemoved(DEMO));
    }

    const note = caveat(player, line);
    if (note) page.note(note);
    await type(line);
  }

  // A line does not start the paused clock of an experiment.
  if (isInExperiment(player) && !player.isPlaying) return;

  const first = answers[0];
  const last = answers.at(-1);
  // A `goto` among the lines may have ended before their beginning.
  if (first && last && first !== last && first.from <= last.from) player.clock.playFrom(first.from);
}
