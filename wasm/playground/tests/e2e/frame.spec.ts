/** One picture in one frame, on a laptop. `unit/layout.test.ts` has the law of the picture. */
import { expect, test, type Page } from "@playwright/test";
import { SHOP } from "../blog";
import { drop, finish } from "./bring";
import {
  choose,
  counted,
  goOnTo,
  halted,
  happened,
  line,
  misplaced,
  open,
  pause,
  seek,
  selectService,
  settled,
  showSheet,
  smallTexts,
  state,
  storedWorks,
  type,
  violations,
  watch,
} from "./page";

watch(test);
test.use({ viewport: { width: 1366, height: 657 }, storageState: { cookies: [], origins: [] } });

const main = (page: Page) => page.locator(".narrator .primary");
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const field = (page: Page, label: string) => page.getByRole("dialog").getByLabel(label, { exact: true });

const cardBoxes = (page: Page) =>
  page.getByRole("article").evaluateAll((cards) => cards.map((card) => JSON.stringify(card.getBoundingClientRect())));

/** The colour and the figure of each task, by its number. */
const liveries = (page: Page) =>
  page.locator(".task").evaluateAll((tasks) =>
    tasks.map((task) => {
      const glyph = task.querySelector("i");
      return [task.dataset["task"], `${glyph?.style.color} ${glyph?.dataset["figure"]}`] as const;
    }),
  );

async function submit(page: Page) {
  await button(page, "Run it").click();
  await finish(page);
}

for (const [width, height] of [
  [1366, 657],
  [390, 844],
] as const) {
  test(`the main button has one place in every mode, and the page does not scroll (${width})`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await open(page);
    const place = await main(page).boundingBox();

    async function check(mode: string) {
      await expect(state(page)).toHaveAttribute("data-mode", mode);
      // The next step does not take the place of a button that the pointer rests on.
      await page.mouse.move(0, 0);
      await settled(page);
      if (mode === "page" || mode === "stack") await expect(page.locator(".reader, .review")).toBeVisible();
      // Above a page or a list of findings, the button moves up beside the sentence.
      const isRaised = width > 700 && (await page.locator(".reader, .review:not(.watching)").count()) > 0;
      expect(await main(page).boundingBox(), mode).toEqual(isRaised ? { ...place, y: 48 } : place);
      expect(await smallTexts(page), mode).toEqual([]);
      expect(await page.locator("html").evaluate((root) => [root.scrollWidth, root.scrollHeight]), mode).toEqual([
        width,
        height,
      ]);
    }

    const addresses = {
      lesson: "#lesson=one-port",
      page: "#page=course-day",
      experiment: "#what-if-a-node-dies@1",
      free: "#playground@10",
    };
    for (const [mode, address] of Object.entries(addresses)) {
      await open(page, address);
      await check(mode);
      expect(await misplaced(page), mode).toEqual([]);
    }

    await drop(page, { "compose.yml": SHOP });
    await check("stack");
    await button(page, "Watch it run").click();
    await finish(page);
    await check("stack");
    expect(await misplaced(page)).toEqual([]);
    if (width > 700) await expect(page.locator(".task .name").first()).toBeVisible();
  });
}

test("the console shows ten lines of output, under all tasks with their names", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "docker service scale -d web-alb=9");
  await seek(page, 20);
  await type(page, "docker service ps web-alb");

  const rows = page.locator(".entry").last().locator(".cells");
  await expect(rows).toHaveCount(10);
  for (const part of [rows.first(), rows.last(), line(page)]) await expect(part).toBeInViewport({ ratio: 0.9 });
  await expect(page.locator(".task .name")).toHaveCount(9);
  expect(await misplaced(page)).toEqual([]);
});

test("thirty nodes stand still through an update of 200 tasks", async ({ page }) => {
  await open(page, "#playground@10");
  await drop(page, {
    "a.yaml": `cluster: {managers: 3, workers: 27}\nuntil: 30s\nsteps:
- {at: 1s, run: docker service create -d --name web --replicas 200 nginx:1.26}
- {at: 10s, run: docker service update -d --update-parallelism 50 --image nginx:1.27 web}\n`,
  });
  await seek(page, 0);
  await expect(page.locator(".card strong:not(.hidden)")).toHaveCount(30);

  const before = await cardBoxes(page);
  for (const seconds of [5, 11, 15, 30]) {
    await seek(page, seconds);
    expect(await cardBoxes(page)).toEqual(before);
    expect([...(await misplaced(page)), ...(await smallTexts(page))]).toEqual([]);
  }
});

