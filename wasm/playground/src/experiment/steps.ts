/** The script of an experiment: the steps of all columns, each once. */
import type { Line } from "../core";
import { texts } from "./texts";

export interface Step {
  line: Line;
  /** The columns that have it. */
  columns: number[];
}

export const isStep = ({ kind }: Line) => kind === "command" || kind === "fault";

/** A command without the node at which it is typed. */
export const command = ({ text }: Line) => text.replace(/^\S*\$ /, "");

/** Puts the two commands that have the most flags into words. Returns undefined for any other line. */
export function inWords(typed: string): string | undefined {
  const hasSeveralCommands = /[;&|\n]/.test(typed);
  if (hasSeveralCommands) return undefined;

  const created = /^docker service create .*?--name[ =]([\w-]+)( |$)/.exec(typed)?.[1];
  if (created) return texts.creates(created);

  const [, image, updated] = /^docker service update .*--image[ =](\S+) (\w[\w-]*)$/.exec(typed) ?? [];
  return image && updated ? texts.updates(updated, image) : undefined;
}

export function script(runs: Line[][]): Step[] {
  const steps = new Map<string, Step>();

  runs.forEach((lines, column) => {
    for (const line of lines.filter(isStep)) {
      const key = `${line.at_ns} ${command(line)}`;
      const step = steps.get(key) ?? { line, columns: [] };
      if (!step.columns.includes(column)) step.columns.push(column);
      steps.set(key, step);
    }
  });

  return [...steps.values()].sort((a, b) => a.line.at_ns - b.line.at_ns);
}
