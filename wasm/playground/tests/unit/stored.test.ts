/** The links, works and progress that each release has stored still open. The files are in `tests/stored`. */
import { readFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { Console } from "../../../pkg/swarmlab_wasm_bg.js";
import { KEEP, kept, read } from "../../src/lessons/progress";
import { unpack } from "../../src/works/share";
import { storedWorks } from "../../src/works/works";
import "../e2e/core";

vi.mock("../../src/works/local-file", () => ({ isLocalFile: false }));

type Items = Record<string, string>;

const text = (name: string) => readFileSync(new URL(`../stored/${name}.json`, import.meta.url), "utf8");
const stored = <T>(name: string) => JSON.parse(text(name)) as T;
const useStorage = (items: Items) => vi.stubGlobal("localStorage", { getItem: (key: string) => items[key] ?? null });

const preview = stored<{ local_storage: Items }>("preview/storage");
const course = stored<{ lesson_link: string; storage: Items }>("0.1/kept");
const documents =
  stored<Record<"experiment" | "own page" | "bundled page", { link: string; storage: Items }>>("0.3/kept");
const singleFile = stored<Record<"start.yaml" | "day.md", { scenario: string; storage: Items }>>("0.6/kept");
const engines = stored<{ link: string; storage: Items }>("0.8/kept");

/** The core throws if it refuses a scenario. */
const open = (yaml: string) => new Console(yaml).free();

test("links open at their moment", async () => {
  for (const { fragment, shows } of stored<{ fragment: string; shows: { moment_ns: number } }[]>("preview/links")) {
    const shared = await unpack(fragment);
    expect(shared?.at).toBe(shows.moment_ns);
    open(shared?.yaml ?? "no link");
  }

  for (const link of [course.lesson_link, engines.link, ...Object.values(documents).map((it) => it.link)]) {
    open((await unpack(link))?.yaml ?? "no link");
  }
});

test("links keep their pages", async () => {
  expect((await unpack(documents["own page"].link))?.page).toHaveProperty("source.markdown");
  expect((await unpack(documents["bundled page"].link))?.page).toHaveProperty("source.name", "course-day");
});

test("works and saved scenarios open", () => {
  const later = [...Object.values(documents), ...Object.values(singleFile), engines];
  for (const items of [preview.local_storage, ...later.map((it) => it.storage)]) {
    useStorage(items);
    expect(storedWorks()).toEqual(JSON.parse(items["swarmlab.works"] ?? "null"));
    for (const work of storedWorks()) open(work.yaml);
  }

  for (const { scenario } of Object.values(singleFile)) open(scenario);
});

test("the progress in a course is read whole, from the storage and from a file", () => {
  useStorage(course.storage);
  expect(kept()).toEqual(JSON.parse(course.storage[KEEP] ?? "null"));
  expect(read(text("0.1/swarmlab-progress"))).toEqual(stored("0.1/swarmlab-progress"));
});
