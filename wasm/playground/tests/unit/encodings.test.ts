/** Dropped files are read as the program reads them. */
import { expect, test } from "vitest";
import { decodeFile } from "../../../pkg/swarmlab_wasm_bg.js";
import type { Sim } from "../../src/simulation/sim";
import { readFiles } from "../../src/works/read-files";
import "../e2e/core";

const ask = async (_: string, bytes: Uint8Array): Promise<unknown> => JSON.parse(decodeFile(bytes));

async function drop(bytes: Buffer) {
  const refusals: string[] = [];
  const files = await readFiles([new File([new Uint8Array(bytes)], "a.yml")], refusals, { ask: ask as Sim["ask"] });
  return [...files.map((file) => file.text), ...refusals];
}

test.each(["utf8", "utf16le"] as const)("a byte order mark states %s", async (encoding) => {
  expect(await drop(Buffer.from("\ufefftitle: 상점\n", encoding))).toEqual(["title: 상점\n"]);
});

test.each([
  ["latin1", "a.yml was not read: line 2 is not text in UTF-8. Save the file as UTF-8."],
  ["utf16le", "a.yml was not read: it is not a text file, or it is UTF-16 without a byte order mark."],
] as const)("%s without a mark is refused with the cause", async (encoding, refusal) => {
  expect(await drop(Buffer.from("seed: 1\ntitle: café\n", encoding))).toEqual([refusal]);
});
