/** An experiment opens with its question, stops where something is to be learnt, and ends on its conclusion. */
import { expect, test, type Page } from "@playwright/test";
import { readdirSync, readFileSync } from "node:fs";
import config from "../../playwright.config";
import { questionNames } from "../../src/examples/questions";
import { drop } from "./bring";
import { flaws, refuseFullScreen } from "./legible";
import {
  choose,
  counted,
  expectAccessible,
  open,
  reveal,
  SETTLED,
  settled,
  sheet,
  showSheet,
  smallTexts,
  state,
  storedWorks,
  type,
  watch,
} from "./page";

watch(test);
// These are the longest tests, and would leave the other worker idle at the end.
test.describe.configure({ mode: "parallel" });
// As on a first visit, the clock waits at each stop. The window is that of a small laptop, with its scrollbars.
test.use({
  viewport: { width: 1366, height: 657 },
  storageState: { cookies: [], origins: [] },
  launchOptions: { ...config.use?.launchOptions, ignoreDefaultArgs: ["--hide-scrollbars"] },
});

const PRESS_COUNT_MAX = 8;
const folder = new URL("../../../../scenarios/", import.meta.url);

/** What a stop of each experiment has to say, and what its picture then has to show. */
const HARMS: Record<string, [RegExp, string]> = {
  "what-if-a-node-dies": [/web is down/, ".client.outage"],
  "what-if-a-worker-dies-during-the-update": [/shop is down/, ".client.outage"],
  "what-if-a-zone-is-lost": [/quorum is lost/, "text=no quorum"],
  "what-if-more-tasks-are-updated-at-once": [/web is down/, ".client.failing"],
  "what-if-nothing-reserves-memory": [/db is down/, ".task.failed"],
  "what-if-the-database-is-pinned": [/left the data/, "text=left behind"],
  "what-if-the-image-is-bad": [/shop is down/, ".client.failing"],
  "what-if-the-memory-limit-is-too-low": [/pauses the update/, ".task.failed"],
  "what-if-the-new-version-answers-nobody": [/Requests fail/, ".client.failing"],
  "what-if-the-node-is-drained-first": [/Requests fail/, ".client.failing"],
  "what-if-the-registry-is-away": [/a tag that no node has/, ".task.failed"],
  "what-if-the-update-has-a-health-check": [/Requests fail/, ".client.failing"],
  "what-if-there-is-no-spare-worker": [/no suitable node/, ".waiting"],
  "what-if-traffic-grows-tenfold": [/Requests fail/, "[data-trouble=overloaded]"],
  "what-if-two-managers-fail": [/runs, and fails/, "text=no quorum"],
};

const LESSON = `title: Racks
question: Does web outlive its rack?
measure: [outage]
description: Spread over the racks.
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: a, count: 2, labels: {rack: a}}, {name: b, count: 2, labels: {rack: b}}]
steps:
  - run: docker service create -d --name web --replicas 2 nginx
  - {at: 10s, crash: rack=a, note: A fuse blows.}
variants:
  - name: plain
  - {name: spread, set: [web.spread=node.labels.rack]}
`;

const sentence = (page: Page) => page.locator(".sentence");
const mainButton = (page: Page) => page.locator(".narrator .primary");
const said = async (page: Page) => (await sentence(page).innerText()).replace(/\s+/g, " ");

/** Presses the main button once, and waits for the clock to rest at the next stop. */
async function press(page: Page) {
  const before = await state(page).getAttribute("data-at");
  await mainButton(page).click();
  // The conclusion can stand over the picture of the last stop.
  await expect(
    page.locator(`${SETTLED}[data-playing=false]:is(:not([data-at="${before}"]), :has(.conclusion))`),
  ).toBeVisible();
}

/** Returns what is said from here on, up to the conclusion. `look` is called at each stop. */
async function walk(page: Page, look: (text: string) => Promise<void> = async () => undefined) {
  await page.getByLabel(/^(Speed|속도)$/).selectOption("60");

  const texts = [await said(page)];
  while ((await page.locator(".conclusion").count()) === 0) {
    expect(texts.length, texts.join("\n")).toBeLessThanOrEqual(PRESS_COUNT_MAX);
    await press(page);
    texts.push(await said(page));
    await look(texts.at(-1) ?? "");
  }
  return texts;
}

