/** Writes to the browser's store, and says so where work is not safe. */
import { alert, withdraw, type Choice } from "../frame/alerts.svelte";
import { texts } from "./texts";

/** Makes the browser ask before the page is left with something that would be lost. Returns what ends that. */
export function guard(isAtRisk: () => boolean): () => void {
  const ask = (event: Event) => {
    // The page that embeds this one is not held up by it.
    if (self === top && isAtRisk()) event.preventDefault();
  };

  globalThis.addEventListener?.("beforeunload", ask);
  return () => removeEventListener("beforeunload", ask);
}

/** The keys whose last value was refused. */
const refusedKeys = new Set<string>();
guard(() => refusedKeys.size > 0);

/** Stores a value. If the store is full or closed, returns false and shows the choices until the key is written. */
export function store(key: string, value: unknown, choices: () => Choice[]): boolean {
  try {
    localStorage.setItem(key, JSON.stringify(value));
  } catch {
    refusedKeys.add(key);
    alert(key, texts.notKept, choices());
    return false;
  }

  refusedKeys.delete(key);
  withdraw(key);
  return true;
}
