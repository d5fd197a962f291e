/** The entry point of the npm package. Importing it loads the core. It is compiled in `wasm/pkg`. */
import { start } from "./load.mjs";

export { Console, Experiment, Simulation } from "./swarmlab_wasm_bg.js";
export type { Answer } from "./swarmlab_wasm_bg.js";
export type * as Json from "./json.js";

async function compile(url: URL): Promise<WebAssembly.Module> {
  // Not an import, which bundlers for browsers would try to resolve.
  if (url.protocol === "file:") return WebAssembly.compile(process.getBuiltinModule("fs").readFileSync(url));
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url.href}: HTTP ${response.status}`);
  return WebAssembly.compile(await response.arrayBuffer());
}

const [first, rest] = await Promise.all([
  compile(new URL("./first.wasm", import.meta.url)),
  compile(new URL("./rest.wasm", import.meta.url)),
]);
start(first, () => rest).add(rest);
