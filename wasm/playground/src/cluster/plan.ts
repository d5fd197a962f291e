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
const moment = (player: Player) => Math.max(player.now, player.terminal.log.at(-1)?.to ?? 0);
const names = (files: Named[]) => files.map((one) => one.name);

/** The stack that the files are a new version of, if one runs. */
export const runningStack = (player: Player, files: Named[]) =>
  player.sim.ask("likelyStack", names(files), moment(player));

/** The files are named as in the list of files. */
export async function showPlan(player: Player, files: Named[], prefill: Prefill) {
  withdraw("plan");
  const at = moment(player);
  const paths = await Promise.all(files.map(async (one) => ({ ...one, name: await filePath(player, one.name) })));
  const dialog = mount(Plan, {
    target: document.body,
    props: {
      first: deployLine(files, await runningStack(player, files))?.select ?? "",
      ask: (stack: string, prune: boolean) => player.sim.ask("plan", names(files), stack, prune, at),
      onclose: () => void unmount(dialog),
      ondeploy(stack: string, prune: boolean) {
        const line = deployLine(paths, stack)?.text ?? "";
        prefill(prune ? line.replace("deploy", "deploy --prune") : line, stack);
      },
    },
  });
}

/** A lesson says nothing about an answer before it is given. */
export function offerPlan(player: Player, files: Named[], prefill: Prefill) {
  if (player.isLesson) return;
  const choices = [{ label: texts.showPlan, act: () => void showPlan(player, files, prefill) }];
  show({ about: "plan", text: texts.offer(names(files).join(", ")), details: [], choices, isNews: true });
}
