/** Finds the variables and secrets whose values a text holds. It goes by patterns, and can miss some. */
import { isLocalFile } from "./local-file";

/** Each pattern captures a name. */
const ASSIGNMENTS = [
  // Flags of docker.
  /(?:^|\s)(?:-e|--env(?:-add)?)(?:\s+|=)["']*([A-Za-z_][\w.-]*)=/gm,
  // Variables of the shell, and lines of an env file.
  /(?:^\s*|\bexport\s+|\b(?:printf %s|echo) ["']*)([A-Za-z_]\w*)=(?!\$\()\S/gm,
  /\b([A-Z][A-Z\d_]+)=(?!\$\()\S/g,
  /\bsecret create\s+(?:-\S+\s+)*([\w.-]+)/g,
  // A secret that a stack file takes from a file beside it.
  /\bsecrets:[\s{]+([\w.-]+):[\s{]+file:/g,
];

/** An entry of a YAML list or mapping that gives a name a value. */
const ENTRY = /(?:^[ -]*|[[{,] *)["'\\]*([A-Za-z_][\w.-]*)["']*(?:=|: +)\S/gm;

/** Names that suggest a credential. They come first, since a warning cuts a long list short. */
const CREDENTIAL = /pass|pwd|secret|token|key|credential/i;

const capturedNames = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].flatMap(([, name]) => name ?? []);

const indentOf = (line: string) => line.search(/\S|$/);

function isBelowKey(line: string, keyIndent: number): boolean {
  if (line.trim() === "") return true;

  // A list may be as deep as its key.
  const isListItem = /^\s*- /.test(line);
  return isListItem ? indentOf(line) >= keyIndent : indentOf(line) > keyIndent;
}

/** Returns the text under each `environment` or `env` key. */
function environmentBlocks(text: string): string[] {
  const lines = text.split("\n");

  return lines.flatMap((keyLine, keyIndex) => {
    const afterKey = /\b(?:environment|[Ee]nv):\s*(.*)/.exec(keyLine)?.[1];
    if (afterKey === undefined) return [];

    const end = lines.findIndex((line, index) => index > keyIndex && !isBelowKey(line, indentOf(keyLine)));
    const block = [afterKey, ...lines.slice(keyIndex + 1, end < 0 ? undefined : end)].join("\n");
    const inBrackets = /^(\{[^}]*|\[[^\]]*)/.exec(block)?.[1];
    return inBrackets ?? block;
  });
}

/** The names of the variables and secrets that a scenario gives values, in its lines or in the files they write. */
export function valuesIn(yaml: string): string[] {
  // A file that a line writes may stand in one quoted string.
  const text = yaml.replace(/\\r|\\(?=")/g, "").replaceAll("\\n", "\n");

  const assigned = ASSIGNMENTS.flatMap((pattern) => capturedNames(text, pattern));
  const listed = environmentBlocks(text).flatMap((block) => capturedNames(block, ENTRY));
  return [...new Set([...assigned, ...listed])];
}

function textsIn(data: unknown): string[] {
  if (typeof data === "string") return [data];
  return typeof data === "object" && data !== null ? Object.values(data).flatMap(textsIn) : [];
}

/** The names of the variables and secrets that have values in any text of some data, such as a line that was undone. */
export function valuesInData(data: unknown): string[] {
  const names = valuesIn(textsIn(data).join("\n"));
  const credentials = names.filter((name) => CREDENTIAL.test(name));
  const others = names.filter((name) => !CREDENTIAL.test(name));
  return [...credentials, ...others];
}

/** Whether data may go into the browser's storage, which local files can share. */
export const mayStore = (data: unknown) => !isLocalFile || valuesInData(data).length === 0;
