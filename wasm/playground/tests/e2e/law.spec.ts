/**
 * The law of keeping: after any sequence of typing, looking, seeking, undoing, reloading and a second tab, the stored
 * works have the lines and files that the user has not removed, and the page shows what the program makes of them.
 */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { dice, seeds } from "../dice";
import { drop, finish } from "./bring";
import { viewAt } from "./core";
import {
  choose,
  idle,
  open,
  pause,
  saved,
  seek,
  selectService,
  settled,
  state,
  storedWorks,
  type,
  watch,
} from "./page";
import { askProgram } from "./program";

watch(test);

const SEQUENCE_COUNT = 4;
const STEP_COUNT = 18;
/** Things are done at multiples of this many seconds. A command that waits has returned before the next. */
const GAP_SECONDS = 10;

/** A service or a file that was made at a second. Without a name, it is a look. */
interface Item {
  second: number;
  name?: string;
}

/** What a user expects of a work, without any knowledge of the page. It is never changed in place. */
interface Model {
  items: Item[];
  undo: Item[][];
  redo: Item[][];
}

interface Tab {
  page: Page;
  /** The place of its work among the stored ones. */
  work: number;
  model: Model;
}

const namesIn = ({ items }: Model) => items.flatMap(({ name }) => name ?? []).join(" ");
const namesInFile = (yaml: string) => (yaml.match(/\bitem\d+/g) ?? []).join(" ");

function changed({ items, undo }: Model, second: number, name: string): Model {
  return {
    items: [...items.filter((item) => item.second < second), { second, name }],
    undo: [...undo, items],
    redo: [],
  };
}

function looked(model: Model, second: number): Model {
  const isInPast = model.items.some((item) => item.second >= second);
  return { ...model, items: isInPast ? model.items : [...model.items, { second }] };
}

/** A line that waits for the one before it, and a file, follow all that is there. */
function appended({ items, undo }: Model, earliest: number, name: string): Model {
  const second = Math.max(earliest, ...items.map((item) => item.second));
  return { items: [...items, { second, name }], undo: [...undo, items], redo: [] };
}

function undone({ items, undo, redo }: Model): Model {
  const before = undo.at(-1);
  return before ? { items: before, undo: undo.slice(0, -1), redo: [...redo, items] } : { items, undo, redo };
}

function redone({ items, undo, redo }: Model): Model {
  const after = redo.at(-1);
  return after ? { items: after, undo: [...undo, items], redo: redo.slice(0, -1) } : { items, undo, redo };
}

async function expectAgreement({ page, model }: Tab, yaml: string) {
  // A run that ends within a second counts the requests of that part, which changes its fingerprint.
  await seek(page, Math.ceil(Number(await state(page).getAttribute("data-at")) / 1e9));
  const at = Number(await state(page).getAttribute("data-at"));
  const names = viewAt(yaml, at).view.services.map(({ name }) => name);
  await expect(page.locator(".services strong")).toHaveText(names);

  // `--until` ends the run, which would judge the expectation for its end. The page's run goes on.
  const files = { "work.yaml": yaml.replace(/^( *)- at: end\n(\1 .*\n)*/m, "") };
  const { fingerprint } = askProgram<{ fingerprint: string }>(`run work.yaml --until ${at}ns`, files);
  await expect(state(page), `${yaml}at ${at}ns`).toHaveAttribute("data-fingerprint", fingerprint);

  const canUndo = page.getByRole("banner").getByRole("button", { name: "Undo", disabled: false });
  await expect(canUndo).toHaveCount(model.undo.length > 0 ? 1 : 0);
}

