/** The files of a node are listed by their names in its home, but lines name them from where `cd` has led. */
import type { Player } from "../simulation/player.svelte";

const HOME = "/root";

/** The directory of the console; null inside a container. */
async function directory(player: Player): Promise<string | null> {
  const at = Math.max(player.now, player.terminal.end);
  const isInContainer = /#\s*$/.test(player.frame?.prompt ?? "");
  const output = await player.sim.ask("peek", "pwd", at);

  if (isInContainer) return null;
  return output.startsWith("/") ? output.trim() : HOME;
}

/** The name in the list of a file that a line names; null inside a container, whose files are not listed. */
export async function fileName(player: Player, path: string): Promise<string | null> {
  const here = await directory(player);
  if (here === null) return null;

  const absolute = /^~?\//.test(path) ? path.replace(/^~/, HOME) : `${here}/${path}`;
  const parts: string[] = [];
  for (const part of absolute.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return `/${parts.join("/")}`.replace(new RegExp(`^${HOME}/`), "");
}

/** How a line names a file of the list. */
export async function filePath(player: Player, name: string): Promise<string> {
  const here = `${(await directory(player)) ?? HOME}/`;
  const absolute = name.startsWith("/") ? name : `${HOME}/${name}`;
  return absolute.startsWith(here) ? absolute.slice(here.length) : absolute;
}
