/** Starts the core. It imports nothing of the page, so it runs while the page's own code is still on its way. */
import firstUrl from "../../../pkg/first.wasm?url";
import restUrl from "../../../pkg/rest.wasm?url";
import type { CoreStart } from "./protocol";
import SimulationWorker from "./worker?worker";

async function compile(url: string): Promise<WebAssembly.Module> {
  // The service worker leaves the core to a network that has just worked, and may have failed since.
  const response = await fetch(url).catch(async (why: unknown) => {
    const cached = await globalThis.caches?.match(url, { ignoreVary: true });
    return cached ?? Promise.reject(why);
  });

  // Streaming needs this media type, which not every host knows.
  const canStream = response.headers.get("content-type")?.startsWith("application/wasm");
  return canStream ? WebAssembly.compileStreaming(response) : WebAssembly.compile(await response.arrayBuffer());
}

/** The half of the core that shows the first picture, compiled once for all workers. */
const first = compile(firstUrl);
let rest: Promise<WebAssembly.Module> | null = null;

/** Compiles the second half of the core once for all workers. After a failure, the next call tries again. */
export function compileRest(): Promise<WebAssembly.Module> {
  rest ??= compile(restUrl).catch((why: unknown) => {
    rest = null;
    throw why;
  });
  return rest;
}

async function coreStart(): Promise<CoreStart> {
  // A worker of the single file cannot fetch the second half when it needs it.
  return { rest: globalThis.packedPage ? await compileRest() : null, first: await first };
}

interface Started {
  worker: Worker;
  /** Resolved when it has received the core. */
  running: Promise<unknown>;
  /** Resolved with the reason if it fails. */
  crashed: Promise<string>;
}

function startWorker(): Started {
  const worker = new SimulationWorker();
  const running = new Promise((resolve) => worker.addEventListener("message", resolve, { once: true }));

  const sent = coreStart().then((core) => worker.postMessage(core));
  const crashed = new Promise<string>((resolve) => {
    worker.onerror = (event) => resolve(event.message);
    sent.catch((why: unknown) => resolve(String(why)));
  });
  return { worker, running, crashed };
}

let spare: Started | null = startWorker();
/** Resolved when the first worker no longer needs this thread to get going. */
export const begun = spare.running;

/** A worker with the first half of the core. */
export function takeWorker(): Started {
  const taken = spare ?? startWorker();
  spare = null;
  return taken;
}
