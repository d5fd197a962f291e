/// <reference types="vitest/config" />
/// <reference types="node" />
import { readdirSync, readFileSync } from "node:fs";
import { svelte } from "@sveltejs/vite-plugin-svelte";
import { defineConfig, type Plugin } from "vite";
import { singleFile } from "./single-file/pack.ts";
import { allowInlineScripts } from "./single-file/policy.ts";

const SCENARIOS = "../../scenarios";

/** What follows a key in a YAML block mapping, with the lines that are indented below it. */
function valueOf(yaml: string, key: string, indent = ""): string | undefined {
  return new RegExp(`^${indent}${key}: *(?:[|>]-?)?(.*(?:\\n+${indent} .*)*)`, "m").exec(yaml)?.[1];
}

/** The titles or the descriptions of the scenarios that have one in a language, so that a menu needs no file. */
function scenarioTexts(key: "title" | "description", language: "en" | "ko" = "en"): Plugin {
  const id = language === "en" ? `virtual:${key}s` : `virtual:${key}s-${language}`;

  function textOf(file: string): string | undefined {
    const whole = valueOf(readFileSync(`${SCENARIOS}/${file}`, "utf8"), key) ?? "";
    const value = valueOf(whole, language, "  ") ?? (language === "en" ? whole : undefined);
    const line = value?.replace(/\s+/g, " ").trim();
    return line?.replace(/^(["'])(.*)\1$/, "$2");
  }

  return {
    name: id,
    resolveId: (wanted) => (wanted === id ? id : null),
    load(wanted) {
      if (wanted !== id) return null;

      const files = readdirSync(SCENARIOS).filter((file) => file.endsWith(".yaml"));
      const entries = files.map((file) => [file.replace(/\.yaml$/, ""), textOf(file)]);
      return `export default ${JSON.stringify(Object.fromEntries(entries))}`;
    },
  };
}

/** `import page from "NAME.md?page"` gives a Markdown page as the core has parsed it. */
function pages(): Plugin {
  const url = (path: string) => new URL(`../${path}`, import.meta.url);
  const half = (name: string) => new WebAssembly.Module(new Uint8Array(readFileSync(url(`pkg/${name}.wasm`))));

  async function startCore() {
    const { start } = (await import(url("load.mjs").href)) as typeof import("../load.mjs");
    start(half("first"), () => half("rest"));
    return (await import(url("pkg/swarmlab_wasm_bg.js").href)) as typeof import("../pkg/swarmlab_wasm_bg.js");
  }

  let core: ReturnType<typeof startCore> | undefined;
  return {
    name: "pages",
    async load(id) {
      const file = /^(.*\.md)\?page$/.exec(id)?.[1];
      if (!file) return null;
      this.addWatchFile(file);

      core ??= startCore();
      const { readPage } = await core;
      return `export default ${readPage(readFileSync(file, "utf8"))}`;
    },
  };
}

/** The core is fetched and its worker started while the scripts of the page are still being read. */
function early(): Plugin {
  return {
    name: "early",
    apply: "build",
    transformIndexHtml: {
      order: "post",
      handler(html, { bundle }) {
        const core = Object.keys(bundle ?? {}).find((name) => /\bfirst-.*\.wasm$/.test(name));
        const attrs = { rel: "preload", as: "fetch", type: "application/wasm", crossorigin: "", href: `./${core}` };
        const start = Object.values(bundle ?? {}).find((file) => file.type === "chunk" && file.name === "start");
        if (!core || !start) throw new Error("the bundle lacks first.wasm or src/simulation/start.ts");

        // The script goes before the other scripts, but after the content security policy.
        const script = `<script type="module" async crossorigin src="./${start.fileName}"></script>`;
        return {
          html: html.replace("<script", `${script}\n    <script`),
          tags: [{ tag: "link", attrs, injectTo: "head" }],
        };
      },
    },
  };
}

/** Tells the service worker which files make the page, those of `public` among them. */
function offline(): Plugin {
  return {
    name: "offline",
    apply: "build",
    generateBundle: {
      // The style sheet comes late.
      order: "post",
      handler(_, bundle) {
        const files = Object.keys(bundle).filter((name) => !name.endsWith(".map"));
        this.emitFile({
          type: "asset",
          fileName: "files.json",
          source: JSON.stringify({ files: ["./", "icon.svg", ...files] }),
        });
      },
    },
  };
}

/** The page for a web server, in parts that are loaded when they are needed. */
function served(): Plugin {
  // What the first picture shares with parts that come later is one file, not one for each module.
  const groups = [
    { name: "start", test: /src\/simulation\/start\.ts$/, priority: 1 },
    { name: "shared", tags: ["$initial" as const], test: (id: string) => !/(main\.ts|\.html)$/.test(id) },
  ];

  return {
    name: "served",
    config: () => ({
      worker: { format: "es" },
      build: { modulePreload: { polyfill: false }, rolldownOptions: { output: { codeSplitting: { groups } } } },
    }),
    transformIndexHtml: { order: "post", handler: allowInlineScripts },
  };
}

export default defineConfig(({ mode }) => ({
  // Relative addresses work on any static host, below any path.
  base: "./",
  plugins: [
    svelte(),
    scenarioTexts("title"),
    scenarioTexts("description"),
    scenarioTexts("description", "ko"),
    pages(),
    mode === "single-file" ? singleFile() : [served(), early(), offline()],
  ],
  build: { target: "es2022", assetsInlineLimit: 0 },
  server: { fs: { allow: ["../.."] } },
  test: { include: ["tests/unit/**/*.test.ts"] },
}));
