/** The plan of stack files that are at the node of the console. */
import { mount, unmount } from "svelte";
import { show, withdraw } from "../frame/alerts.svelte";
import { deployLine, type Named } from "../works/files";
import { filePath } from "../console/paths";
import type { Player } from "../simulation/player.svelte";
import Plan from "./Plan.svelte";
import { texts } from "./texts";

/** Puts a line into the console, with a part of it selected. */
type Prefill = (line: string, select: string) => void;

/** When the files have been written and the last line has returned. */
const moment = (player: Player) => Math.max(player.now, player.terminal.end);
const names = (files: Named[]) => files.map((file) => file.name);

/** The stack that the files are a new version of, if one runs. */
export const runningStack = (player: Player, files: Named[]) =>
  player.sim.ask("likelyStack", names(files), moment(player));

/** Opens the dialog with the plan. `files` have the names that the list of files shows. */
export async function showPlan(player: Player, files: Named[], prefill: Prefill) {
  withdraw("plan");

  const at = moment(player);
  const paths = await Promise.all(files.map(async (file) => ({ ...file, name: await filePath(player, file.name) })));

  const dialog = mount(Plan, {
    target: document.body,
    props: {
      proposedStack: deployLine(files, await runningStack(player, files))?.select ?? "",
      ask: (stack: string, prune: boolean) => player.sim.ask("plan", names(files), stack, prune, at),
      onclose: () => void unmount(dialog),
      ondeploy(stack: string, prune: boolean) {
        const line = deployLine(paths, stack)?.text ?? "";
        prefill(prune ? line.replace("deploy", "deploy --prune") : line, stack);
      },
    },
  });
}

/** Offers the plan in an alert, except in a lesson, where it would give away the answer. */
export function offerPlan(player: Player, files: Named[], prefill: Prefill) {
  if (player.isLesson) return;

  const choices = [{ label: texts.showPlan, act: () => void showPlan(player, files, prefill) }];
  show({ about: "plan", text: texts.offer(names(files).join(", ")), details: [], choices, isNews: true });
}
