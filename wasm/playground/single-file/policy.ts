/** Keeps the content security policy of a page in step with its inline scripts. */
import { createHash } from "node:crypto";

/** Adds the hash of each inline script to `script-src`, so that no other one can run. */
export function allowInlineScripts(html: string): string {
  const scripts = html.matchAll(/<script(?: type="module")?>([^]*?)<\/script>/g);
  const hashes = [...scripts].map(([, code = ""]) => {
    // Browsers hash a script with Unix line ends, whatever the checkout has.
    const hash = createHash("sha256").update(code.replaceAll("\r\n", "\n"));
    return `'sha256-${hash.digest("base64")}'`;
  });
  return html.replace("script-src", ["script-src", ...hashes].join(" "));
}