for (const seed of seeds(SEQUENCE_COUNT)) {
  test(`no line is lost, and the page shows the stored work (${seed})`, async ({ page, context }) => {
    const roll = dice(seed);
    const story: string[] = [];
    const works: Model[] = [{ items: [], undo: [], redo: [] }];
    const tabs: Tab[] = [{ page, work: 0, model: works[0] as Model }];
    let latest = 0;
    let itemCount = 0;

    /** A tab whose work another one has changed meanwhile goes on in a work of its own. */
    function store(tab: Tab, model: Model) {
      if (works[tab.work] !== tab.model) tab.work = works.length;
      works[tab.work] = model;
      tab.model = model;
      latest = tab.work;
    }

    const deeds: Record<string, (tab: Tab, second: number) => Promise<void>> = {
      async change(tab, second) {
        const name = `item${++itemCount}`;
        await type(tab.page, `docker service create -d --name ${name} nginx`);
        store(tab, changed(tab.model, second, name));
      },
      async typeAhead(tab, second) {
        const names = [`item${++itemCount}`, `item${++itemCount}`] as const;
        await type(tab.page, `docker service create --name ${names[0]} nginx`);
        await pause(tab.page);
        await type(tab.page, `docker service create -d --name ${names[1]} nginx`);
        store(tab, appended(changed(tab.model, second, names[0]), second, names[1]));
      },
      async write(tab, second) {
        const name = `item${++itemCount}`;
        await drop(tab.page, { [name]: "text" });
        await tab.page.locator(".alerts").getByRole("button").click();
        store(tab, appended(tab.model, second, name));
      },
      async look(tab, second) {
        await type(tab.page, "docker node ls");
        store(tab, looked(tab.model, second));
      },
      async clickPort(tab, second) {
        const port = tab.page.locator(".services").getByRole("button", { name: /8081/ });
        // A long list shows the ports only of the selected service.
        const isFolded = (await port.count()) === 0;
        if (isFolded) await selectService(tab.page, "web-alb");
        await port.click();
        await expect(tab.page.getByRole("region", { name: "Browser" })).toContainText("Welcome");
        await tab.page.getByRole("region", { name: "Browser" }).getByRole("button").last().click();
        if (isFolded) await selectService(tab.page, "web-alb");
        store(tab, looked(tab.model, second));
      },
      async undo(tab) {
        await type(tab.page, "undo");
        store(tab, undone(tab.model));
      },
      async redo(tab) {
        await type(tab.page, "redo");
        store(tab, redone(tab.model));
      },
      async reload(tab) {
        await tab.page.reload();
        await settled(tab.page);
        tab.model = works[tab.work] as Model;
      },
      async openTab() {
        await tabs[1]?.page.close();
        tabs[1] = { page: await context.newPage(), work: latest, model: works[latest] as Model };
        await open(tabs[1].page);
      },
    };
    const weighted = ["change", "change", "undo", "look", ...Object.keys(deeds)];

    await open(page, "#playground@10");
    for (let step = 0; step < STEP_COUNT; step += 1) {
      const place = roll(tabs.length);
      const deed = step === 0 ? "change" : (weighted[roll(weighted.length)] as string);
      const second = GAP_SECONDS * (1 + roll(5));
      story.push(`tab ${place + 1} at ${second}s: ${deed}`);

      const { page: used } = tabs[place] as Tab;
      await used.bringToFront();
      await pause(used);
      await seek(used, second);
      await deeds[deed]?.(tabs[place] as Tab, second);

      const tab = tabs[deed === "openTab" ? 1 : place] as Tab;
      await idle(tab.page);
      await pause(tab.page);
      await saved(tab.page);

      const stored = (await storedWorks(tab.page)).sort((a, b) => a.id - b.id).map(({ yaml }) => yaml);
      expect(stored.map(namesInFile), story.join("\n")).toEqual(works.map(namesIn));
      await expectAgreement(tab, stored[tab.work] ?? "");
    }
  });
}

const BLOCK_COUNT = 4;
const BLOCK_NAMES = Array.from({ length: BLOCK_COUNT }, (_, index) => `item${900 + index}`);
const COURSE = BLOCK_NAMES.map((name) => `Run:\n\n\`\`\`sh\ndocker service create -d --name ${name} nginx\n\`\`\`\n`);

/** Takes back an item and all later ones, as a change that can be undone. */
function rewound({ items, undo }: Model, name: string): Model {
  const place = items.findIndex((item) => item.name === name);
  return { items: items.slice(0, place), undo: [...undo, items], redo: [] };
}