/** Returns the English form of a text of a bundled file. */
function englishOf(yaml: string, key: string): string {
  const text = new RegExp(`^${key}:\\n  en: [>|]-?\\n((?:    .*\\n)+)`, "m").exec(yaml)?.[1] ?? "";
  return text.replaceAll("`", "").replace(/\s+/g, " ").trim();
}

const overflowing = (page: Page) =>
  page
    .locator(".sentence, .plate .headline")
    .evaluateAll((boxes) => boxes.filter((box) => box.scrollHeight > box.clientHeight + 1).map((it) => it.textContent));

const SCREENS = [
  { width: 1280, height: 800, isWhole: false },
  { width: 1920, height: 1080, isWhole: true },
  { width: 1366, height: 657, isWhole: false },
];

/** Expects the present stop to be legible in two windows and on a projector. */
async function expectLegible(page: Page, text: string) {
  const toggleFullScreen = () => page.locator("header .screen").dispatchEvent("click");

  for (const { width, height, isWhole } of SCREENS) {
    await page.setViewportSize({ width, height });
    if (isWhole) await toggleFullScreen();

    const found = async () => [...(await flaws(page)), ...(await overflowing(page))];
    await expect.poll(found, `${width}x${height}: ${text}`).toEqual([]);
    if (isWhole) await toggleFullScreen();
  }
}

/** Expects one sentence, which is no command. */
async function expectOneSentence(page: Page) {
  const sentences = page.locator(".happened p:not(.hidden, .small)");
  await expect(sentences).toHaveCount(1);
  await expect(sentences).not.toContainText("docker ");
}

for (const file of readdirSync(folder).filter((name) => name.startsWith("what-if-"))) {
  const name = file.replace(".yaml", "");

  test(`${name} asks its question, stops at its harm, and ends on its conclusion, all legibly`, async ({ page }) => {
    const yaml = readFileSync(new URL(file, folder), "utf8");
    const [harm, sign] = HARMS[name] ?? [/no harm is listed/, ""];
    await refuseFullScreen(page);
    await open(page, `#${name}`);
    await counted(page);
    await expect(state(page)).toHaveAttribute("data-playing", "false");
    await expect(page.locator("strong.answer, .played, .spread, .stretch")).toHaveCount(0);
    await expectLegible(page, "the question");

    const texts = await walk(page, async (text) => {
      if (harm.test(text)) await expect(page.locator(".board").locator(sign).first()).toBeVisible();
      await expectOneSentence(page);
      await expectLegible(page, text);
    });
    expect(texts[0]).toBe(englishOf(yaml, "question"));
    expect(texts.filter((text) => harm.test(text))).not.toEqual([]);
    await expect(page.locator(".conclusion")).toHaveText(englishOf(yaml, "description"));
    await expect(page.locator(".played")).toHaveText(
      /^\s*(All|[3-9]\d of) 100 runs end like this one( in every column)?\.\s*$/,
    );

    await expect(page.locator(".plate.bad").first()).toBeVisible();
    await expect(page.locator(".plate.good, .plate.warning").first()).toBeVisible();
    const sizes = await page
      .locator("strong.answer")
      .evaluateAll((answers) => answers.map((answer) => getComputedStyle(answer).fontSize));
    expect(new Set(sizes).size).toBe(1);
    await expect(mainButton(page)).toHaveText(name === questionNames.at(-1) ? "Watch again" : "Next question");
  });
}

test("the test of legibility notices a missing name, an overlap and a task that is not drawn", async ({ page }) => {
  await open(page, "#what-if-a-node-dies");
  await counted(page);
  await page.locator(".column").evaluateAll((columns) => {
    for (const column of columns) {
      const [manager, first, second] = column.querySelectorAll<HTMLElement>(".card");
      manager?.querySelector("strong")?.classList.add("hidden");
      if (first && second) second.style.left = first.style.left;
      for (const task of column.querySelectorAll(".task")) task.remove();
    }
  });

  const found = (await flaws(page)).join("\n");
  expect(found).toMatch(/manager1.* has no name/);
  expect(found).toContain('"worker" overlaps "worker"');
  expect(found).toContain("web.1 is named, but not visible");
});

