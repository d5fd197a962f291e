import { ko as lessons } from "../../src/lessons/texts";
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { TASK_ROW_LENGTH, TASK_STATES, type Line, type NodeView, type View } from "../../src/core";
import { layout } from "../../src/picture/overview/cells";
import { bytes, clock } from "../../src/messages/format";
import { offers, path } from "../../src/sheet/files/schema";
import { en } from "../../src/messages/en";
import { descriptions } from "../../src/messages/descriptions.ko";
import { ko } from "../../src/messages/ko";
import { ko as mechanism } from "../../src/messages/mechanism";
import { ko as experiment } from "../../src/experiment/texts";
import * as help from "../../src/messages/help";
import { ko as overview } from "../../src/messages/overview";
import { ko as cluster } from "../../src/cluster/texts";
import { ko as search } from "../../src/search/texts";
import { ko as selection } from "../../src/messages/selection";
import { notes } from "../../src/messages/notes.ko";
import { variants } from "../../src/messages/variants.ko";
import { ko as explanation } from "../../src/messages/explanation";
import { ko as explanationWords } from "../../src/messages/explanation.ko";
import { ko as laterWords } from "../../src/messages/later.ko";
import { josa, ko as firstWords } from "../../src/messages/words.ko";
import { deployLine, isScenario, isStack } from "../../src/works/files";
import { merge, read as readProgress } from "../../src/lessons/progress";
import { pack, unpack } from "../../src/works/share";
import { menu } from "../../src/examples/topics";
import { Dots, way, type Stream } from "../../src/picture/requests/stream";
import { renew } from "../../src/simulation/news";
import { isShown, shownTasks, look, read, type Task } from "../../src/simulation/tasks";
import { cleared, entries } from "../../src/console/transcript";
import { ko as texts } from "../../src/works/texts";

const place = (state: string) => TASK_STATES.indexOf(state as (typeof TASK_STATES)[number]);
const task = (state: string, desired = "running"): Task => ({
  id: 1,
  service: 0,
  node: 0,
  slot: 1,
  state: place(state),
  desired: place(desired),
  sinceMs: 1000,
  isTroubled: false,
});

describe("moments", () => {
  test("are written as people read them", () => {
    expect(clock(12_400_000_000)).toBe("12.4 s");
    expect(clock(62_480_000_000)).toBe("1m2.4s");
    expect(clock(3_600_000_000_000, 0)).toBe("1h0m0s");

    expect(bytes(8 * 1024 ** 3)).toBe("8 GiB");
  });
});

describe("tasks", () => {
  test("rows are read in place", () => {
    const row = new Uint32Array(2 * TASK_ROW_LENGTH);
    row.set([7, 3, 0, 2, place("pending"), place("running"), 1500, 1], TASK_ROW_LENGTH);
    expect(read(row, 1)).toEqual({
      id: 7,
      service: 2,
      node: null,
      slot: 2,
      state: place("pending"),
      desired: place("running"),
      sinceMs: 1500,
      isTroubled: true,
    });
  });

  test("have a look each", () => {
    expect(look(task("pending"))).toBe("waiting");
    expect(look(task("running"))).toBe("running");
    expect(look(task("running", "shutdown"))).toBe("leaving");
    expect(look(task("shutdown", "shutdown"))).toBe("stopped");
    expect(look(task("rejected"))).toBe("failed");
    expect(new Set(TASK_STATES.map((state) => look(task(state)))).size).toBeGreaterThan(7);
  });

  test("that are over fade", () => {
    expect(isShown(task("failed"), 2000)).toBe(true);
    expect(isShown(task("failed"), 9000)).toBe(false);
    expect(isShown(task("running"), 9000)).toBe(true);
  });

  test("that have ended in one slot are drawn once on a card", () => {
    const tasks = [task("shutdown"), task("failed"), task("ready")].map((it, id) => ({ ...it, id }));
    expect(shownTasks(tasks, 2000).map(({ id }) => id)).toEqual([1, 2]);
  });
});

