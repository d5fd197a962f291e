/** What the picture shows of updates, Raft, requests and the scheduler, and the room that it has for that. */
import { expect, test, type Locator, type Page } from "@playwright/test";
import {
  askWhy,
  expectAccessible,
  line,
  misplaced,
  open,
  pause,
  seek,
  selectService,
  sheet,
  state,
  type,
  watch,
} from "./page";

watch(test);

const way = (page: Page) => page.getByRole("group", { name: "The way of the request" });
const card = (page: Page, name: string) => page.getByRole("article", { name: new RegExp(`^${name},`) });
const task = (within: Page | Locator, name: string | RegExp) => within.getByRole("button", { name, exact: true });

/** Opens a scenario with the clock standing at a moment. */
async function stand(page: Page, scenario: string, seconds: number) {
  await open(page, `#${scenario}@${seconds}`);
  await pause(page);
  await seek(page, seconds);
}

/** Types lines at a second, and stands some seconds later: the clock of the page runs on after a line. */
async function act(page: Page, at: number, text: string, later: number) {
  await pause(page);
  await seek(page, at);
  await type(page, text);
  await pause(page);
  await seek(page, later);
}

test("the first sight shows no mechanism", async ({ page }) => {
  await stand(page, "playground", 10);
  await expect(page.getByRole("button", { name: "Details" })).toBeVisible();
  await expect(page.locator(".update, .tally, .request, .stamp, .badge")).toHaveCount(0);
  await expect(card(page, "swarm-worker1")).not.toContainText("192.168");
  await page.getByRole("button", { name: "Details" }).click();
  await expect(card(page, "swarm-worker1")).toContainText(
    /192\.168\.56\.11.*CPU reserved 0 \/ 4.*reserved 0 B \/ 8 GiB/s,
  );
});

test("an update shows old and new tasks, its batch, and what it waits for", async ({ page }) => {
  await stand(page, "rolling-update", 22);
  await expect(sheet(page)).toContainText(/redis:6\.0-alpine\s+→\s+redis:6\.2\.5-alpine/);
  await expect(sheet(page)).toContainText("1 at a time, stop first");
  await expect(page.locator(".replicas")).toContainText("1 updated");
  await expect(sheet(page)).toContainText("Next batch in 5 s");
  await expect(task(page, "my-database.1 running new")).toBeVisible();
  await expect(task(page, /running old$/)).toHaveCount(2);
  await seek(page, 28);
  await expect(sheet(page)).toContainText("Waits for the old my-database.2 to stop");
  const batch = page.locator(".in-batch");
  await expect(batch).toHaveCount(2);
  await expect(batch.first()).toHaveAccessibleName(/my-database\.2.*old/);
  await expect(batch.last()).toHaveAccessibleName(/my-database\.2.*new/);
  await seek(page, 53);
  await expect(sheet(page)).toContainText("Monitors the new tasks");
  await seek(page, 10);
  await expect(page.locator(".update")).toHaveCount(0);
});

test("an update waits for a health check, or is paused", async ({ page }) => {
  await stand(page, "playground", 10);
  const update = "docker service update -d --image nginx:1.27 --health-cmd true --health-interval 20s web-alb";
  await act(page, 10, update, 20);
  await expect(sheet(page)).toContainText(/Waits for the health check of web-alb\.\d/);
  await expect(task(page, /starting, awaits health check new 1\.27$/)).toHaveCount(1);
  await expect(task(page, /running old 1\.26$/)).toHaveCount(3);
  await act(page, 9, "docker service update -d --image nginx:typo web-alb", 30);
  await expect(sheet(page)).toContainText("Paused");
});

test("managers show their leader, their timers and their votes", async ({ page }) => {
  await stand(page, "leader-lost", 5);
  await askWhy(page);
  await expect(sheet(page)).toContainText("3 managers in touch, 2 of 3 needed · manager1 leads in term 2");
  await expect(card(page, "manager1").locator(".star")).toHaveAttribute("title", /leader · term 2/);
  await seek(page, 15);
  await expect(sheet(page)).toContainText("No leader");
  await expect(card(page, "manager2")).toContainText("campaigns in 9 s");
  await seek(page, 20);
  await expect(card(page, "manager2")).toContainText("campaigns in 4 s");
  await seek(page, 24);
  await expect(sheet(page)).toContainText("2 managers in touch, 2 of 3 needed · manager2 leads in term 3");
  await page.getByRole("button", { name: "Details" }).click();
  await expect(card(page, "manager3")).toContainText("voted for manager2");
});

test("a lost quorum is said, also when the only manager is lost", async ({ page }) => {
  await stand(page, "quorum-lost", 75);
  await expect(page.locator(".tally")).toHaveText("✗ no quorum: 1 of 3, needs 2");
  await askWhy(page);
  await expect(sheet(page)).toContainText(/Quorum lost.*1 manager in touch, 2 of 3 needed/s);
  await expect(card(page, "manager3")).toContainText(/candidate.*1 vote, 2 needed/s);
  await page.goto("about:blank");
  await stand(page, "playground", 10);
  await act(page, 10, "crash swarm-manager", 12);
  await askWhy(page);
  await expect(sheet(page)).toContainText(/Quorum lost.*1 of 1 needed/s);
});

