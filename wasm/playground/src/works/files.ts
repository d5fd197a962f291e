/** Files of the user: scenarios, stack files, and the files that these name. */

export interface Named {
  name: string;
  text: string;
}

/** Whether a text begins as YAML does, unlike a command that writes such a file. */
const isYaml = (text: string) => /^["']?[\w.-]+["']?:(\s|$)/.test(/^(?![ \t]*(#|---|%|$)).*/m.exec(text)?.[0] ?? "");

/** Whether a text is a scenario, and not a stack file, whose `version` is another one. */
export const isScenario = (text: string) =>
  isYaml(text) && /^["']?(version|cluster|steps)["']?:/m.test(text) && !/^(services|kind):/m.test(text);

export const isStack = (text: string) => isYaml(text) && /^services:/m.test(text);

/** Whether a text is what `docker inspect` or `docker info` prints as JSON, and not a command that holds such a text. */
export function isInspected(text: string): boolean {
  const start = text.search(/^\s*[[{]\s*[{"]/m);
  return (
    start >= 0 &&
    !/<<|['"\\]\s*$/.test(text.slice(0, start)) &&
    /"I[Dd]"\s*:/.test(text) &&
    /"(Spec|Swarm|IPAM)"\s*:/.test(text)
  );
}

/** Whether a text is prose with fenced code, and not a command or a file that holds such a text. */
export function isMarkdown(text: string): boolean {
  const before = text.slice(0, Math.max(0, text.search(/^[ \t]*(```|~~~)/m)));
  const hasFrontMatter = /^---\r?\n[^]*?\n---\r?\n/.test(before);
  return (
    before.trim() !== "" &&
    !/<<|^(echo|printf) /.test(before) &&
    (hasFrontMatter || !/^(services|cluster|version):/m.test(before.split("<!--")[0] ?? ""))
  );
}

/** Whether a pasted text is a file of its own, and not lines for the console. */
export const isFile = (text: string) => isMarkdown(text) || isStack(text) || isScenario(text) || isInspected(text);

/** A name that none of some files has. */
export function freeName(wanted: string, files: Named[]): string {
  const [, stem = wanted, ending = ""] = /^(.*?)(\.\w+)?$/.exec(wanted) ?? [];
  let name = wanted;
  for (let number = 2; files.some((file) => file.name === name); number += 1) name = `${stem}-${number}${ending}`;
  return name;
}

/**
 * The line that deploys the stack files among some, in their order, with the name to be changed first: that of the
 * `running` stack, if they are a new version of one.
 */
export function deployLine(files: Named[], running?: string): { text: string; select: string } | null {
  const stacks = files.filter((one) => isStack(one.text));
  if (stacks.length === 0) return null;
  const own = stacks.map((one) => /^name:\s*["']?([\w-]+)/m.exec(one.text)?.[1]).find(Boolean);
  const select = running ?? own ?? "app";
  return { text: `docker stack deploy ${stacks.map((one) => `-c ${one.name}`).join(" ")} ${select}`, select };
}
