/** The drawing of what the managers do. `core/tests/properties/results/drawings.rs` has its law. */
import { expect, test, type Page } from "@playwright/test";
import { colour } from "../../src/picture/palette";
import { drop } from "./bring";
import {
  goOnTo,
  happened,
  line,
  misplaced,
  open,
  pause,
  seek,
  settled,
  state,
  takeStep,
  type,
  violations,
  watch,
} from "./page";

watch(test);
test.use({ viewport: { width: 1366, height: 657 }, storageState: { cookies: [], origins: [] } });

const card = (page: Page, name: string) => page.getByRole("article", { name: new RegExp(`^${name},`) });
const slots = (page: Page) => page.locator(".replicas").getByRole("img");
const labels = (page: Page) => page.locator(".messages > span");

/** Goes on by exactly one stop. */
async function next(page: Page, text: RegExp) {
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await settled(page);
  await page.keyboard.press("ArrowRight");
  await expect(happened(page)).toContainText(text);
}

test("the first minute stops at the scheduler's choice, and a still picture shows it", async ({ page }) => {
  await open(page);
  await expect(slots(page)).toHaveAccessibleName("4 reported as running");
  await takeStep(page, "Drain swarm-worker2");
  await expect(slots(page)).toHaveAccessibleName("2 reported as running, 2 without a node");
  await next(page, /The scheduler assigned the new tasks web-alb.2, web-alb.4 to swarm-worker1/);
  await expect(page.locator(".stamp")).toHaveText([
    "✗ ruled out: needs node.role==worker",
    "✓ chosen: the only node left",
    "✗ ruled out: drain",
  ]);
  await expect(labels(page)).toHaveText(["new web-alb.2, web-alb.4"]);
  await expect(card(page, "swarm-worker2").getByRole("button", { name: /stopping/ })).toHaveCount(2);
  await expect(happened(page).getByText("web-alb.2", { exact: true })).toHaveCSS("--colour", colour(0));
  expect(await page.evaluate(() => document.getAnimations().length)).toBe(0);
  expect(await violations(page)).toEqual([]);
});

test("a new task flies from the leader to its node, after the verdicts", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page);
  await takeStep(page, "Drain swarm-worker2");
  await expect(happened(page)).toContainText("was drained");
  const flight = page.waitForFunction(() => {
    const dot = document.querySelector(".messages i");
    const [animation] = dot?.getAnimations() ?? [];
    if (!dot || !animation) return null;
    const { delay = 0, endTime } = animation.effect?.getComputedTiming() ?? {};
    const ends = [0, Number(endTime) - 1].map((time) => {
      animation.currentTime = time;
      const { x, y, width } = dot.getBoundingClientRect();
      return document
        .elementsFromPoint(x + width / 2, y + width / 2)
        .find((element) => element.matches("article"))
        ?.ariaLabel?.split(",")[0];
    });
    const delays = [...document.querySelectorAll<HTMLElement>(".stamp")].map((it) =>
      parseFloat(it.style.animationDelay),
    );
    return { ends, turns: new Set(delays.filter((one) => one < delay)).size };
  });
  await next(page, /assigned/);
  expect(await (await flight).jsonValue()).toEqual({ ends: ["swarm-manager", "swarm-worker1"], turns: 3 });
});

test("heartbeats travel and stop, and the leader's slots stay filled until it notices", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "#playground@10");
  const hearts = page.locator(".heartbeat.beating");
  await expect(hearts).toHaveCount(2);
  const place = await hearts.first().getAttribute("transform");
  await seek(page, 11);
  await expect(hearts.first()).not.toHaveAttribute("transform", place ?? "");
  await type(page, "crash swarm-worker1");
  await line(page).blur();
  await expect(page.locator(".heartbeat.silent text")).toHaveText("silent");
  await expect(hearts).toHaveCount(1);
  await expect(slots(page)).toHaveAccessibleName("4 reported as running");
  await expect(page.locator(".replicas")).toContainText("as last heard");
  await next(page, /marked it as down/);
  await expect(card(page, "swarm-worker1")).toContainText("marked as down by the leader");
  await expect(slots(page)).toHaveAccessibleName(/2 without a node/);
  await expect(card(page, "swarm-worker1")).not.toContainText("heartbeat failure");
});

