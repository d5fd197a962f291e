// Runs scenarios in WebAssembly: node play.mjs SCENARIOS.json
// Prints the imports of the module and the result of every scenario, as JSON.
import { readFileSync } from "node:fs";
import { start } from "../../../wasm/load.mjs";
import { Simulation } from "../../../wasm/pkg/swarmlab_wasm_bg.js";

const read = (name) => new WebAssembly.Module(readFileSync(new URL(`../../../wasm/pkg/${name}`, import.meta.url)));
const first = read("first.wasm");
start(first, () => read("rest.wasm"));

function play(text) {
  let simulation;
  try {
    simulation = new Simulation(text);
  } catch (error) {
    if (!(error instanceof Error) || error instanceof WebAssembly.RuntimeError) throw error;
    return { refused: error.message };
  }

  simulation.runToEnd();
  const ended = { fingerprint: simulation.fingerprint(), timeline: simulation.timeline() };

  // Seeking back and forth must lead to the same end.
  const end = simulation.nowNs;
  simulation.seekNs(end / 2n);
  simulation.seekNs(end);
  if (simulation.fingerprint() !== ended.fingerprint) {
    throw new Error(`back and forth: ${simulation.fingerprint()}, not ${ended.fingerprint}`);
  }

  simulation.free();
  return { ended };
}

const texts = JSON.parse(readFileSync(process.argv[2], "utf8"));
const played = Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, play(text)]));
const imports = WebAssembly.Module.imports(first).map((entry) => entry.name);
console.log(JSON.stringify({ imports, played }));
