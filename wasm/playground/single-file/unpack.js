// @ts-check
// Runs in the single file: gives each packed part an address, and starts the page from those.

/** @param {HTMLScriptElement} part */
async function unpack(part) {
  const binary = atob(part.text);
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < binary.length; index += 1) bytes[index] = binary.charCodeAt(index);

  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  const content = await new Response(stream).arrayBuffer();
  return URL.createObjectURL(new Blob([content], { type: part.dataset["type"] ?? "" }));
}

/** @param {string} href */
function loadStyles(href) {
  return new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href, onload, onerror }));
  });
}

// A local file may not read itself, so its text is taken before the page changes the document.
const html = `<!doctype html>\n${document.documentElement.outerHTML}`;

/** @type {Record<string, string>} */
const urls = {};
for (const part of [...document.scripts]) {
  const name = part.dataset["name"];
  if (!name) continue;

  urls[name] = await unpack(part);
  part.remove();
}
globalThis.packedPage = { html, urls };

await loadStyles(urls["style.css"] ?? "");
await import(urls["main.js"] ?? "");
document.getElementById("unpacking")?.remove();

export {};
