/** The page's side of the worker: every question is a promise. */
import { completeWords } from "../messages";
import type { Ahead, Method, Questions, Reply } from "./protocol";
import { compileRest, takeWorker } from "./start";

type Waiting = { resolve: (value: never) => void; reject: (why: Error) => void };

let markSettled: () => void;
/** Resolved when the whole core is loaded. What is not urgent waits for it. */
export const settled = new Promise<void>((resolve) => (markSettled = resolve));

/** A hidden page paints nothing: after this long it goes on as if it had. */
const PAINT_MS = 500;

let markPainted: () => void;
/** Resolved when the first picture is on the screen. */
export const painted = new Promise<void>((resolve) => (markPainted = resolve));

export class Sim {
  #worker: Worker;
  #waiting = new Map<number, Waiting>();
  #nextId = 0;

  constructor(onAhead: (ahead: Ahead) => void, onCrash: (why: string) => void) {
    const { worker, crashed } = takeWorker();
    void crashed.then(onCrash);
    this.#worker = worker;
    this.#worker.onmessage = ({ data: reply }: MessageEvent<Reply>) => {
      if ("ahead" in reply) onAhead(reply.ahead);
      else if ("id" in reply) this.#receive(reply);
    };
  }

  #receive(reply: Extract<Reply, { id: number }>) {
    // The second half of the core must not delay the first answer.
    if (reply.id === 0) void this.complete();

    const waiting = this.#waiting.get(reply.id);
    this.#waiting.delete(reply.id);
    if ("error" in reply) waiting?.reject(new Error(reply.error));
    else waiting?.resolve(reply.result as never);
  }

  /** Gives the worker the second half of the core. */
  async complete() {
    requestAnimationFrame(() => setTimeout(markPainted));
    setTimeout(markPainted, PAINT_MS);
    await painted;

    try {
      const [rest] = await Promise.all([compileRest(), completeWords()]);
      this.#worker.postMessage({ rest });
    } catch {
      // The worker fetches it itself when it needs it.
    }
    markSettled();
  }

  close() {
    this.#worker.terminate();
  }

  ask<M extends Method>(method: M, ...args: Parameters<Questions[M]>): Promise<ReturnType<Questions[M]>> {
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      this.#worker.postMessage({ id, method, args });
    });
  }
}
