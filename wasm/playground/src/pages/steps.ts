/** Types the commands of a block as the core prepares them. `swarmlab run` follows the same steps. */
import type { Message, PageBlock, PageStep } from "../core";
import { words } from "../messages";
import type { Player } from "../simulation/player.svelte";
import type { Keyboard } from "./reader.svelte";

/** A command that cannot be typed yet, with its index. */
export interface Stop {
  index: number;
  step: PageStep;
}

/**
 * Runs up to the next open placeholder: the commands before it may create what it stands for.
 * Adds the values that hold for later commands to those of the block.
 */
export async function typeSteps(player: Player, keyboard: Keyboard, block: PageBlock, from?: Stop) {
  /** The node to which the console returns at the end, if the block has named another. */
  let home: string | undefined;
  let stop: Stop | undefined;

  async function goToNode(node: string | null, here: string) {
    if (node === null) return;
    home ??= here;
    if (node !== here) await keyboard.enter(`on ${node}`);
  }

  function warn(messages: Message[]) {
    const { warnings } = keyboard.notes;
    warnings.push(
      ...messages.map((message) => words(message.text, message)).filter((text) => !warnings.includes(text)),
    );
  }

  const prepare = (index: number) => player.sim.ask("step", block, index, keyboard.now());

  // The console has gone back to its own node while the reader was choosing a value.
  if (from?.index) {
    const here = (await prepare(from.index)).home;
    if (here !== from.step.home) await goToNode(from.step.home, here);
  }

  for (let index = from?.index ?? 0; index < block.commands.length; index += 1) {
    const context = block.contexts[index];
    // The reader has chosen one machine for a block that the page runs on several.
    if (context?.is_repeat && !block.is_node_guessed && block.node !== null) continue;

    if (index !== from?.index) keyboard.wait(context?.delay_ns ?? 0);
    const step = await prepare(index);
    Object.assign(block.values, step.kept);
    keyboard.wait(step.wait_seconds * 1e9);
    if (step.open || step.lacks_container) {
      stop = { index, step };
      break;
    }

    Object.assign(keyboard.notes.values, step.remembered);
    block.earlier_values = { ...block.earlier_values, ...step.remembered };

    if (step.leaves_container) await keyboard.enter("exit");
    await goToNode(step.node, step.home);
    const files = step.file ? [...step.carried, step.file] : step.carried;
    for (const file of files) await player.terminal.put(file, keyboard.now());

    const { text } = await keyboard.enter(step.line);
    player.terminal.remember(step.line);
    const outputWarnings = await player.sim.ask("pageWarnings", block, index, text, keyboard.now());
    warn([...step.warnings, ...outputWarnings]);
  }

  if (home) await keyboard.enter(`on ${home}`);
  return stop;
}