test("a task keeps its look through a failed update and its rollback, and a slot its place", async ({ page }) => {
  await open(page, "#playground@10");
  const seen = new Map(await liveries(page));
  const [original] = seen.values();

  await type(page, "docker service update -d --image nginx:9.99 web-alb");
  await seek(page, 20);
  await type(page, "docker service rollback -d web-alb");
  await settled(page);

  for (const seconds of [10.5, 12, 15, 19, 20.5, 40]) {
    await seek(page, seconds);
    for (const [task, livery] of await liveries(page)) {
      expect(livery).toBe(seen.get(task) ?? livery);
      seen.set(task, livery);
    }
    await expect(page.locator(".replica:not(:first-child)")).toHaveClass([/running/, /running/, /running/]);
  }
  expect(new Set(seen.values()).size).toBe(2);
  expect((await liveries(page)).map(([, livery]) => livery)).toEqual(Array(4).fill(original));
});

test("zones are built, used and struck by click", async ({ page }) => {
  await open(page, "#playground@10");
  for (const zone of ["a", "b"]) {
    await button(page, "+ Zone").click();
    await submit(page);
    await expect(page.getByRole("group", { name: `zone ${zone}` })).toBeVisible();
  }
  await button(page, "+ Node (zone a)").click();
  await submit(page);
  await expect(page.getByRole("log")).toContainText("--label-add zone=a swarm-worker3");

  await button(page, "+ Service").click();
  await page.getByLabel("Where?").selectOption("Only in zone a");
  await page.getByLabel("Spread").selectOption("Evenly by zone");
  await expect(page.getByRole("dialog")).toContainText("such as swarm-manager, form one more group");
  await expect(field(page, "The command")).toContainText(
    "--constraint node.labels.zone==a --placement-pref spread=node.labels.zone",
  );
  await submit(page);
  await expect(page.locator(".services")).toContainText(/Only in zone a\s*Spread evenly by zone\s*3 of 3 running/);
  await expect(page.locator(".heartbeat.beating")).toHaveCount(3);
  expect(await violations(page)).toEqual([]);

  await page
    .getByRole("article")
    .getByRole("button", { name: /^web\.3/ })
    .click();
  await expect(page.getByRole("group", { name: "zone a" }).locator(".stamp")).toHaveText("✓ 0 → 3 tasks");
  await page.keyboard.press("Escape");

  await choose(page, "What to do with zone a", "Cut its power");
  await expect(page.getByRole("article", { name: /no power/ })).toHaveCount(2);
  await choose(page, "What to do with zone b", "What if…", "zone b fails: now");
  await finish(page);
  await expect(page.getByRole("article", { name: /no power/ })).toHaveCount(5);
});

test("a click on a service or a node explains it, and a node's menu is short and leaves it in view", async ({
  page,
}) => {
  await open(page, "#playground@10");
  await selectService(page, "web-alb");
  await expect(page.locator(".explanation:visible")).toContainText("node.role==worker");
  await button(page, "Explain swarm-worker1").click();
  await expect(page.locator(".explanation:visible")).toContainText("swarm-worker1 has 2 tasks");
  expect(await violations(page)).toEqual([]);

  await choose(page, "What to do with swarm-worker2");
  await expect(page.getByRole("menuitem")).toHaveCount(7);
  await button(page, "web-alb.4 running").click({ trial: true });
});

test("requests hop through the mesh from a node without a task, and an outage turns the people red", async ({
  page,
}) => {
  await open(page, "#playground@10");
  await expect(page.locator(".hop.answers")).toHaveCount(2);
  await expect(page.locator(".cross")).toHaveCount(0);

  await type(page, "docker service scale -d web-alb=0");
  await seek(page, 30);
  await expect(page.locator(".client.outage")).toContainText("every request fails");
  await expect(page.locator(".cross")).toHaveCount(8);
});

test("the people have room for large numbers", async ({ page }) => {
  await open(page, "#playground@10");
  await drop(page, {
    "a.yaml": `cluster: {managers: 1, workers: 1}
until: 20s
traffic: [{name: customers, to: 80, rate: 200, from: 8s, until: 20s, timeout: 1s}]
steps:
- {at: 0s, run: docker service create -d --name web --replicas 2 -p 80:80 nginx}
- {at: 10s, crash: worker1}\n`,
  });
  await seek(page, 12);

  const words = page.locator(".client .clipped");
  await expect(words).toHaveText(/^customers: \d+ of \d{3} fail$/);
  expect(await words.evaluate((label) => label.scrollWidth - label.clientWidth)).toBe(0);
});

