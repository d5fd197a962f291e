/** The pictures of an experiment show its cause, without any answer or sentence. */
import { expect, test, type Locator, type Page } from "@playwright/test";
import { readdirSync } from "node:fs";
import { drop, finish } from "./bring";
import { choose, expectAccessible, misplaced, open, pause, seek, smallTexts, violations, watch } from "./page";

watch(test);
test.use({ viewport: { width: 1366, height: 657 } });

const picture = (page: Page, column: number) => page.locator(".picture").nth(column);
const card = (within: Locator, name: string) => within.getByRole("article", { name: new RegExp(`^${name},`) });

async function standAt(page: Page, seconds: number) {
  await pause(page);
  await seek(page, seconds);
}

async function stand(page: Page, name: string, seconds: number) {
  await open(page, `#what-if-${name}@${seconds}`);
  await standAt(page, seconds);
}

/** Returns how far the pieces of a bar reach, as a multiple of the way to its mark. */
const fullness = (gauge: Locator) =>
  gauge.locator(".bar").evaluate((bar: HTMLElement) => {
    const pieces = [...bar.querySelectorAll<HTMLElement>(".piece")];
    const filled = pieces.reduce((sum, piece) => sum + piece.offsetWidth, 0);
    return filled / (parseFloat(getComputedStyle(bar, "::after").left) + 1);
  });

/** Returns the names of the nodes at whose cards some lines end, each once. */
const endsOf = (within: Locator, lines: string) =>
  within.evaluate((root, selector) => {
    const names = [...root.querySelectorAll<SVGPathElement>(selector)].map((line) => {
      const end = line.getPointAtLength(line.getTotalLength()).matrixTransform(line.getScreenCTM() ?? undefined);
      const reached = [...root.querySelectorAll(".card")].find((card) => {
        const { left, right, bottom } = card.getBoundingClientRect();
        return left < end.x && end.x < right && Math.abs(end.y - bottom) < 1;
      });
      return reached?.querySelector("strong")?.textContent;
    });
    return [...new Set(names)].sort();
  }, lines);

const pulsing = async (within: Locator) => (await within.locator(".answering .name").allTextContents()).sort();

test("in every experiment, requests enter at workers that stand in one row", async ({ page }) => {
  test.slow();
  const files = readdirSync(new URL("../../../../scenarios/", import.meta.url));

  for (const file of files.filter((name) => name.startsWith("what-if-"))) {
    await page.goto("about:blank");
    await open(page, `#${file.replace(".yaml", "")}@12`);

    const workers = picture(page, 0).getByRole("article", { name: /, worker,/ });
    const cards = await workers.evaluateAll((all) =>
      all.map((it) => it.getBoundingClientRect()).map(({ top, bottom }) => ({ top, bottom })),
    );
    expect(new Set(cards.map(({ top }) => top)).size, file).toBe(1);

    const bandTops = await page
      .locator(".band[d^=M]")
      .evaluateAll((bands) => bands.map((band) => band.getBoundingClientRect().top));
    expect(Math.min(...bandTops), file).toBeGreaterThan((cards[0]?.bottom ?? Infinity) - 8);
    expect(await misplaced(page), file).toEqual([]);
  }
});

test("requests end at the cards of the tasks that answer, and hop to one that the mesh has not given up", async ({
  page,
}) => {
  await stand(page, "the-node-is-drained-first", 21);
  await expect.poll(() => pulsing(picture(page, 0))).toEqual(["web.1", "web.2"]);
  await expect.poll(() => endsOf(picture(page, 0), ".band")).toEqual(["worker1", "worker2"]);
  await expect.poll(() => endsOf(picture(page, 0), ".hop.fails")).toEqual(["worker3"]);
  await expect.poll(() => pulsing(picture(page, 1))).toEqual(["web.1", "web.2", "web.3"]);
  await expect(picture(page, 1).locator(".hop")).toHaveCount(0);
});

