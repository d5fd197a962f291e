/** A fix can need a command on the real cluster, such as one that labels a node. The file has to say so. */
import type { Named } from "../works/files";

/** Returns the fixed texts with the command in a comment above the first change. The fixes of `lint` have it already. */
export function withPreparation(files: Named[], fixed: Record<string, string>, command: string) {
  const old = files.find(({ name }) => Object.hasOwn(fixed, name));
  if (!old || Object.values(fixed).some((text) => text.includes(command))) return fixed;

  const oldLines = old.text.split(/(?<=\n)/);
  const lines = (fixed[old.name] ?? "").split(/(?<=\n)/);
  // A last line that has only gained its end is no change.
  const place = Math.max(
    0,
    lines.findIndex((line, index) => line.trimEnd() !== oldLines[index]?.trimEnd()),
  );

  const indent = /^ */.exec(lines[place] ?? "")?.[0] ?? "";
  const end = old.text.includes("\r\n") ? "\r\n" : "\n";
  lines.splice(place, 0, `${indent}# Before you deploy, run: ${command}${end}`);
  return { ...fixed, [old.name]: lines.join("") };
}
