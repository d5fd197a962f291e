/** A page that was opened as a local file stores nothing before the core has checked it. */
import { beforeEach, expect, test, vi } from "vitest";
import { storeProgress } from "../../src/lessons/store-progress";
import type { Sim } from "../../src/simulation/sim";
import { keepDraft } from "../../src/works/drafts.svelte";
import { checkValuesWith } from "../../src/works/values";

vi.mock("../../src/works/local-file", () => ({ isLocalFile: true }));
vi.mock("../../src/frame/alerts.svelte", () => ({ alert: vi.fn(), withdraw: vi.fn() }));

const items = new Map<string, string>();
const storage = { getItem: (key: string) => items.get(key) ?? null, setItem: items.set.bind(items) };
vi.stubGlobal("localStorage", storage);
vi.stubGlobal("sessionStorage", storage);
beforeEach(() => items.clear());

const ask = async (_: string, texts: string[]) => (texts.join().includes("hunter2") ? ["TOKEN"] : []);
checkValuesWith({ ask: ask as Sim["ask"] });

const stored = () => [...items.values()].join();
const answers = () => new Promise((resolve) => setTimeout(resolve));

test("a draft waits for its check, and a late answer does not bring a discarded one back", async () => {
  keepDraft("/a", "harmless");
  keepDraft("/b", "hunter2");
  keepDraft("/c", "discarded");
  keepDraft("/c", null);
  expect(stored()).toBe("{}");

  await answers();
  expect(stored()).toBe('{"/a":"harmless"}');
});

test("a lesson keeps its checked lines until the new ones are checked", async () => {
  function save(line: string, at = 0): boolean {
    const attempt = { log: [{ line, at: 0, to: 0, undoCount: 0 }], at, hints: 0, isAnswered: true };
    return storeProgress(
      { solved: ["first"], attempts: { first: attempt } },
      () => [],
      () => save(line, at),
    );
  }

  expect(save("harmless")).toBe(false);
  expect(stored()).toBe('{"solved":["first"],"attempts":{}}');
  await answers();
  expect(stored()).toContain("harmless");
  expect(save("harmless", 7)).toBe(true);

  save("hunter2");
  expect(stored()).toContain("harmless");
  await answers();
  expect(stored()).toContain('"log":[]');
});
