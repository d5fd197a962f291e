/** The program `swarmlab`, which has to give the same answers as the page. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const PROGRAM = process.env["SWARMLAB"] ?? fileURLToPath(new URL("../../../../target/debug/swarmlab", import.meta.url));

/** Runs a command in a folder with these files, and returns the JSON that it prints. */
export function askProgram<Report>(command: string, files: Record<string, string>): Report {
  const cwd = mkdtempSync(join(tmpdir(), "swarmlab-"));
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    const words = [...command.split(" "), "--format", "json"];
    const { error, stdout, stderr } = spawnSync(PROGRAM, words, { cwd, encoding: "utf8", maxBuffer: Infinity });
    if (error || !stdout) throw error ?? new Error(stderr);
    return JSON.parse(stdout) as Report;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
