// Simulates a first visit to the page: node visit.mjs MARKED.wasm SCENARIO
// Prints the indexes of the functions that were called, as JSON.
import { readFileSync } from "node:fs";
import { start } from "../../../wasm/load.mjs";
import { Console } from "../../../wasm/pkg/swarmlab_wasm_bg.js";

const [marked, scenario] = process.argv.slice(2);
const module = new WebAssembly.Module(readFileSync(marked));
const { core } = start(module, () => {
  throw new Error("there is no rest");
});

const SECOND_NS = 1_000_000_000n;
const yaml = readFileSync(scenario, "utf8");
const swarm = new Console(yaml);

/** Returns the properties of a result, and frees it. */
function read(answer) {
  const values = properties(answer);
  answer.free();
  return values;
}

function properties(object) {
  const members = Object.entries(Object.getOwnPropertyDescriptors(Object.getPrototypeOf(object)));
  return Object.fromEntries(members.filter(([, member]) => member.get).map(([name]) => [name, object[name]]));
}

/** Calls everything that the page calls to show a point in time. */
function look(moment) {
  swarm.standAtNs(moment);
  properties(swarm);
  swarm.news();
  swarm.requests();
  swarm.tasks();
  swarm.waiting();
  swarm.screens();
  swarm.prompt();
  swarm.fingerprint();
}

/** Goes back and forth up to a point in time. The timeline waits for the rest of the core. */
function watch(until) {
  for (let moment = until; moment > 0n; moment -= SECOND_NS) look(moment);
  for (let moment = 0n; moment < until; moment += SECOND_NS / 4n) look(moment);
}

swarm.lookAnew();
watch(90n * SECOND_NS);
// The first button of the page. By the time of the next click, the rest of the core is loaded.
for (const availability of ["drain", "active"]) {
  const line = `docker node update --availability ${availability} swarm-worker2`;
  look((availability === "drain" ? 6n : 7n) * SECOND_NS);
  // A block of the first minute is typed in one way, and a button of free play in the other.
  const { exitCode, text } = read(availability === "drain" ? swarm.typeLine(line) : swarm.typeWatched(line));
  if (exitCode !== 0) throw new Error(`${line}: ${text}`);
  // The page redraws everything after a command.
  swarm.lookAnew();
  watch(20n * SECOND_NS);
}

const seen = Object.entries(core).filter(([name, mark]) => /^seen\d+$/.test(name) && mark.value === 1);
console.log(JSON.stringify(seen.map(([name]) => Number(name.slice("seen".length)))));