test("a story is Korean in Korean", async ({ page }) => {
  await open(page, "?lang=ko#what-if-a-node-dies");
  await counted(page);
  for (const text of await walk(page)) expect(text.replace(/web|worker/g, "")).not.toMatch(/[a-z]{3}/i);
});

test("a teacher's file is told like a bundled one, until a learner changes it", async ({ page }) => {
  await open(page, "#playground@10");
  await drop(page, { "racks.yaml": LESSON });
  await counted(page);
  await expectAccessible(page);

  const texts = await walk(page);
  expect(texts[0]).toBe("Does web outlive its rack?");
  await expect(page.locator(".conclusion")).toHaveText("Spread over the racks.");
  expect(texts[1]).toContain("A fuse blows.");

  await mainButton(page).click();
  await type(page, "docker service scale -d web=3");
  await expect(sheet(page)).toContainText("no longer told");
  await expect.poll(() => page.evaluate(() => localStorage.getItem("swarmlab.works"))).toContain("web=3");
  await page.reload();
  await counted(page);
  const changed = await walk(page);
  expect(changed.join()).not.toMatch(/outlive|fuse|Spread over/);
  expect(changed.at(-1)).toContain("web stays up");
});

test("the sheet edits the question, the measure, the notes and the conclusion", async ({ page }) => {
  await open(page, "#playground@10");
  await drop(page, { "racks.yaml": LESSON });
  await counted(page);

  await choose(page, "Change the experiment", "Change the question and the notes");
  await page.getByLabel(/^Question/).fill("Is <b>web</b> safe?");
  await page.getByLabel(/^Topics/).fill("outages");
  await page.getByRole("group", { name: "Note 1" }).getByRole("button", { name: "Remove" }).click();
  await page.getByRole("button", { name: "+ Note" }).click();
  await page.getByLabel("Time in seconds", { exact: true }).fill("14");
  await page.getByRole("dialog").getByLabel("Variant").selectOption("spread");
  await page.getByLabel("Text", { exact: true }).fill("Rack b serves on.");
  await page.getByLabel("Conclusion").fill("Tell the scheduler about racks.");
  await expectAccessible(page);

  await page.getByRole("button", { name: "Apply" }).click();
  await expect(page.getByRole("alert")).toContainText("there is no topic outages");
  await page.getByLabel(/^Topics/).fill("tasks, quorum");
  await page.getByRole("button", { name: "Apply" }).click();
  await reveal(page);
  await expect(page.locator("strong.answer").first()).toContainText(/web ends with \d\/2 replicas/);
  await settled(page);

  const texts = await walk(page);
  expect(texts[0]).toBe("Is <b>web</b> safe?");
  await expect(page.locator(".conclusion")).toHaveText("Tell the scheduler about racks.");
  expect(texts).toContain("spread: Rack b serves on.");
  expect(texts.join()).not.toContain("fuse");
});

const UNASKED = LESSON.replace(/^(question|description).*\n/gm, "");

test("without a question, the page waits on the title and then plays a usual run", async ({ page }) => {
  await open(page, "#playground@10");
  await drop(page, { "racks.yaml": UNASKED });
  await expect(sentence(page)).toHaveText("Racks");
  await counted(page);
  await expect(sentence(page)).toHaveText("Racks");
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await reveal(page);
  await expect(page.locator(".played")).toHaveText(/^\s*\d+ of 100 runs end like this one in every column\.\s*$/);
});

