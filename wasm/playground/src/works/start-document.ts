/** Reads what a single file opens with. It becomes a link, so that the page opens both in the same way. */
import { unread } from "../pages/open";
import { START_ID, type StartDocument } from "./packed-format";
import { pack } from "./share";

export interface Destination {
  /** The fragment of an address, without its `#`. */
  fragment: string;
  /** Whether it begins as a dropped file does, and not at the moment in the link. */
  isUnplayed?: boolean;
}

export async function startDestination(): Promise<Destination> {
  const start = JSON.parse(document.getElementById(START_ID)?.textContent ?? "null") as StartDocument | null;
  if (!start) return { fragment: "" };
  if ("fragment" in start) return start;
  if ("yaml" in start) return { fragment: await pack({ yaml: start.yaml, at: 0 }), isUnplayed: true };

  // The files of a course page are written before its first block.
  const at = start.begins_ns;
  const log = Object.entries(start.files).map(([name, text], index) => {
    return { at, to: at, line: name, text, undoCount: index + 1 };
  });
  const page = { ...unread({ markdown: start.markdown }), log };
  return { fragment: await pack({ yaml: "", at, page }), isUnplayed: true };
}
