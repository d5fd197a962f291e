/** Runs the lines of the console. A few belong to the page: editors, `save`, and the words of a lesson. */
import { fileName } from "../paths";
import type { Player } from "../player.svelte";
import type { Answer } from "../protocol";
import { saveText } from "../save";
import { first } from "../scenarios";
import { texts } from "../texts";

export interface Page {
  edit(name: string): void;
  note(text: string): void;
}

/** The service of the first page. It is that of a course, whose readers create it themselves. */
const DEMO = "web-alb";

function isDemoInTheWay(player: Player, line: string): boolean {
  const { view, series } = player;
  return (
    new RegExp(`^(sudo )?docker service create\\s[^]*--name[ =]${DEMO}(\\s|$)`).test(line.trim()) &&
    first.yaml.includes(`\ntitle: ${view?.title}\n`) &&
    !player.isLesson &&
    !player.log.some((one) => one.line.includes(`service rm ${DEMO}`)) &&
    (view?.services ?? []).some(({ id, name }) => name === DEMO && id === series[0]?.id)
  );
}

/** Answers a line that is not for the swarm. False for any other. */
async function answerHere(player: Player, line: string, page: Page): Promise<boolean> {
  const path = /^(?:sudo\s+)?(?:vi|vim|nano|edit)\s+([^\s;&|]+)$/.exec(line)?.[1];
  const name = path && (await fileName(player, path));
  const told = player.guide?.(line) ?? (["hint", "solution"].includes(line) ? texts.onlyInLessons : null);
  if (name) page.edit(name);
  else if (told === null) return false;
  else if (told) player.say(line, told);
  player.remember(line);
  return true;
}

/** Runs each line when the one before it has returned, as a terminal does, and plays all of it from the beginning. */
export async function run(player: Player, lines: string[], isPasted: boolean, page: Page) {
  const answers: Answer[] = [];
  const type = async (line: string, waits: boolean) => {
    const answer = await player.type(line, answers.at(-1)?.to, waits);
    if (answer) answers.push(answer);
    if (answer?.request === "save")
      saveText(answer.path?.replace(/^.*\//, "") || "scenario.yaml", answer.content ?? "");
  };
  for (const line of lines) {
    if (await answerHere(player, line.trim(), page)) continue;
    if (isDemoInTheWay(player, line)) {
      await type(`docker service rm ${DEMO}`, true);
      page.note(texts.demoRemoved(DEMO));
    }
    await type(line, isPasted);
  }
  const [start, end] = [answers[0], answers.at(-1)];
  // A `goto` among the lines may have ended before their beginning.
  if (start && end && start !== end && start.from <= end.from) player.playFrom(start.from);
}