test("a learner who starts before the core has chosen keeps the file's run, and gets a chip", async ({ page }) => {
  await open(page, "#playground@10");
  // The first runs are played, and those for the odds wait.
  await page.evaluate(() => {
    const { postMessage } = Worker.prototype;
    const counting = new Promise((resolve) => Object.assign(globalThis, { count: resolve }));
    Worker.prototype.postMessage = function (message: { method?: string; args?: number[] }) {
      const isForOdds = message.method === "searchOn" && (message.args?.[0] ?? 0) > 2;
      if (isForOdds) void counting.then(() => postMessage.call(this, message));
      else postMessage.call(this, message);
    };
  });
  await drop(page, { "racks.yaml": UNASKED });
  await expect(state(page)).toHaveAttribute("data-at", String(8e9));
  await press(page);
  const fingerprint = () => page.locator(".column").first().getAttribute("data-fingerprint");
  const own = await fingerprint();

  await page.evaluate("count()");
  await counted(page);
  expect(await fingerprint()).toBe(own);

  await reveal(page);
  await page.getByRole("button", { name: "Play a usual run" }).click();
  await expect(page.locator(".played button")).toHaveCount(0);
  await expect.poll(fingerprint).not.toBe(own);
});

test("a chip plays another ending in all columns, without the notes of the file's run", async ({ page }) => {
  await open(page, "#what-if-a-worker-dies-during-the-update");
  await counted(page);
  await reveal(page);
  await page
    .getByRole("button", { name: /^stuck/ })
    .last()
    .click();
  await expect(page.getByRole("button", { name: "Play the file’s run" })).toBeVisible();
  await expect(page.locator(`${SETTLED}[data-playing=false]`)).toBeVisible();

  const story = (await walk(page)).join("\n");
  expect(story).toContain("The update of shop is stuck");
  expect(story).not.toContain("The update took one replica");
  await expect(page.locator(".conclusion").last()).toContainText("The update of shop is stuck");
  expect(story).not.toContain("one failure takes it down");
});

test("a class that guesses sees no consequence, and a remote reveals", async ({ page }) => {
  await open(page, "#playground@10");
  const yaml = readFileSync(new URL("what-if-the-database-is-pinned.yaml", folder), "utf8");
  await drop(page, { "class.yaml": `hide_outcomes: true\n${yaml}` });
  await expect(page.getByText("Your guess?")).toHaveCount(2);
  await expect(state(page)).toHaveAttribute("data-at", String(8e9));
  await settled(page);

  for (const name of ["Details", "Events", "Script"]) {
    await showSheet(page, name);
    const shown = await page.locator("main").innerText();
    expect(shown).not.toMatch(/empty|left behind|runs end like|keeps its data\./);
  }

  await page.getByRole("button", { name: "Full screen" }).click();
  await page.keyboard.press("PageDown");
  await expect(page.getByText("Your guess?")).toHaveCount(0);
  await expect(sentence(page)).toContainText("worker1 lost power");
});

test("the timeline shows a harm when the run reaches it, and an answer comes on request", async ({ page }) => {
  await open(page, "#what-if-a-node-dies");
  await counted(page);
  await expect(page.getByText("Your guess?")).toHaveCount(2);
  await expectAccessible(page);

  await press(page);
  await press(page);
  await expect(page.locator(".plate .note")).toHaveText([/still believes/, /answers alone/]);
  await expectAccessible(page);
  const outage = page.locator('[data-topic="outage"]');
  const widthSoFar = (await outage.boundingBox())?.width ?? Infinity;

  await press(page);
  await page.getByRole("button", { name: "Reveal “1 replica”" }).click();
  await expect(page.locator(".plate.bad strong.answer")).toHaveText(/^\s*✗\s+web is down for about 15s\.\s*$/);
  await expect(page.getByText("Your guess?")).toHaveCount(1);
  expect((await outage.boundingBox())?.width).toBeGreaterThan(2.5 * widthSoFar);
});

test("the conclusion stands over the harm, and the last press leads to the next question", async ({ page }) => {
  await open(page, "#what-if-a-node-dies");
  await counted(page);
  const texts = await walk(page);
  expect(texts.at(-1)).toMatch(/^Back at 19\.9 s, where the variants differ most/);
  await expect(page.locator(".column").first().locator(".client.failing")).toBeVisible();
  await expect(page.locator(".plate.bad, .plate.good")).toHaveCount(2);

  await page.getByRole("button", { name: "Back", exact: true }).click();
  await expect(sentence(page)).toContainText("web is back");
  await press(page);
  await page.getByRole("button", { name: "Next question" }).click();
  await expect(page).toHaveURL(/#what-if-the-node-is-drained-first$/);
  await expect(page.getByText("Your guess?")).toHaveCount(2);
});

test("the list has every experiment, in groups, and begins with the simplest", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "What if…", exact: true }).click();
  await expect(page.locator(".groups h3")).toHaveText([/node fails/, "Updates", "Managers", /memory/]);

  const questions = page.locator(".groups button");
  await expect(questions).toHaveCount(Object.keys(HARMS).length);
  await expect(questions.first()).toContainText("under one replica, or under two");
  for (const question of await questions.all()) await expect(question).toBeInViewport({ ratio: 0.99 });
});