test("a request is drawn hop by hop", async ({ page }) => {
  await stand(page, "playground", 10);
  await selectService(page, "web-alb");
  await page.getByRole("button", { name: "Send a request to web-alb" }).click();
  await expect(page.getByRole("log")).toContainText("Welcome to nginx!");
  await pause(page);
  await seek(page, 11);
  await expect(way(page)).toContainText("enters at swarm-manager");
  await expect(way(page).locator(".backend")).toHaveText(Array(4).fill(/web-alb\.\d\s+10\.0\.0\.\d/));
  const name = /web-alb\.\d/.exec(await way(page).locator("[aria-current=true]").innerText())?.[0] ?? "?";
  await expect(way(page)).toContainText(new RegExp(`${name} on swarm-worker\\d\\s+answers 200`));
  await expect(page.locator(".has-answered")).toContainText(name);
  await expect(page.locator(".hops text")).toHaveText(["1", "3"]);
  const dot = await page.locator(".traveller").boundingBox();
  const host = await page.locator(".card:has(.has-answered)").boundingBox();
  if (!dot || !host) throw new Error("The request or its card is not drawn.");

  // The dot comes from the manager, and ends on the upper edge of its task's card.
  expect(Math.abs(dot.y + dot.height / 2 - host.y)).toBeLessThan(1);
  expect(Math.abs(dot.x - host.x - host.width / 2)).toBeLessThan(host.width / 2);
  await expect(way(page)).toContainText("192.168.56.10");
  await seek(page, 25);
  await expect(way(page)).toHaveCount(0);
  await seek(page, 12);
  await page.getByRole("button", { name: "Hide the way of the request" }).click();
  await expect(page.locator(".hops")).toHaveCount(0);
});

test("a request shows where it fails, and a task that refuses is not green", async ({ page }) => {
  await stand(page, "playground", 10);
  await act(page, 10, "docker service create -d --name mute -p 82:80 alpine sleep 1d", 20);
  await expect(task(page, "mute.1 refuses requests")).toBeVisible();
  await act(page, 20, "curl swarm-worker2:82", 21);
  await expect(way(page)).toContainText(/mute\.1 on swarm-manager\s+refuses the connection/);
  await expect(page.locator(".hops text")).toHaveText(["1", "✗"]);
  await act(page, 21, "curl swarm-worker2:83", 22);
  await expect(way(page)).toContainText("nothing listens on this port");
  await expect(page.locator(".hops text")).toHaveText(["✗"]);
});

test("each card says what the scheduler made of it for the selected task", async ({ page }) => {
  await stand(page, "playground", 10);
  const create = "docker service create -d --name big --reserve-memory 5G --constraint node.role==worker --replicas 3";
  await act(page, 10, `${create} redis`, 20);
  await expect(card(page, "swarm-worker1")).toContainText("reserved 5 GiB / 8 GiB");
  await task(page, "big.3").click();
  await expect(card(page, "swarm-manager")).toContainText("✗ ruled out: needs node.role==worker");
  await expect(card(page, "swarm-worker1")).toContainText(/✗ ruled out:\s+needs 5 GiB of memory, 3 GiB free/);
  await task(page, "web-alb.2 running").click();
  await expect(card(page, "swarm-worker2")).toContainText("✓ chosen");
  await expect(sheet(page)).toContainText(
    /Passed, but swarm-worker2 won:\s+it has fewer tasks of the service \(0\) than swarm-worker1 \(1\)/,
  );
  await page.getByRole("button", { name: "Close the task" }).click();
  await expect(page.locator(".decision, .stamp")).toHaveCount(0);
});

test("volumes, networks and standalone containers are seen", async ({ page }) => {
  await stand(page, "database-moves", 55);
  await expect(card(page, "worker1")).toContainText(/volume\s+shop_data\s+left behind/);
  await expect(card(page, "worker2")).toContainText(/volume\s+shop_data\s+started empty/);
  await page.getByRole("button", { name: "shop_default 10.0.1.0/24" }).click();
  await expect(task(card(page, "worker2"), /shop_db\.1 running 10\.0\.1\.\d+/)).toBeVisible();
  await act(page, 55, "@manager1 docker run -d --name solo nginx", 59);
  await expect(card(page, "manager1")).toContainText(/container\s+solo/);
});

