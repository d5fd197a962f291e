/** The build of the playground as one HTML file. Nothing else packs: the program and the page copy this file. */
import { readFileSync } from "node:fs";
import { extname } from "node:path";
import { gzipSync } from "node:zlib";
import type { Plugin, UserConfig } from "vite";
import { PACKED_FILE, START_TAG } from "../src/works/packed-format.ts";
import { findCycle } from "./cycles.ts";
import { allowInlineScripts } from "./policy.ts";

const MEDIA_TYPES: Record<string, string> = {
  ".js": "text/javascript",
  ".css": "text/css;charset=utf-8",
  ".wasm": "application/wasm",
};

const PLAIN_NAMES = { entryFileNames: "[name].js", assetFileNames: "[name][extname]" };

const CONFIG: UserConfig = {
  // In a local file, Chromium starts only a classic worker from a blob.
  worker: { format: "iife", rolldownOptions: { output: PLAIN_NAMES } },
  // Workers have no `packedPage`. They are sent all that they need.
  experimental: { renderBuiltUrl: (name) => ({ runtime: `globalThis.packedPage?.urls[${JSON.stringify(name)}]` }) },
  build: {
    // The file joins the served page, which is built first. So it is not in the list of the service worker.
    emptyOutDir: false,
    copyPublicDir: false,
    cssCodeSplit: false,
    modulePreload: false,
    reportCompressedSize: false,
    rolldownOptions: {
      input: "src/main.ts",
      output: { ...PLAIN_NAMES, codeSplitting: false },
    },
  },
};

const read = (path: string) => readFileSync(new URL(path, import.meta.url), "utf8");

function partElement(name: string, content: string | Uint8Array): string {
  const mediaType = MEDIA_TYPES[extname(name)];
  if (!mediaType) throw new Error(`the single file has no media type for ${name}`);

  const packed = gzipSync(content).toString("base64");
  return `<script type="application/gzip" data-name="${name}" data-type="${mediaType}">${packed}</script>`;
}

function page(parts: string[]): string {
  const icon = `<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(read("../public/icon.svg"))}" />`;
  const scripts = [`${START_TAG}null</script>`, ...parts, `<script type="module">${read("unpack.js")}</script>`];

  const html = read("page.html")
    .replace("<!-- icon -->", () => icon)
    .replace("<!-- parts -->", () => scripts.join("\n"));
  return allowInlineScripts(html);
}

/** Replaces the files of the bundle by one that holds them all. */
export function singleFile(): Plugin {
  return {
    name: "single-file",
    config: () => CONFIG,

    // Most of our modules await the texts of their language. In one script, those that import each other would wait
    // for each other forever. The libraries await nothing.
    buildEnd() {
      const modules = [...this.getModuleIds()].filter((id) => !id.includes("node_modules"));
      const cycle = findCycle(modules, (id) => this.getModuleInfo(id)?.importedIds ?? []);
      if (cycle) this.error(`The single file would hang on this cycle. Make one import dynamic:\n${cycle.join("\n")}`);
    },

    generateBundle: {
      // Vite adds the style sheet late.
      order: "post",
      handler(_, bundle) {
        const parts: string[] = [];
        for (const [name, file] of Object.entries(bundle)) {
          parts.push(partElement(name, file.type === "chunk" ? file.code : file.source));
          Reflect.deleteProperty(bundle, name);
        }
        this.emitFile({ type: "asset", fileName: PACKED_FILE, source: page(parts.sort()) });
      },
    },
  };
}
