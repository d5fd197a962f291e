/**
 * Links: the scenario, with everything that was typed, and the moment, in the fragment of the
 * address, which never leaves the browser.
 */
export interface Shared {
  yaml: string;
  /** The moment, in nanoseconds. */
  at: number;
  /** The page that is read beside it: a `Reading`. Older releases open the scenario without it. */
  page?: unknown;
  /** The stack files that the scenario was generated for. Older releases open the scenario without them. */
  stack?: unknown;
  /** Whether the cluster is in view, in place of those stack files. */
  showsCluster?: unknown;
}

/** The first character of a link. It is raised when older pages could not read the rest. */
const VERSION = "1";
/** Texts larger than this are not unpacked. */
const TEXT_LENGTH_MAX = 4_000_000;

/** Compresses or decompresses bytes. It stops at the limit, since a short link can unpack to gigabytes. */
async function transform(input: BlobPart, stream: CompressionStream | DecompressionStream): Promise<Blob> {
  const reader = new Blob([input]).stream().pipeThrough(stream).getReader();
  const chunks: BlobPart[] = [];
  let length = 0;

  for (;;) {
    const { done, value } = await reader.read();
    if (done) return new Blob(chunks);

    length += value.length;
    if (length > TEXT_LENGTH_MAX) throw new Error("too large");
    chunks.push(value);
  }
}

function toBase64Url(bytes: Uint8Array): string {
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
}

function fromBase64Url(text: string): Uint8Array<ArrayBuffer> {
  const binary = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
  return Uint8Array.from(binary, (character) => character.charCodeAt(0));
}

/** Returns the fragment of a link. The positions of its fields are a stored format. */
export async function pack({ yaml, at, page, stack, showsCluster }: Shared): Promise<string> {
  const fields: unknown[] = [yaml, at];
  if (stack) fields.push(null, stack, showsCluster);
  else if (page) fields.push(page);

  const compressed = await transform(JSON.stringify(fields), new CompressionStream("deflate-raw"));
  return VERSION + toBase64Url(new Uint8Array(await compressed.arrayBuffer()));
}

/** Whether a fragment begins as a link of ours does. */
export const isLink = (fragment: string) => fragment.startsWith(VERSION);

/** Returns what a fragment holds, or null if it is no link of ours. */
export async function unpack(fragment: string): Promise<Shared | null> {
  if (!isLink(fragment)) return null;

  try {
    // A link that is copied from a sentence often brings the marks that follow it.
    const compressed = fromBase64Url(fragment.slice(VERSION.length).replace(/[).,;:!?\]]+$/, ""));
    const json = await transform(compressed, new DecompressionStream("deflate-raw"));
    const [yaml, at, page, stack, showsCluster] = JSON.parse(await json.text()) as unknown[];
    return typeof yaml === "string" && typeof at === "number" ? { yaml, at, page, stack, showsCluster } : null;
  } catch {
    return null;
  }
}
