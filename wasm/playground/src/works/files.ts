/** Files of the user: scenarios, stack files, and the files that these name. */

export interface Named {
  name: string;
  text: string;
}

/** Whether a text begins as YAML does, unlike a command that writes such a file. */
function isYaml(text: string): boolean {
  const firstContentLine = /^(?![ \t]*(#|---|%|$)).*/m.exec(text)?.[0] ?? "";
  return /^\s*["']?[\w.-]+["']?:(\s|$)/.test(firstContentLine);
}

/** Whether a text has one of some keys at its top level. All of a copied text may be indented. */
function hasKey(text: string, keys: string): boolean {
  const indent = /^[ \t]*(?=[\w"'])/m.exec(text)?.[0] ?? "";
  return new RegExp(`^(${indent})?["']?(${keys})["']?:`, "m").test(text);
}

export const asPairs = (files: Named[]) => files.map(({ name, text }): [string, string] => [name, text]);

/** Whether a text is a scenario, and not a stack file, whose `version` is another one. */
export const isScenario = (text: string) =>
  isYaml(text) && hasKey(text, "version|cluster|steps") && !hasKey(text, "kind") && !isStack(text);

/** Whether a text is meant as a stack file, even if a mistake hides its services. */
export const isStack = (text: string) =>
  isYaml(text) && (hasKey(text, "services") || (/^\s+image:/m.test(text) && !hasKey(text, "cluster|steps|kind|jobs")));

/** Whether a text is what `docker inspect` or `docker info` prints as JSON, and not a command that holds such a text. */
export function isInspected(text: string): boolean {
  const start = text.search(/^\s*[[{]\s*[{"]/m);
  if (start < 0) return false;

  const isInCommand = /<<|['"\\]\s*$/.test(text.slice(0, start));
  return !isInCommand && /"I[Dd]"\s*:/.test(text) && /"(Spec|Swarm|IPAM)"\s*:/.test(text);
}

/** Whether a text is prose with fenced code, and not a command or a file that holds such a text. */
export function isMarkdown(text: string): boolean {
  const fenceAt = text.search(/^[ \t]*(```|~~~)/m);
  if (fenceAt < 0) return false;

  const prose = text.slice(0, fenceAt);
  const isInCommand = /<<|^(echo|printf) /.test(prose);
  if (prose.trim() === "" || isInCommand) return false;

  // A page may have YAML in its front matter or in a comment.
  const hasFrontMatter = /^---\r?\n[^]*?\n---\r?\n/.test(prose);
  const [beforeComments = ""] = prose.split("<!--");
  return hasFrontMatter || !/^(services|cluster|version):/m.test(beforeComments);
}

/** Whether a pasted text is a file of its own, and not lines for the console. */
export const isFile = (text: string) => isMarkdown(text) || isStack(text) || isScenario(text) || isInspected(text);

/** Returns the wanted name, with a number if one of the files has it already. */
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
  const stacks = files.filter((file) => isStack(file.text));
  if (stacks.length === 0) return null;

  const declaredName = stacks.map((file) => /^name:\s*["']?([\w-]+)/m.exec(file.text)?.[1]).find(Boolean);
  const select = running ?? declaredName ?? "app";
  const flags = stacks.map((file) => `-c ${file.name}`).join(" ");
  return { text: `docker stack deploy ${flags} ${select}`, select };
}
