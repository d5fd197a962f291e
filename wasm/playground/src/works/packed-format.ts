/** What the build, the page and `swarmlab playground --export` agree on about the single file. */

declare global {
  /** Set in the single file: its own text, and the addresses of its unpacked parts by their names. */
  var packedPage: { html: string; urls: Record<string, string> } | undefined;
}

/** The name of the single file beside `index.html`. */
export const PACKED_FILE = "swarmlab.html";

export const START_ID = "start-document";
export const START_TAG = `<script type="application/json" id="${START_ID}">`;

/** What the file opens with. The page writes the fragment of a link, and the program a scenario or a course page. */
export type StartDocument =
  { fragment: string } | { yaml: string } | { markdown: string; files: Record<string, string>; begins_ns: number };

/** Returns the text of a single file with another start document. */
export function withStart(html: string, start: StartDocument): string {
  const tagAt = html.indexOf(START_TAG);
  if (tagAt < 0) throw new Error("this is not the single file of the playground");

  // Without a `<`, no text can end the element or begin a comment in it.
  const json = JSON.stringify(start).replaceAll("<", "\\u003c");
  return html.slice(0, tagAt) + START_TAG + json + html.slice(html.indexOf("</script>", tagAt));
}