describe("terminals", () => {
  const line = (second: number, terminal: number, kind: Line["kind"], text: string): Line => ({
    at_ns: second * 1e9,
    kind,
    text,
    terminal,
    message: null,
  });

  test("show under each line what came of it", () => {
    const told = entries([
      line(1, 0, "command", "m1$ docker service create nginx"),
      { at_ns: 1e9, kind: "change", text: "service nginx created", terminal: null, message: null },
      line(2, 1, "command", "m1$ docker node ls"),
      line(2, 1, "output", "ID  HOSTNAME"),
      line(8, 0, "error", "interrupted"),
      line(8, 0, "error", "exit code 1"),
    ]);
    expect(
      told.map(({ prompt, line, said }) => [prompt, line, ...said.map((one) => `${one.kind}: ${one.text}`)]),
    ).toEqual([
      ["m1$", "docker service create nginx", "error: interrupted", "code: exit code 1"],
      ["m1$", "docker node ls", "output: ID  HOSTNAME"],
    ]);
  });

  test("are emptied by `clear`", () => {
    const told = entries([
      line(1, 0, "command", "m1$ ls"),
      line(1, 0, "output", "a.txt"),
      line(2, 1, "command", "m1$ clear"),
      line(2, 1, "output", "\u001b[H\u001b[2J\u001b[3J"),
      line(3, 2, "command", "m1$ pwd"),
    ]);
    expect(cleared(told, 3e9).map((one) => one.line)).toEqual(["pwd"]);
    expect(cleared(told.slice(0, 1), 1e9).map((one) => one.line)).toEqual(["ls"]);
  });
});

describe("news", () => {
  const node = (id: number, state: string) => ({ id, state }) as NodeView;
  const view = (...nodes: NodeView[]) => ({ title: "a", nodes }) as View;

  test("are put into what is known", () => {
    const [first, second] = [node(1, "ready"), node(2, "ready")];
    const before = view(first, second);
    const after = renew(before, { is_whole: false, view: view(node(2, "down"), node(3, "ready")) });
    expect(after.nodes).toEqual([first, node(2, "down"), node(3, "ready")]);
    expect(after.nodes[0]).toBe(first);
    // What depends on the nodes alone is not updated.
    expect(renew(after, { is_whole: false, view: view() }).nodes).toBe(after.nodes);
    expect(renew(after, { is_whole: true, view: view(second) }).nodes).toEqual([second]);
  });
});

describe("links", () => {
  test("come back as they went", async () => {
    const shared = { yaml: "version: 1\ntitle: 스웜 🐳\n".repeat(50), at: 12_345_678_901 };
    const packed = await pack(shared);
    expect(packed).toMatch(/^1[\w-]+$/);
    expect(packed.length).toBeLessThan(300);
    expect(await unpack(packed)).toEqual(shared);
  });

  test("that are none are refused", async () => {
    for (const text of ["", "0abc", "1", "1!!", "1AAAA"]) expect(await unpack(text)).toBeNull();
  });
});

describe("completion of scenarios", () => {
  const labels = (text: string) => offers(text).map((one) => one.label);

  test("knows the place", () => {
    expect(path(["cluster:", "  managers:", "    - na"])).toEqual(["cluster", "managers", "[]"]);
    expect(path(["steps:", "  - at: 1s", "    ru"])).toEqual(["steps", "[]"]);
    expect(path(["steps:", "- at: 1s", "", "# Then", "- ru"])).toEqual(["steps", "[]"]);
  });

  test("knows the place under a key that follows a dash", () => {
    expect(path(["expect:", "  - always:", "      fr"])).toEqual(["expect", "[]", "always"]);
    expect(path(["variants:", "- steps:", "  - ru"])).toEqual(["variants", "[]", "steps", "[]"]);
  });

  test("offers the keys and words of the schema", () => {
    expect(labels("")).toContain("cluster");
    expect(labels("cluster:\n  ")).toContain("workers");
    expect(labels("cluster:\n  workers:\n    - ")).toContain("labels");
    expect(labels("steps:\n  - at: 1s\n    ")).toContain("crash");
    expect(labels("ties: ")).toContain("seeded");
    expect(labels("cluster:\n  workers:\n    - availability: ")).toContain("drain");
  });
});