test("the hop to a lost node also shows when the clock has run up to it", async ({ page }) => {
  await stand(page, "the-node-is-drained-first", 20);
  await standAt(page, 20.5);
  await expect.poll(() => endsOf(picture(page, 0), ".hop.fails")).toEqual(["worker3"]);
});

test("requests queue at overloaded tasks, also once all of them time out", async ({ page }) => {
  await stand(page, "traffic-grows-tenfold", 30);
  await expect(picture(page, 1).locator(".client")).toContainText("every request fails");
  await expect.poll(() => endsOf(picture(page, 1), ".queue")).toEqual(["worker1", "worker2"]);
  await expect(page.locator(".queue")).toHaveCount(2);
});

test("two tasks overflow their node, unless a reservation keeps one out", async ({ page }) => {
  await stand(page, "nothing-reserves-memory", 35);
  const full = card(picture(page, 0), "worker1");
  await expect(full).toContainText(/needed 2.1 GiB \/ 2 GiB.*web\.1.*db\.1.*out of memory/s);
  expect(await fullness(full.locator(".gauge.use"))).toBeCloseTo(2200 / 2048, 1);
  await expect(full.locator(".overflow")).toBeVisible();

  const safe = card(picture(page, 1), "worker1");
  expect(await fullness(safe.locator(".gauge.use"))).toBeCloseTo(1300 / 2048, 1);
  await expect(safe.locator(".gauge.reserved")).toHaveAccessibleName(/db\.1 1.3 GiB, web\.1 \+900 MiB does not fit/);
  await expect(page.getByRole("article", { name: /^manager1/ }).locator(".gauge")).toHaveCount(0);
  expect(await smallTexts(page)).toEqual([]);
  await expectAccessible(page);

  // The next db has just started, and has taken no memory yet.
  await standAt(page, 31.25);
  await expect(full.locator(".overflow")).toBeVisible();
});

test("a lane names the service that is down, also if it is so only briefly each time", async ({ page }) => {
  await stand(page, "nothing-reserves-memory", 35);
  await expect(page.locator(".lane").first()).toHaveText(/web down.*db down/s);
});

test("a task is measured against its limit, and not against a large node", async ({ page }) => {
  await stand(page, "the-memory-limit-is-too-low", 9);
  await expect(page.locator(".gauge")).toHaveCount(0);

  await standAt(page, 17);
  await expect(picture(page, 0).locator(".gauge.killed")).toContainText(/limit 256 MiB\s*web\.1: 300/);
  expect(await fullness(picture(page, 0).locator(".gauge"))).toBeCloseTo(300 / 256, 1);
  expect(await fullness(picture(page, 1).locator(".gauge"))).toBeCloseTo(300 / 512, 1);
  await expect(picture(page, 1).locator(".overflow")).toHaveCount(0);

  await standAt(page, 45);
  await expect(picture(page, 0)).toContainText("update paused");
});

test("the registry is one box, and a node says which name it lacks", async ({ page }) => {
  await stand(page, "the-registry-is-away", 8);
  await expect(picture(page, 0).locator(".registry")).toHaveText("registry");
  await expect(page.locator(".card .fact")).toHaveCount(0);

  await standAt(page, 22);
  await expect(picture(page, 0).locator(".registry")).toHaveText(/registry\s*away/);
  await expect(picture(page, 0).locator(".card:has(.harm)")).toContainText(/needs shop:1\s*has only shop@\w{4}…/);
  await expect(picture(page, 1).locator(".fact")).toHaveText(Array(3).fill(/✓ needs shop@/));
  await expectAccessible(page);

  await open(page, "#playground@10");
  await expect(page.locator(".registry")).toHaveCount(0);
});

test("a database that moves has an empty disk, and its full one stays behind", async ({ page }) => {
  await stand(page, "the-database-is-pinned", 30);
  await expect(card(picture(page, 0), "worker1").locator(".disk.full")).toBeVisible();
  await expect(card(picture(page, 0), "worker2").locator(".disk:not(.full)")).toBeVisible();
  await expect(picture(page, 1).locator(".disk")).toHaveClass([/full/]);
  expect(await violations(page)).toEqual([]);
});

