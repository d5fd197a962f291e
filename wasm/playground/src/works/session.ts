/** Opens a work by typing its lines again, so that undo and redo go on where they were. */
import { isTyped } from "../pages/open";
import type { Player } from "../simulation/player.svelte";
import type { Session } from "./works";

/** Checks a value from the browser's store, which can hold anything. */
function isSession(value: unknown): value is Session {
  const { yaml, log } = (value ?? {}) as Partial<Session>;
  return typeof yaml === "string" && Array.isArray(log) && log.every(isTyped);
}

/** False if that does not give the run that was stored, as in a release whose swarm has another timing. */
export async function resume(player: Player, session: unknown, at: number): Promise<boolean> {
  if (!isSession(session) || !(await player.open(session.yaml, at))) return false;

  await player.terminal.repeat(session.log);
  player.clock.seek(at);
  return player.terminal.answers.every((answer, place) => !answer || answer.to === session.log[place]?.to);
}