describe("the Korean texts", () => {
  /** Words that are the same in both, or belong to the other language. */
  const SAME = ["name", "language", "languageLabel", "consoleHint"];

  test("are Korean, every one", () => {
    const check = (name: string, value: unknown) => {
      if (SAME.includes(name)) return;
      if (typeof value === "string") expect(value, name).toMatch(/[가-힣]/);
      else if (typeof value === "function") check(name, value("one", "two", 3, 4, 5));
      else if (Array.isArray(value)) value.forEach(([key, about]) => check(`${name} ${key}`, about));
      else for (const [key, inner] of Object.entries(value as object)) check(`${name}.${key}`, inner);
    };
    const later = {
      lessons,
      texts,
      mechanism,
      selection,
      explanation,
      overview,
      cluster,
      search,
      experiment,
      help: help.ko,
    };
    for (const [key, inner] of Object.entries(ko)) check(key, inner);
    for (const [key, inner] of Object.entries(later)) check(key, inner);
    expect(Object.keys(ko)).toEqual(Object.keys(en));
    expect(Object.keys(ko.titles).sort()).toEqual(menu.flatMap(({ entries }) => entries.map((one) => one.name)).sort());
    expect(Object.keys(descriptions).sort()).toEqual(Object.keys(ko.titles).sort());
    expect(help.ko.keys.map(([key]) => key)).toEqual(help.en.keys.map(([key]) => key));
  });
});

test("what the core tells has Korean words", () => {
  const words = { ...firstWords, ...laterWords, ...explanationWords };
  const source = readFileSync(new URL("../../src/core.ts", import.meta.url), "utf8");
  const part = { code: "event.created", args: {}, text: "created" };
  const values: Record<string, unknown> = { number: 3, Message: part, "Message[]": [part], "string[]": ["a"] };
  const found = source.matchAll(/@example ([^]*?) \*\/\n {2}"([\w.]+)": (.*);\n/g);
  const messages = [...found].map(([, english = "", code = "", types = ""]) => {
    const args = [...types.matchAll(/(\w+): ([\w[\]]+)/g)].map(([, name = "", type = ""]) => [
      name,
      values[type] ?? "web",
    ]);
    return { english, code, args: Object.fromEntries(args) as unknown };
  });
  expect(messages.map((one) => one.code)).toEqual(Object.keys(words).toSorted((a, b) => order(a) - order(b)));
  function order(code: string) {
    return source.indexOf(`"${code}"`);
  }
  // A text that only joins names and docker's words has no words of its own.
  const hasWords = (english: string) => /[a-z]{2}/.test(english.replace(/\{[^}]*\}/g, ""));
  const foreign = messages.filter(({ english, code, args }) => {
    const word = words[code as keyof typeof words] as (args: unknown) => string;
    return hasWords(english) && !/[가-힣]/.test(word(args));
  });
  expect(foreign.map((one) => one.code)).toEqual([]);
  expect([josa("worker1", "이/가"), josa("worker2", "이/가"), josa("web.3", "을/를"), josa("매니저", "은/는")]).toEqual(
    ["worker1이", "worker2가", "web.3을", "매니저는"],
  );
});

test("notes, reasons and variants of the scenarios have Korean texts", () => {
  const folder = new URL("../../../../scenarios/", import.meta.url);
  const files = readdirSync(folder).filter((file) => file.endsWith(".yaml"));
  const sources = files.map((file) => readFileSync(new URL(file, folder), "utf8"));
  const flat = (text: string) => text.trim().replace(/\s+/g, " ");
  const texts = sources.flatMap((source) =>
    [...source.matchAll(/^( +)(?:- )?(?:note|why): (?:>-\n)?(.*(?:\n\1 {2,}\S.*)*)/gm)].map((found) =>
      flat(found[2] ?? ""),
    ),
  );
  expect(texts.length).toBeGreaterThan(200);
  expect(texts.filter((text) => !(text in notes))).toEqual([]);
  const all = flat(sources.join("\n"));
  expect(Object.keys(notes).filter((text) => !all.includes(text))).toEqual([]);
  const names = sources.flatMap((source) => source.split("\nvariants:")[1]?.match(/(?<=^ {2}- name: ).*/gm) ?? []);
  expect(new Set(variants.keys())).toEqual(new Set(names));
});