for (const width of [1280, 390]) {
  test(`no link passes behind a card (${width})`, async ({ page }) => {
    await page.setViewportSize({ width, height: 720 });
    await stand(page, "zone-lost-five-managers", 5);
    const hidden = () =>
      page.evaluate(() => {
        const cards = [...document.querySelectorAll(".card")].map((one) => one.getBoundingClientRect());
        const links = [...document.querySelectorAll<SVGPathElement>(".links > path")];
        const isHidden = (link: SVGPathElement) =>
          Array.from({ length: 200 }, (_, at) => link.getPointAtLength((link.getTotalLength() * at) / 200)).some(
            (point) => {
              const { x, y } = point.matrixTransform(link.getScreenCTM() ?? undefined);
              return cards.some((it) => it.left + 2 < x && x < it.right - 2 && it.top + 2 < y && y < it.bottom - 2);
            },
          );
        return links.length > 3 ? links.filter(isHidden).length : -1;
      });
    await expect.poll(hidden).toBe(0);
  });
}

test("many tasks on three nodes keep their names", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await stand(page, "playground", 10);
  for (const count of [11, 16, 30]) {
    await act(page, 10, `docker service scale -d web-alb=${count}`, 20);
    await page.getByRole("button", { name: "Fold" }).click();
    await expect(page.locator(".task > .name:visible")).toHaveCount(count);
    await expect.poll(() => misplaced(page)).toEqual([]);
    await expect(page.locator(".task > .name:visible")).toHaveCount(count);
  }
});

test("the sheet is resized by pointer and by keys, and stays so", async ({ page }) => {
  await stand(page, "playground", 10);
  const size = async () => (await page.locator(".stage").boundingBox()) ?? { width: 0, height: 0 };
  const before = await size();
  await page.getByRole("separator", { name: "Width of the sheet" }).hover();
  await page.mouse.down();
  await page.mouse.move(800, 400);
  await page.mouse.up();
  await expect.poll(async () => Math.round((await size()).width)).toBe(800);

  await page.getByRole("separator", { name: "Width of the sheet" }).press("ArrowLeft");
  await expect(state(page)).toHaveAttribute("data-at", String(10e9));
  await page.reload();
  await expect.poll(async () => Math.round((await size()).width)).toBe(762);
  await page.getByRole("separator", { name: "Width of the sheet" }).dblclick();
  await expect.poll(async () => (await size()).width).toBe(before.width);
});

test("the picture takes the whole screen, with the clock", async ({ page }) => {
  await stand(page, "playground", 10);
  await page.getByRole("button", { name: "Full screen" }).click();
  await expect(line(page)).toBeHidden();
  await expect(page.getByRole("button", { name: "Play", exact: true })).toBeVisible();
  const share = () =>
    page.locator(".stage").evaluate((it) => (it.clientWidth * it.clientHeight) / (innerWidth * innerHeight));
  // The sentence keeps its quarter of the width.
  await expect.poll(share).toBeGreaterThan(0.65);
  await page.keyboard.press("Escape");
  await expect(line(page)).toBeVisible();
  // A line that has to be edited brings the console back.
  await page.getByRole("button", { name: "Full screen" }).click();
  await page.getByRole("button", { name: "Change web-alb" }).click();
  await page.getByRole("menuitem", { name: "Update…" }).click();
  await page.getByRole("button", { name: "Edit in the console" }).click();
  await expect(line(page)).toBeFocused();
});

test("on a phone a lesson shows goals, picture and input together", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, "#lesson=one-port");
  await expect(page.getByRole("list", { name: "Goals" })).toBeVisible();
  await expect(page.getByRole("button", { name: "Details" })).toBeVisible();
  await type(page, "docker service scale -d web-alb=4");
  await expect(page.locator(".verdict")).toContainText("Not solved yet");
  const cards = await page.getByRole("article").all();
  await expect(page.locator(".sentence")).toContainText("Failed to connect");
  for (const part of [page.locator(".sentence"), ...cards, line(page)]) {
    await expect(part).toBeInViewport({ ratio: 0.99 });
  }
});

test.describe("axe-core accepts the mechanism", () => {
  const PHONE = { width: 390, height: 844 };
  const LAPTOP = { width: 1280, height: 720 };
  test.use({ viewport: PHONE });

  async function checkBothSizes(page: Page, expectContent: () => Promise<void>) {
    for (const size of [PHONE, LAPTOP]) {
      await page.setViewportSize(size);
      await expectContent();
      await expectAccessible(page);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(size.width);
    }
  }

  for (const [scenario, at, text] of [
    ["rolling-update", 28, "Waits for"],
    ["leader-lost", 15, "No leader"],
    ["quorum-lost", 75, "Quorum lost"],
    ["database-moves", 55, "Networks"],
  ] as const) {
    test(`in ${scenario}`, async ({ page }) => {
      await stand(page, scenario, at);
      await askWhy(page);
      await checkBothSizes(page, () => expect(sheet(page)).toContainText(text));
    });
  }

  test("with a request and verdicts", async ({ page }) => {
    await stand(page, "playground", 10);
    await act(page, 10, "curl swarm-manager:8081", 11);
    await task(page, "web-alb.2 running").click();
    await checkBothSizes(page, () => expect(page.locator(".stamp")).toHaveCount(3));
  });
});