for (const seed of seeds(SEQUENCE_COUNT)) {
  test(`the blocks of a page, typed lines and rewinds have one history (${seed})`, async ({ page }) => {
    const roll = dice(seed);
    const story: string[] = [];
    let model: Model = { items: [], undo: [], redo: [] };
    let itemCount = 0;

    const doneBlocks = () => BLOCK_NAMES.filter((name) => model.items.some((item) => item.name === name));
    const block = (name: string) => page.getByRole("group", { name: `Block ${BLOCK_NAMES.indexOf(name) + 1}` });

    const deeds: Record<string, () => Promise<void>> = {
      async runBlock() {
        const name = BLOCK_NAMES[doneBlocks().length];
        if (!name) return;
        await block(name).locator(".go").click();
        model = appended(model, 0, name);
      },
      async change() {
        const name = `item${++itemCount}`;
        await type(page, `docker service create -d --name ${name} nginx`);
        model = appended(model, 0, name);
      },
      async rewind() {
        const name = doneBlocks()[roll(BLOCK_COUNT) % doneBlocks().length];
        if (!name) return;
        await block(name).getByRole("button", { name: "Back to here" }).click();
        model = rewound(model, name);
      },
      async undo() {
        await type(page, "undo");
        model = undone(model);
      },
      async redo() {
        // After a rewind, the swarm may offer again what was undone before the block.
        if (model.redo.length === 0) return;
        await type(page, "redo");
        model = redone(model);
      },
      async reload() {
        await page.reload();
      },
    };
    const weighted = ["runBlock", "runBlock", "rewind", "undo", "undo", "redo", ...Object.keys(deeds)];

    await open(page);
    await drop(page, { "day.md": `# A day\n\n${COURSE.join("\n")}` });
    for (let step = 0; step < STEP_COUNT; step += 1) {
      const deed = step < 2 ? "runBlock" : (weighted[roll(weighted.length)] as string);
      story.push(deed);
      await deeds[deed]?.();
      await settled(page);
      // A click on Pause that comes just after the run has ended plays it again, so the end is sought afterwards.
      await pause(page);
      await finish(page);
      await saved(page);

      const stored = (await storedWorks(page)).map(({ yaml }) => namesInFile(yaml));
      expect(stored, story.join(", ")).toEqual([namesIn(model)]);
      await expect(page.locator(".services strong")).toHaveText(model.items.map(({ name }) => name ?? ""));
      await expect(page.getByRole("button", { name: "Run again" })).toHaveCount(doneBlocks().length);
    }
  });
}

/** The lesson asks for two replicas. The number in the name of an item says how many its line asks for. */
const replicasOf = (name: string) => (Number(name.slice("item".length)) % 2) + 1;

async function downloadHandIn(page: Page): Promise<string> {
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save what I typed" }).click();
  return readFileSync(await (await download).path(), "utf8");
}

async function expectHandIn(page: Page, model: Model, story: string) {
  let handIn = "";
  // The browser tells the other tab of a stored line a moment later.
  await expect(async () => {
    handIn = await downloadHandIn(page);
    expect(namesInFile(handIn), story).toBe(namesIn(model));
  }).toPass({ timeout: 15_000 });

  const lastName = model.items.at(-1)?.name;
  const isSolved = lastName !== undefined && replicasOf(lastName) === 2;
  await expect(page.locator(".verdict"), story).toContainText(isSolved ? "✓ Solved" : "Not solved yet");

  const [marks] = askProgram<{ goals: { state: string }[] }[]>("mark hand-in.yaml", { "hand-in.yaml": handIn });
  const isMarkedSolved = marks?.goals.every((goal) => goal.state === "reached");
  expect(isMarkedSolved, story).toBe(isSolved);
}