test("the words of an arrow stand over the card that gets the task", async ({ page }) => {
  await open(page, "#playground@1.06");
  await expect(page.locator(".messages > span")).toHaveCount(2);

  for (const label of await page.locator(".messages > span").all()) {
    const [name = ""] = /web-alb\.\d/.exec(await label.innerText()) ?? [];
    const { x = 0, width = 0 } = (await label.boundingBox()) ?? {};
    const card = await page.getByRole("article").filter({ hasText: name }).boundingBox();
    expect(card && card.x <= x && x + width <= card.x + card.width).toBe(true);
  }
});

test("the first minute points at its marks, answers each question, and plays at most twelve times", async ({
  page,
}) => {
  await open(page);
  await page.getByLabel("Speed").selectOption("10×", { force: true });
  const lead = page.locator(".lead");

  for (const mark of [".task", ".slots"]) {
    await expect(page.locator(mark).first()).toHaveCSS("outline-style", "solid");
    await main(page).click();
    await expect(page.locator(mark).first()).toHaveCSS("outline-style", "none");
  }

  const answers: string[] = [];
  let playCount = 0;
  while ((await main(page).innerText()) !== "Start the lessons") {
    if ((await lead.count()) > 0 && (await main(page).innerText()) === "Go on") {
      answers.push(await lead.locator("strong").innerText());
    } else {
      playCount += 1;
      expect(playCount).toBeLessThanOrEqual(12);
    }

    await main(page).click();
    await settled(page);
    await page.locator(".page[data-playing=false]").or(lead).first().waitFor();
  }
  expect(answers).toEqual([
    "No request failed.",
    "No.",
    "Noticing takes up to about 15 seconds.",
    "It joins again, but stays empty.",
    "The website stayed up.",
  ]);
});

test("an own question after the first minute has no expectation and no texts to lose", async ({ page }) => {
  await open(page);
  await button(page, "Free play").click();
  await type(page, "crash swarm-worker1");
  await choose(page, "What if…", "there is one worker more");
  await counted(page);

  await expect(page.locator("strong.answer")).toHaveCount(2);
  await expect(page.locator(".board")).not.toContainText("expectation");
  await expect(page.locator(".script")).not.toContainText(/no longer told|check fails/);
});

test("the loss of a zone waits once for each kind of event", async ({ page }) => {
  const zones = ["a", "b", "c"].map((zone) => `{name: ${zone}, count: 9, labels: {zone: ${zone}}}`);
  await open(page, "#playground@10");
  await drop(page, {
    "a.yaml": `cluster: {managers: 3, workers: [${zones.join(", ")}]}\nuntil: 60s\nsteps:
- {at: 1s, run: docker service create -d --name web --replicas 30 nginx}
- {at: 1s, run: docker service create -d --name api --replicas 30 nginx}
- {at: 10s, crash: zone=a}\n`,
  });
  await pause(page);
  await seek(page, 9);
  await page.getByLabel("Speed").selectOption("60");

  const sentences: string[] = [];
  while ((await main(page).innerText()) === "Go on") {
    expect(sentences.length, sentences.join("\n")).toBeLessThan(7);
    await main(page).click();
    await halted(page);
    sentences.push(await happened(page).innerText());
  }
  expect(sentences.filter((sentence) => sentence.includes("No heartbeat"))).toHaveLength(1);
});

test("a course page has the height of the sheet, and no word of a table is broken", async ({ page }) => {
  const create = "docker service create -d --name viz_swarm -p 7070:8080 dockersamples/visualizer";
  const code = [create, "docker service ls", "docker service scale -d web-alb=5"].join("\n");
  await open(page, "#playground@10");
  await drop(page, { "a.md": `<!-- swarmlab example=playground begins=10s -->\n\n~~~sh\n${code}\n~~~\n` });
  await main(page).click();
  await goOnTo(page, /web-alb was scaled from 4 to 5 replicas/);
  expect((await page.locator(".reader .scroll").boundingBox())?.height).toBeGreaterThan(440);

  const image = page.locator(".block .cells > span", { hasText: "dockersamples/visualizer" });
  const lineCounts = await image.evaluate((cell) =>
    [...cell.childNodes].map((part) => {
      const range = new Range();
      range.selectNode(part);
      return new Set([...range.getClientRects()].map(({ top }) => top)).size;
    }),
  );
  expect(Math.max(...lineCounts)).toBe(1);
});

test("a scenario about a failure reaches it with one press", async ({ page }) => {
  await open(page, "#leader-lost");
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await main(page).click();
  await expect(happened(page)).toContainText("lost power");
});