test("a task that waits for its health check gets no requests, and then fails the check", async ({ page }) => {
  await stand(page, "the-new-version-answers-nobody", 20);
  await expect(picture(page, 1).locator(".task:has(.checked)")).toHaveAccessibleName(/awaits health check/);
  await expect(picture(page, 1).locator(".answering")).toHaveCount(3);
  await expect(picture(page, 1).locator(".answering:has(.checked)")).toHaveCount(0);
  await expect.poll(() => endsOf(picture(page, 0), ".band.fails")).toEqual(["worker1", "worker2"]);
  await expect(picture(page, 0).locator(".answering")).toHaveCount(0);

  await standAt(page, 24);
  await expect(picture(page, 1).locator(".stamp.trouble")).toHaveText("health check failed");
  await standAt(page, 55);
  await expect(picture(page, 1)).toContainText("rolled back");
});

test("each curl of a page is one dot, which goes to the task whose turn it is", async ({ page }) => {
  const block = (lines: string) => "```sh\n" + lines + "\n```\n\nThen:\n\n";
  const setup = "docker swarm init --advertise-addr eth1\ndocker service create --name web --replicas 2 -p 81:80 nginx";
  await open(page);
  await drop(page, { "day.md": `# Day\n\n${block(setup)}${block("curl -s 127.0.0.1:81").repeat(2)}` });

  const run = () => page.getByRole("button", { name: "Run", exact: true }).first().click();
  await run();
  await finish(page);
  await expect(page.locator(".traveller")).toHaveCount(0);

  await run();
  await expect(page.locator(".traveller")).toBeVisible();
  const first = await page.locator(".has-answered").getAttribute("data-task");

  await run();
  await expect(page.locator(`.has-answered:not([data-task="${first}"])`)).toBeVisible();
  await expect(page.locator(".traveller")).toHaveCount(1);
});

const zones = (count: number) => `
cluster:
  managers: 3
  workers: [${["a", "b", "c"].map((zone) => `{name: ${zone}, count: ${count}, labels: {zone: ${zone}}}`).join()}]
steps:
  - run: docker service create -d --name web --replicas ${6 * count} nginx
  - {at: 10s, crash: zone=a}
until: 60s
`;

test("when a zone of many nodes fails, no label covers another", async ({ page }) => {
  await open(page);
  await drop(page, { "zones.yaml": zones(9) });

  for (const seconds of [11, 20, 21, 22, 23, 24]) {
    await standAt(page, seconds);
    await expect(page.locator(".badge", { hasText: "no power" })).toHaveCount(9);
    const covered = await page.locator(".card :is(.stamp, .badge)").evaluateAll((labels) => {
      const boxes = labels.map((label) => label.getBoundingClientRect());
      return boxes.filter((a) =>
        boxes.some((b) => a !== b && a.right > b.x && b.right > a.x && a.bottom > b.y && b.bottom > a.y),
      );
    });
    expect(covered, `at ${seconds} s`).toEqual([]);
  }
});

test("a hundred nodes stand in their zones, too", async ({ page }) => {
  await open(page);
  await drop(page, { "zones.yaml": zones(33) });
  await expect(page.locator(".cells h2")).toHaveText([/zone=a/, /zone=b/, /zone=c/, /without zone/]);
});

test("the marks explain themselves", async ({ page }) => {
  await open(page, "#playground@10");
  await expect(page.locator(".heartbeat title").first()).toHaveText(/heartbeats reach the leader/);

  await choose(page, "Menu", /Keys and signs/);
  for (const sign of ["heartbeats", "A slot", "routing mesh", "Reserved memory", "A volume", "Timeline"]) {
    await expect(page.getByRole("dialog")).toContainText(sign);
  }
  expect(await violations(page)).toEqual([]);
});