for (const seed of seeds(SEQUENCE_COUNT)) {
  test(`a lesson keeps its lines, and is solved exactly if its hand-in is (${seed})`, async ({ page, context }) => {
    const roll = dice(seed);
    const story: string[] = [];
    const tabs = [page];
    let model: Model = { items: [], undo: [], redo: [] };
    let itemCount = 0;

    async function scale(tab: Page, flags: string): Promise<string> {
      itemCount += 1 + roll(2);
      const name = `item${itemCount}`;
      await type(tab, `docker service update ${flags} --replicas ${replicasOf(name)} --label-add ${name}=1 web`);
      return name;
    }

    const deeds: Record<string, (tab: Page, second: number) => Promise<void>> = {
      async change(tab, second) {
        model = changed(model, second, await scale(tab, "--detach"));
      },
      async typeAhead(tab, second) {
        model = changed(model, second, await scale(tab, "--quiet"));
        await pause(tab);
        model = appended(model, second, await scale(tab, "--detach"));
      },
      async look(tab) {
        await type(tab, "docker node ls");
      },
      async undo(tab) {
        // The service itself stays.
        if (model.undo.length === 0) return;
        await type(tab, "undo");
        model = undone(model);
      },
      async redo(tab) {
        await type(tab, "redo");
        model = redone(model);
      },
      async reload(tab) {
        await tab.reload();
        await settled(tab);
      },
      async openTab() {
        await tabs[1]?.close();
        tabs[1] = await context.newPage();
        await open(tabs[1], "#lesson=first-service");
      },
    };
    const weighted = ["change", "undo", ...Object.keys(deeds)];

    await open(page, "#lesson=first-service");
    await type(page, "docker service create --detach --name web nginx");
    for (let step = 0; step < STEP_COUNT / 2; step += 1) {
      const place = roll(tabs.length);
      const deed = weighted[roll(weighted.length)] as string;
      const second = GAP_SECONDS * (1 + roll(4));
      story.push(`tab ${place + 1} at ${second}s: ${deed}`);

      const tab = tabs[place] as Page;
      await tab.bringToFront();
      await pause(tab);
      await seek(tab, second);
      await deeds[deed]?.(tab, second);
      for (const each of tabs) {
        await each.bringToFront();
        await saved(each);
        await expectHandIn(each, model, story.join("\n"));
      }
    }
  });
}

/** An experiment inserts a change, and keeps the later ones. */
function inserted({ items, undo }: Model, second: number, name: string): Model {
  return { items: [...items, { second, name }].sort((a, b) => a.second - b.second), undo: [...undo, items], redo: [] };
}

for (const seed of seeds(SEQUENCE_COUNT)) {
  test(`an experiment keeps its events, and every variant plays them (${seed})`, async ({ page }) => {
    const roll = dice(seed);
    const story: string[] = [];
    const freeSeconds = Array.from({ length: STEP_COUNT }, (_, index) => 12 + index);
    let model: Model = { items: [], undo: [], redo: [] };

    const deeds: Record<string, (second: number) => Promise<void>> = {
      async change(second) {
        await type(page, `docker service create -d --name item${second} nginx`);
        model = inserted(model, second, `item${second}`);
      },
      async look() {
        await type(page, "docker node ls");
      },
      async undo() {
        // The question itself stays.
        if (model.undo.length === 0) return;
        await type(page, "undo");
        model = undone(model);
      },
      async redo() {
        await type(page, "redo");
        model = redone(model);
      },
      async reload() {
        await page.reload();
      },
    };
    const weighted = ["change", "change", "undo", ...Object.keys(deeds)];

    await open(page, "#playground@10");
    await pause(page);
    await choose(page, "What to do with swarm-worker1", "What if…", "swarm-worker1 fails: now");
    for (let step = 0; step < STEP_COUNT / 2; step += 1) {
      const deed = step === 0 ? "change" : (weighted[roll(weighted.length)] as string);
      const [second = 0] = freeSeconds.splice(roll(freeSeconds.length), 1);
      story.push(`at ${second}s: ${deed}`);

      await pause(page);
      await seek(page, second);
      await deeds[deed]?.(second);
      await finish(page);
      await saved(page);

      const stored = (await storedWorks(page)).map(({ yaml }) => namesInFile(yaml));
      expect(stored, story.join("\n")).toEqual([namesIn(model)]);
      for (const column of await page.locator(".column").all()) {
        const running = column.getByRole("button", { name: /^item\d+\.1 running/ });
        await expect(running, story.join("\n")).toHaveCount(model.items.length);
      }
    }
  });
}
