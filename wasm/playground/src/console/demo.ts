/** The first page has the service of a course, whose readers create it themselves. */
import type { Player } from "../simulation/player.svelte";
import { first } from "../examples/scenarios";

export const DEMO = "web-alb";

/** The client of the demo and what is expected of it, in the file as it is written or saved. */
const CLIENT = /^(traffic|expect):\n([ -].*\n)*/gm;

const CREATES_DEMO = new RegExp(`^(sudo )?docker service create\\s[^]*--name[ =]${DEMO}(\\s|$)`);

/** Whether a line creates the service of the demo while the demo is still there. */
export function isDemoInTheWay({ view, yaml, isLesson, requests }: Player, line: string): boolean {
  if (isLesson || !CREATES_DEMO.test(line.trim())) return false;

  const isFirstScenario = first.yaml.includes(`\ntitle: ${view?.title}\n`);
  const hasOnlyDemoClient = requests.map(({ client }) => client).join() === "people";
  return isFirstScenario && hasOnlyDemoClient && yaml.search(CLIENT) >= 0;
}

/** Plays the same lines without the client, which would take turns at the load balancer with the reader's requests. */
export const dismissClient = (player: Player) =>
  player.inTurn(async () => {
    const { isPlaying } = player;
    const { log, typed } = player.terminal;
    const { queuedUntil, returnsAt } = player.clock;
    const at = Math.max(player.now, queuedUntil);

    player.isPlaying = false;
    if (await player.load(player.yaml.replace(CLIENT, ""), at)) await player.terminal.repeat(log);

    player.terminal.typed = typed;
    Object.assign(player.clock, { queuedUntil, returnsAt });
    player.isPlaying = isPlaying;
  });
