/** Reads the files and folders that the user drops or chooses, within the limits of the page. */
import type { DecodedFile, NotText } from "../simulation/protocol";
import type { Sim } from "../simulation/sim";
import { freeName, isInspected, type Named } from "./files";
import { texts } from "./texts";

export type FileOrFolder = File | FileSystemEntry;

/** Every file becomes a part of the scenario, which is kept in the browser and put into links. */
const BYTES_MAX = 1_000_000;
const TOTAL_BYTES_MAX = 3_000_000;
const COUNT_MAX = 200;
/** The output of `docker inspect` is not kept, and has much that an import leaves out. */
const INSPECTED_BYTES_MAX = 20_000_000;
/** The folders of tools, which hold nothing that a tutorial reads. */
const SKIPPED_FOLDERS = [".git", "node_modules"];

async function* entriesOf(folder: FileSystemDirectoryEntry): AsyncGenerator<FileSystemEntry> {
  const reader = folder.createReader();
  // A reader gives a folder in batches, and then an empty one.
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (batch.length === 0) return;
    yield* batch;
  }
}

const fileOf = (entry: FileSystemFileEntry) => new Promise<File>((resolve, reject) => entry.file(resolve, reject));

/** Yields the files in and below some entries. `file` is null for an entry that cannot be read. */
async function* walk(
  entries: Iterable<FileOrFolder> | AsyncIterable<FileOrFolder>,
): AsyncGenerator<{ path: string; file: File | null }> {
  for await (const entry of entries) {
    if (entry instanceof File) {
      yield { path: entry.name, file: entry };
      continue;
    }

    const path = entry.fullPath.slice(1);
    try {
      if (entry.isFile) yield { path, file: await fileOf(entry as FileSystemFileEntry) };
      else if (!SKIPPED_FOLDERS.includes(entry.name)) yield* walk(entriesOf(entry as FileSystemDirectoryEntry));
    } catch {
      yield { path, file: null };
    }
  }
}

/** Returns what the core makes of the bytes of a file, or nothing if it cannot be read. */
async function decode(file: File, core: Pick<Sim, "ask">): Promise<DecodedFile | undefined> {
  try {
    return await core.ask("decodeFile", new Uint8Array(await file.arrayBuffer()));
  } catch {
    return undefined;
  }
}

function notText(path: string, { line, cause }: NotText): string {
  if (cause === "nul") return texts.noText(path);
  return texts.wrongEncoding(path, line, cause === "not-utf8" ? "UTF-8" : "UTF-16");
}

function tooLarge(path: string, size: number): string {
  const mayBeInspected = /\.jsonl?$/.test(path) && size > INSPECTED_BYTES_MAX;
  const limit = mayBeInspected ? INSPECTED_BYTES_MAX : BYTES_MAX;
  return texts.tooLarge(path, Math.ceil(size / 1e5) / 10, limit / 1e6);
}

/** Returns a name that needs no quotes in a command. */
const plainName = (path: string) => path.replace(/[^\p{L}\p{M}\p{N}_.+@=,/-]+/gu, "-");

/** Returns the texts of the files. Why a file is missing is added to `refusals`. */
export async function readFiles(entries: FileOrFolder[], refusals: string[], core: Pick<Sim, "ask">): Promise<Named[]> {
  const files: Named[] = [];
  let totalBytes = 0;

  for await (const { path, file } of walk(entries)) {
    const size = file?.size ?? 0;
    const decoded = file && size <= INSPECTED_BYTES_MAX ? await decode(file, core) : undefined;
    const keptBytes = decoded && "text" in decoded && isInspected(decoded.text) ? 0 : size;

    if (keptBytes > BYTES_MAX) {
      refusals.push(tooLarge(path, size));
    } else if (files.length === COUNT_MAX || totalBytes + keptBytes > TOTAL_BYTES_MAX) {
      refusals.unshift(texts.tooMany(path, COUNT_MAX, TOTAL_BYTES_MAX / 1e6));
      break;
    } else if (decoded === undefined) {
      refusals.push(texts.unreadable(path));
    } else if ("cause" in decoded) {
      refusals.push(notText(path, decoded));
    } else {
      totalBytes += keptBytes;
      files.push({ name: freeName(plainName(path), files), text: decoded.text });
    }
  }
  return files;
}
