/** Starts the core. It imports nothing of the page, so it runs while the page's own code is still on its way. */
import firstUrl from "../../../pkg/first.wasm?url";

export async function compile(url: string): Promise<WebAssembly.Module> {
  // The service worker leaves the core to a network that has just worked, and may have failed since.
  const answer = await fetch(url).catch(async (why: unknown) => {
    const kept = await globalThis.caches?.match(url, { ignoreVary: true });
    return kept ?? Promise.reject(why);
  });
  // Not every host knows this type.
  const isKnown = answer.headers.get("content-type")?.startsWith("application/wasm");
  return isKnown ? WebAssembly.compileStreaming(answer) : WebAssembly.compile(await answer.arrayBuffer());
}

/** The half of the core that shows the first picture, compiled once for all workers. */
const first = compile(firstUrl);

interface Started {
  worker: Worker;
  /** Resolved when it has received the core. */
  running: Promise<unknown>;
  /** Resolved with the reason if it fails. */
  crashed: Promise<string>;
}

function startWorker(): Started {
  const worker = new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
  const running = new Promise((resolve) => worker.addEventListener("message", resolve, { once: true }));
  const sent = first.then((module) => worker.postMessage({ first: module }));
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