test("files are told apart", () => {
  const stack = "version: '3.8'\nservices:\n  web: {image: nginx}\n";
  expect([isStack(stack), isScenario(stack)]).toEqual([true, false]);
  expect(isScenario("version: 1\ncluster: {managers: 1}\n")).toBe(true);
  expect(isScenario("A=1\n")).toBe(false);
  expect(
    deployLine([
      { name: "app.yml", text: stack },
      { name: "web.env", text: "A=1" },
      { name: "b.yml", text: `name: shop\n${stack}` },
    ]),
  ).toEqual({
    text: "docker stack deploy -c app.yml -c b.yml shop",
    select: "shop",
  });
});

test("cells fill the place", () => {
  for (const count of [31, 100, 1000]) {
    const plan = layout(count, 900, 300);
    expect(plan.columns * plan.rows).toBeGreaterThanOrEqual(count);
    expect(plan.pitch === 0).toBe(count > 300);
  }
});

describe("requests on their way", () => {
  const stream = (rate: number, end: Stream["end"] = "ok"): Stream => ({
    key: end,
    end,
    rate,
    colour: "",
    at: way([
      { x: 0, y: 0 },
      { x: 10, y: 0 },
      { x: 10, y: 30 },
    ]),
  });

  test("a way has the same pace everywhere", () => {
    const { at } = stream(1);
    expect([0, 0.125, 0.25, 0.5, 1].map(at)).toEqual([
      { x: 0, y: 0 },
      { x: 5, y: 0 },
      { x: 10, y: 0 },
      { x: 10, y: 10 },
      { x: 10, y: 30 },
    ]);
  });

  test("are as many dots as there are requests, or a part of them", () => {
    const dots = new Dots();
    dots.follow([stream(8)], true);
    expect([dots.worth, dots.count]).toEqual([1, 12]);
    dots.pass(1);
    expect(dots.count).toBe(12);
    dots.follow([stream(1_000)], true);
    expect([dots.worth, dots.count]).toEqual([50, 30]);
  });

  test("those that fail are seen among any number", () => {
    const dots = new Dots();
    dots.follow([stream(100_000), stream(1, "refused")], true);
    const many = dots.count;
    dots.follow([stream(100_000)], true);
    expect(many).toBeGreaterThan(dots.count);
  });

  test("arrive when no others follow", () => {
    const dots = new Dots();
    dots.follow([stream(8)], true);
    dots.follow([], false);
    expect(dots.count).toBe(12);
    for (let step = 0; step < 16; step++) dots.pass(0.1);
    expect(dots.count).toBe(0);
  });

  test("do not reach a task that has ended", () => {
    const dots = new Dots();
    dots.follow([stream(8), { ...stream(8), key: "other", task: 7 }], true);
    dots.discardEnded((task) => task !== 7);
    expect(dots.count).toBe(12);
  });
});

test("every scenario is in the menu once", () => {
  const names = menu.flatMap(({ entries }) => entries.map((entry) => entry.name));
  expect(names.length).toBeGreaterThan(50);
  expect(new Set(names).size).toBe(names.length);
  expect(menu[0]?.entries[0]).toEqual({ name: "playground", title: "One manager, two workers" });
});

describe("the progress of a learner", () => {
  const attempt = { log: [{ at: 1, to: 2, line: "docker ps", undoCount: 0 }], at: 3, hints: 1, isAnswered: true };

  test("is read as it was written, and nothing else is", () => {
    const progress = { solved: ["first-service"], attempts: { "one-port": attempt } };
    expect(readProgress(JSON.stringify(progress))).toEqual(progress);
    expect(readProgress('{"solved": [1], "attempts": {"one-port": {"log": 1}}}')).toEqual({ solved: [], attempts: {} });
    for (const text of ["", "[]", "null", '{"solved": 1}']) expect(readProgress(text)).toBeNull();
  });

  test("of another computer is added", () => {
    const own = { solved: ["a"], attempts: { a: attempt } };
    const other = { solved: ["a", "b"], attempts: { a: { ...attempt, at: 9 }, b: attempt } };
    expect(merge(own, other)).toEqual({ solved: ["a", "b"], attempts: { a: attempt, b: attempt } });
  });
});