test("a projector shows a window of 1280x720 enlarged, and no control edits", async ({ page }) => {
  await page.setViewportSize({ width: 1920, height: 1080 });
  await open(page, "#what-if-the-update-has-a-health-check");
  await counted(page);
  await walk(page);
  await page.getByRole("button", { name: "Full screen" }).click();

  await expect(sheet(page)).toBeHidden();
  await expect(page.getByRole("button", { name: /^The variant/ })).toHaveCount(0);
  expect((await page.locator(".board").boundingBox())?.width).toBe(1920);
  await expect
    .poll(() => page.locator(".page").evaluate((it) => [it.clientWidth, it.clientHeight]))
    .toEqual([1280, 720]);
  await expect.poll(() => smallTexts(page, 1.5 * 12)).toEqual([]);
  expect(await overflowing(page)).toEqual([]);
  await expectAccessible(page);

  // A presenter's remote control has this key, too.
  await page.keyboard.press("b");
  await expect(page.getByRole("button", { name: "Full screen" })).toHaveAttribute("aria-pressed", "true");

  await page.getByRole("button", { name: "Menu", exact: true }).click();
  await expect(page.getByRole("menu")).toBeInViewport({ ratio: 0.99 });
});

test("on a low phone, the picture that the sentence is about is in view", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 720 });
  await open(page, "#what-if-the-node-is-drained-first");
  await counted(page);

  await walk(page, async () => {
    const variants = await page.locator("[data-variants]").evaluateAll((all) => all[0]?.dataset["variants"]);
    if (variants?.length === 1) {
      await expect(page.locator(".stage").nth(Number(variants))).toBeInViewport({ ratio: 0.99 });
    }
    await expect(page.locator(".stage:visible")).toBeInViewport({ ratio: 0.99 });
  });
});

test("an own question opens on the running swarm, without the texts of free play", async ({ page }) => {
  await refuseFullScreen(page);
  await open(page, "#playground@10");
  await choose(page, "What to do with swarm-worker2", "What if…", "swarm-worker2 fails: now");
  await counted(page);
  await page.getByRole("button", { name: "+ Variant" }).click();
  await page.getByLabel("Changes").fill("workers=3");
  await page.getByRole("button", { name: "Add", exact: true }).click();
  await expect(page.locator(".column")).toHaveCount(3);

  await choose(page, "Change the experiment", "Change the question and the notes");
  await expect(page.getByLabel("Conclusion")).toHaveValue("");
  await page.getByLabel(/^Title/).fill("Week 3");
  await page.getByRole("button", { name: "Apply" }).click();
  await expect.poll(async () => (await storedWorks(page))[0]?.yaml).toContain("Week 3");

  const yaml = (await storedWorks(page))[0]?.yaml ?? "";
  expect(yaml).not.toMatch(/The constraint keeps|Drain a worker/);
  await page.goto("about:blank");
  await open(page, "#playground@10");
  await drop(page, { "week.yaml": yaml });
  await counted(page);

  await expect(sentence(page)).toHaveText("Week 3");
  await expect(state(page)).toHaveAttribute("data-at", String(8e9));
  await expect(page.locator(".task.running")).toHaveCount(3 * 4);
  await walk(page, (text) => expectLegible(page, text));
});

test("on a phone no sentence is cut, and the lanes can be told apart", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, "#what-if-the-update-has-a-health-check");
  await counted(page);
  await expect(page.locator(".lane-names div")).toHaveText([
    "no health check",
    "start-first, no check",
    "health check",
  ]);
  await walk(page, async () => {
    expect(await overflowing(page)).toEqual([]);
    await expect(sentence(page)).toHaveCSS("font-size", "16px");
  });
});