test("an election has three stops, and ends as good news", async ({ page }) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await open(page, "#leader-lost@23");
  await next(page, /manager2 called an election/);
  await expect(labels(page)).toHaveText(["vote for me?", "vote for me?"]);
  await expect(card(page, "manager2")).toContainText("1 of 3 votes, needs 2");
  await next(page, /manager3 voted for manager2/);
  await expect(labels(page)).toHaveText(["✓ vote"]);
  expect(await violations(page)).toEqual([]);
  await next(page, /manager2 became the leader with 2 of 3 votes/);
  await expect(card(page, "manager2")).toContainText("★ elected");
  await expect(page.locator(".replicas")).toContainText("wants 5 × web");
  await expect(page.locator(".card:has(.countdown)")).toHaveAccessibleName(/^manager1/);
  await expect(page.locator(".stage")).not.toContainText("leadership change");
  await expect(page.getByText(/lists every node as “unknown”/)).toHaveCount(1);
  expect(await violations(page)).toEqual([]);
});

test("the nodes that pass the filters show what the scheduler has compared", async ({ page }) => {
  await open(page, "#playground@10");
  for (const [count, ...verdicts] of [
    [5, "✓ chosen: had 2 web-alb tasks, a tie", "had 2 web-alb tasks, a tie"],
    [6, "had 3 web-alb tasks", "✓ chosen: had 2 web-alb tasks, the fewest"],
  ] as const) {
    await type(page, `docker service scale -d web-alb=${count}`);
    await line(page).blur();
    await expect(happened(page)).toContainText("was scaled");
    await next(page, /assigned/);
    await expect(page.locator(".stamp:not(.struck)")).toHaveText(verdicts);
  }
});

test("the console leaves all tasks in view during a rollback", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "docker service update --image nginx:9.99 web-alb");
  await line(page).blur();
  await goOnTo(page, /paused the update/);
  await type(page, "docker service ps web-alb; docker service rollback web-alb");
  await expect(page.locator(".update")).toContainText("Rollback");
  await pause(page);
  expect(await page.locator(".task").count()).toBeGreaterThanOrEqual(4);
  for (const task of await page.locator(".task .name").all()) await expect(task).toBeInViewport({ ratio: 0.999 });
});

test("a swarm that outgrows a low window keeps its tasks and their names in view", async ({ page }) => {
  await open(page, "#playground@10");
  for (const text of [
    "docker-machine create third",
    "join third",
    "docker node update --label-add zone=a third; docker service create -d --name web --replicas 3 nginx",
    "docker node promote swarm-worker1 swarm-worker2; sleep 10",
    "docker service update -d --image nginx:9.99 web",
  ])
    await type(page, text);
  await line(page).blur();
  await goOnTo(page, /paused the update/);
  await pause(page);
  await expect(page.locator(".update .paused")).toBeVisible();
  expect(await misplaced(page)).toEqual([]);
  await page.getByRole("button", { name: "Fold" }).click();
  await expect(page.locator(".task .name").first()).toBeVisible();
  for (const task of await page.locator(".task .name").all()) await expect(task).toBeInViewport({ ratio: 0.999 });
});

test("with 200 tasks on 31 nodes, old and new fill the cells, and no node moves", async ({ page }) => {
  await page.setViewportSize({ width: 1440, height: 900 });
  await open(page, "#playground@10");
  await drop(page, {
    "a.yaml": `cluster: {managers: 1, workers: 30}\nuntil: 60s\nsteps:
- {at: 1s, run: docker service create -d --name web --replicas 200 nginx:1.26}
- {at: 10s, run: docker service update -d --update-parallelism 100 --update-delay 30s --image nginx:1.27 web}\n`,
  });
  const canvas = page.locator(".cells canvas");
  await expect(canvas).toBeVisible();
  await settled(page);
  await pause(page);
  await seek(page, 9);
  const before = await canvas.boundingBox();
  await seek(page, 30);
  await expect(page.locator(".replica [data-figure=circle]")).toHaveCount(100);
  await expect(page.locator(".versions")).toContainText(/nginx:1.26\s+→\s+nginx:1.27/);
  expect(await canvas.boundingBox()).toEqual(before);
  const shares = await canvas.evaluate((it: HTMLCanvasElement) => {
    const pixels = new Uint32Array(
      it.getContext("2d")?.getImageData(0, 0, it.width, it.height).data.buffer ?? new ArrayBuffer(),
    );
    // The colours of the first and the second version, as ABGR.
    return [0xffc48016, 0xffd85082].map((colour) => pixels.filter((one) => one === colour).length / pixels.length);
  });
  for (const share of shares) expect(share).toBeGreaterThan(0.04);
});