test("a question has no hidden check and no early verdict, and Back returns from it", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "crash swarm-worker1");

  // A fast machine has counted the odds between two polls, so the page itself notes the first answer.
  const firstAnswer = await page.evaluateHandle(() => {
    const noted = { text: "" };
    new MutationObserver(() => {
      noted.text ||= document.querySelector(".plate:not(.good, .warning, .bad) .provisional")?.textContent ?? "";
    }).observe(document.body, { childList: true, subtree: true });
    return noted;
  });
  await choose(page, "What if…", "there is one worker more");

  // The few requests that the crash cuts off are no harm.
  await expect(page.locator(".plate.good")).toHaveCount(2, { timeout: 120_000 });
  expect((await firstAnswer.jsonValue()).text).toMatch(/^So far, in one run:/);
  await showSheet(page, "Details");
  await expect(page.getByRole("table", { name: "Outcomes" })).not.toContainText("expectation");

  await page.goBack();
  await expect(page.getByRole("article")).toHaveCount(3);
  await expect(page.getByRole("article", { name: /swarm-worker1.*no power/ })).toBeVisible();
  await page.goForward();
  await expect(page.locator(".column")).toHaveCount(2);

  // A new visit does not begin with the question that was left.
  await expect.poll(() => page.evaluate(() => localStorage.getItem("swarmlab.works"))).toContain('"isAbandoned":false');
  await page.goBack();
  await expect.poll(() => page.evaluate(() => localStorage.getItem("swarmlab.works"))).toContain('"isAbandoned":true');
  await page.goto("about:blank");
  await open(page);
  await expect(state(page)).toHaveAttribute("data-mode", "free");
});

test("an event is added to every variant, and ends the expectations of the example", async ({ page }) => {
  await open(page, "#what-if-a-worker-dies-during-the-update@30");
  await expect(page.locator(".script .step")).toHaveText([
    "Create the service shop",
    "Update shop to shop:2",
    "worker2 loses power",
  ]);
  await button(page, "+ Event").click();
  await page.getByRole("combobox", { name: "Node" }).selectOption("worker1");
  await submit(page);
  await expect(page.getByRole("article", { name: /^worker1.*drain/ })).toHaveCount(2);

  const kept = async () => (await storedWorks(page))[0]?.yaml ?? "";
  await expect.poll(kept).toContain("drain worker1");
  expect(await kept()).not.toContain("expect:");
});

test("a user's file with the title of an example keeps its expectations", async ({ page }) => {
  const yaml = [
    "title: What if a worker dies during the update?",
    "cluster: {managers: 1, workers: 2}",
    "steps: [{run: docker service create -d --name web nginx}]",
    "expect: [{at: 30s, service: web, running: 1, why: I wrote this.}]",
    "variants: [{name: two}, {name: three, set: [workers=3]}]",
  ].join("\n");
  await open(page, "#playground@10");
  await drop(page, { "own.yaml": yaml });
  await button(page, "+ Event").click();
  await page.getByRole("combobox", { name: "Node" }).selectOption("worker1");
  await submit(page);

  const kept = async () => (await storedWorks(page))[0]?.yaml ?? "";
  await expect.poll(kept).toContain("drain worker1");
  expect(await kept()).toContain("I wrote this.");
});

test("the text of a page follows a run that is watched again", async ({ page }) => {
  const step = (count: number) =>
    `${"Words.\n\n".repeat(12)}\`\`\`sh\ndocker service scale web-alb=${count}\n\`\`\`\n\n`;
  await open(page, "#playground@10");
  await drop(page, { "a.md": `<!-- swarmlab example=playground begins=10s -->\n\n${[5, 6, 7].map(step).join("")}` });
  for (let count = 0; count < 3; count += 1) {
    await button(page, "Run").first().click();
    await settled(page);
  }

  await seek(page, 0);
  await expect(page.locator(".block").first()).toBeInViewport();
  await expect(page.locator(".block:not(.present) .output button")).toHaveCount(0);
});

test("a paused page asks for no frames", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "#playground@10");
  await expect(page.locator(".heartbeat")).toHaveCount(2);

  const workInAWhile = () =>
    page.evaluate(async () => {
      const request = window.requestAnimationFrame.bind(window);
      let count = 0;
      window.requestAnimationFrame = (callback) => {
        count += 1;
        return request(callback);
      };
      await new Promise((resolve) => setTimeout(resolve, 300));
      window.requestAnimationFrame = request;
      return count + document.getAnimations().length;
    });
  await expect.poll(workInAWhile).toBe(0);
});
