/** What kind of text is typed or pasted into the console. */
import type { Player } from "../simulation/player.svelte";

/** The first word in angle brackets that the reader is to replace: `<NODE>`. Quoted text is literal. */
export function placeholder(text: string): { at: number; text: string } | null {
  // From a here-document on, brackets are content.
  const commands = text.split("<<")[0] ?? "";
  for (const match of commands.matchAll(/^\s*#.*|'[^']*'|"[^"]*"|<[^\s<>][^\n<>&|;(/]*(?<!\s)>/gm)) {
    if (match[0].startsWith("<")) return { at: match.index, text: match[0] };
  }
  return null;
}

/** Whether a pasted text is commands of its own, and not a name, a token or an option for another one. */
export const isCommands = (text: string) => /\S\s*\n\s*\S|^\s*([$#] |[a-z][\w-]*\s+\S)/.test(text);

/** Whether a command goes on in the next line: inside quotes, a loop or a here-document, or after `|` or `&&`. */
export async function isOpen(player: Player, text: string): Promise<boolean> {
  const mayBeOpen = /<<|['"`({]|[|&]\s*$|\b(for|while|until|if|case)\s/.test(text);
  if (!mayBeOpen) return false;

  // After a prompt, the core takes the next line for output, unless the command needs it.
  const next = "swarmlab-next-line";
  const { commands, rest } = await player.sim.ask("paste", `$ ${text}\n${next}`);
  return (rest || (commands[0] ?? "")).endsWith(next);
}
