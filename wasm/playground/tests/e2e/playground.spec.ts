/** The page as a person uses it, in a real browser. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { finish } from "./bring";
import {
  askWhy,
  choose,
  expectAccessible,
  idle,
  line,
  open,
  pause,
  remarks,
  seek,
  selectService,
  settled,
  sheet,
  showSheet,
  state,
  type,
  watch,
} from "./page";

watch(test);

/** Opens a text as a file in the editor. It plays at once, unless it has errors. */
async function write(page: Page, text: string) {
  await showSheet(page, "File");
  await expect(page.getByRole("textbox", { name: "The scenario as YAML" })).toBeVisible();
  const buffer = Buffer.from(text);
  await page.locator("input[type=file]").setInputFiles({ name: "a.yaml", mimeType: "text/yaml", buffer });
  await idle(page);
}

/** What the browser keeps of what was made here. */
const kept = (page: Page) => page.evaluate(() => localStorage.getItem("swarmlab.works") ?? "");

const terminal = (page: Page) => page.getByRole("log");

const fingerprint = async (page: Page) => (await state(page).getAttribute("data-fingerprint")) ?? "";

/** Clicks at a node what is offered for it. */
const act = (page: Page, node: string, ...items: (string | RegExp)[]) =>
  choose(page, `What to do with ${node}`, ...items);

test("the first paint is a running cluster", async ({ page }) => {
  await open(page);
  await expect(page.getByRole("article")).toHaveCount(3);
  await expect(page.getByText("4 of 4 running")).toBeVisible();
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
});

test("a drained node gives away what it has, and undo gives it back", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Drain swarm-worker2" }).first().click();
  const worker1 = page.getByRole("article", { name: /swarm-worker1/ });
  const worker2 = page.getByRole("article", { name: /swarm-worker2.*drain/ });
  await expect(worker2).toBeVisible();
  await expect(terminal(page)).toContainText("docker node update --availability drain swarm-worker2");
  await finish(page);
  await expect(worker1.getByRole("button", { name: /web-alb\.\d running/ })).toHaveCount(4);
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(worker2).toHaveCount(0);
});

test("people are served while a node is drained", async ({ page }) => {
  await open(page);
  const people = page.getByRole("group", { name: "Requests from people to 8081" });
  await expect(people).toContainText("12/s answered");
  await page.getByRole("button", { name: "Drain swarm-worker2" }).click();
  await finish(page);
  const worker1 = page.getByRole("article", { name: /swarm-worker1/ });
  await expect(worker1.getByRole("button", { name: /web-alb\.\d running/ })).toHaveCount(4);
  await pause(page);
  await choose(page, "Menu", "Table");
  const row = page.getByRole("row", { name: /people 8081 12\/s 0 \d+ answered$/ });
  await expect(row).toBeVisible();
});

test("people notice a node without power", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "crash swarm-worker2");
  await pause(page);
  const people = page.getByRole("group", { name: "Requests from people to 8081" });
  await seek(page, 16);
  await expect(people).toContainText("timed out");
  await expect(page.getByText("docker still reports 4", { exact: true })).toBeVisible();
  await expect(page.locator(".stretch[data-topic=failed]").first()).toBeVisible();
});

test("a request by click", async ({ page }) => {
  await open(page);
  await selectService(page, "web-alb");
  await page.getByRole("button", { name: "Send a request to web-alb" }).click();
  await expect(terminal(page)).toContainText("curl 192.168.56.10:8081");
  await expect(terminal(page).getByText("Welcome to nginx!")).toHaveCount(1);
});

test("every moment is the same whichever way it is reached", async ({ page }) => {
  await open(page);
  await pause(page);
  await type(page, "docker service scale web-alb=6");
  await pause(page);
  await seek(page, 30);
  const late = await fingerprint(page);
  await seek(page, 2);
  const early = await fingerprint(page);
  expect(early).not.toBe(late);
  await seek(page, 30);
  expect(await fingerprint(page)).toBe(late);
  await seek(page, 2);
  expect(await fingerprint(page)).toBe(early);
});

test("the lines of a first exercise", async ({ page }) => {
  await open(page);
  await type(page, "docker node ls");
  await expect(terminal(page)).toContainText("MANAGER STATUS");
  await type(page, "docker service create --detach --name web --replicas 3 nginx");
  await type(page, "docker service scale web=5");
  await page.getByRole("combobox", { name: "Speed" }).selectOption("30×");
  await expect(terminal(page)).toContainText("web scaled to 5");
  await type(page, "docker service ps web");
  await expect(terminal(page)).toContainText("web.5");
  await type(page, "docker service rm web");
  await expect(page.getByText("5 of 5 running")).toHaveCount(0);
  await type(page, "docker service explode");
  await expect(terminal(page).locator("pre.error").last()).not.toBeEmpty();
});

test("completion and history", async ({ page }) => {
  await open(page);
  await pause(page);
  await line(page).fill("docker service sca");
  await line(page).press("Tab");
  await expect(line(page)).toHaveValue("docker service scale ");
  await line(page).press("Tab");
  await expect(line(page)).toHaveValue("docker service scale web-alb=");
  await type(page, "status");
  await expect(terminal(page)).toContainText("service web-alb");
  await line(page).press("ArrowUp");
  await expect(line(page)).toHaveValue("status");
});

test("a node without power", async ({ page }) => {
  await open(page);
  await act(page, "swarm-worker1", /Cut its power/);
  await expect(page.getByRole("article", { name: /swarm-worker1.*no power/ })).toBeVisible();
  await finish(page);
  const worker2 = page.getByRole("article", { name: /swarm-worker2/ });
  await expect(worker2.getByRole("button", { name: /web-alb\.\d running/ })).toHaveCount(4);
});

test("a link that is cut, and mended", async ({ page }) => {
  await open(page);
  await act(page, "swarm-worker1", /Cut it off.*partition swarm-worker1/);
  await expect(page.getByRole("article", { name: /swarm-worker1.*cut off/ })).toBeVisible();
  await expect(page.locator(".links .cut")).toHaveCount(1);
  await expect(terminal(page)).toContainText("partition swarm-worker1");
  await finish(page);
  await expect(page.getByRole("article", { name: /swarm-worker1.*down, cut off/ })).toBeVisible();
  await act(page, "swarm-worker1", /Repair the network/);
  await expect(page.locator(".links .cut")).toHaveCount(0);
});

test("an engine that is frozen", async ({ page }) => {
  await open(page);
  await act(page, "swarm-worker2", "More", /Freeze its engine/);
  const worker2 = page.getByRole("article", { name: /swarm-worker2.*hangs/ });
  await expect(worker2).toBeVisible();
  await act(page, "swarm-worker2", /Resume its engine/);
  await expect(worker2).toHaveCount(0);
});

test("several managers by click", async ({ page }) => {
  await open(page);
  await act(page, "swarm-worker1", /docker node promote swarm-worker1/);
  await finish(page);
  await expect(page.getByRole("article", { name: /swarm-worker1, manager/ })).toBeVisible();
  await expect(page.getByRole("article", { name: /swarm-manager, leader/ })).toBeVisible();
  await act(page, "swarm-worker1", /docker node demote swarm-worker1/);
  await expect(page.getByRole("article", { name: /swarm-worker1, worker/ })).toBeVisible();
});

test("another scenario ends an experiment, and what was done in it is kept", async ({ page }) => {
  await open(page);
  await act(page, "swarm-worker2", "What if…", /fails: now/);
  await expect(page.getByRole("article")).toHaveCount(6);
  await type(page, "docker service scale --detach web-alb=7");
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("database-moves");
  await expect(page).toHaveTitle(/database/);
  await finish(page);
  await expect(page.getByRole("article")).toHaveCount(3);
  await expect(page.getByRole("button", { name: "Break it" })).toBeVisible();
  await expect.poll(() => kept(page)).toContain("web-alb=7");
});

test("everything goes wrong once, and what breaks can be watched", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Break it" }).click();
  const found = page.getByRole("dialog", { name: "What if something fails?" });
  await expect(found).toContainText("web-alb is served at every moment");
  await expect(found).toContainText("with one failure that lasts");
  await found.getByText("requirements, and what helps").click();
  await found
    .getByRole("button", { name: /loses power/ })
    .first()
    .click();
  await expect(found).toHaveCount(0);
  // As it is on one side, and on the other one node less.
  await expect(page.getByRole("article")).toHaveCount(6);
  await page.getByRole("combobox", { name: "Speed" }).selectOption("10×");
  await expect(page.getByRole("article", { name: /no power/ })).toHaveCount(1);
  await expect(page.getByRole("heading", { name: /What if .* loses power/ })).toBeVisible();
  await showSheet(page, "Details");
  const comparison = page.getByRole("table", { name: "Outcomes" });
  await expect(comparison.getByRole("rowheader", { name: /requests/ })).toBeVisible();
  await showSheet(page, "Script");
  // What was found is still there, and what is watched next stands beside the same swarm.
  await page.getByRole("button", { name: "What else breaks it" }).click();
  await found
    .getByRole("button", { name: /is cut off/ })
    .first()
    .click();
  await expect(page.getByRole("heading", { name: /What if .* is cut off/ })).toBeVisible();
  await expect(page.getByRole("article")).toHaveCount(6);
  await expect(page.getByRole("article", { name: /no power/ })).toHaveCount(0);
  await page.getByRole("button", { name: "Back to the swarm alone" }).click();
  expect(await kept(page)).toBe("");
  await expect(page.getByRole("article")).toHaveCount(3);
  await expect(page.getByRole("article", { name: /no power/ })).toHaveCount(0);
});

test("in Korean, which is remembered", async ({ page }) => {
  await open(page, "?lang=ko");
  await expect(page.getByRole("button", { name: "일시 정지", exact: true })).toBeVisible();
  await expect(page.locator("html")).toHaveAttribute("lang", "ko");
  await open(page);
  await expect(page.getByText("목표: web-alb 4개")).toBeVisible();
  await page.getByRole("button", { name: "English" }).click();
  await expect(page.getByRole("button", { name: "한국어" })).toBeVisible();
});

test("explanations and failures are worded in Korean", async ({ page }) => {
  await open(page, "?lang=ko");
  await page.getByRole("button", { name: /web-alb\.3 running/ }).click();
  const side = sheet(page);
  await expect(side).toContainText("swarm-worker1에 배치됨");
  await expect(side).toContainText("통과한 노드");
  await page.getByRole("button", { name: "장애 테스트" }).click();
  const found = page.getByRole("dialog", { name: "장애가 나면?" });
  await expect(found).toContainText("people의 요청: 실패 없음");
  await expect(found).toContainText(/요청 \d+건 중 \d+건이 실패합니다/);
  expect(await found.innerText()).not.toMatch(/loses|served|failed|requests/);
});

test("a shell in a container, and a command that is watched", async ({ page }) => {
  await open(page);
  await pause(page);
  await type(page, "on swarm-worker1");
  await type(page, "docker exec -it $(docker ps -q | head -1) sh");
  await expect(page.locator(".line")).toContainText(/root@\w+:\/#/);
  await type(page, "echo inside");
  await expect(terminal(page)).toContainText(/root@\w+:\/# echo inside\s*inside/);
  await expect(terminal(page)).not.toContainText("docker exec -it $(docker ps -q | head -1) sh -c");
  await expect(terminal(page).getByText("inside", { exact: true })).toHaveCount(1);
  await type(page, "exit");
  await type(page, "watch docker ps");
  await expect(terminal(page)).toContainText("CONTAINER ID");
  await line(page).press("Control+c");
  await expect(terminal(page).locator(".live")).toHaveCount(0);
});

test("why a task fits nowhere", async ({ page }) => {
  await open(page);
  await type(page, "docker service create --detach --name big --reserve-memory 100GB redis");
  await page.getByRole("button", { name: "big.1", exact: true }).click();
  const side = sheet(page);
  await expect(side).toContainText("no suitable node (insufficient resources on 3 nodes)");
  await expect(side).toContainText("needs 100 GiB of memory, 8 GiB free");
  await expect(side).toContainText("lower the memory reservation to 8 GiB");
});

test("a swarm without its manager says what that means, and what helps", async ({ page }) => {
  await open(page);
  await act(page, "swarm-manager", /power/);
  const notices = remarks(page);
  await expect(notices).toContainText("swarm-manager, the only manager, is unreachable. Running tasks keep running");
  await notices.getByRole("button", { name: "recover swarm-manager" }).click();
  await finish(page);
  await expect(notices).not.toContainText("unreachable");
});

test("an update to an image that is not there says why it stops, and is taken back", async ({ page }) => {
  await open(page);
  await write(
    page,
    `version: 1
cluster: {managers: 1, workers: 2}
images: {"nginx:typo": {missing: true}}
steps:
  - {at: 1s, run: docker service create --detach --name web --replicas 4 nginx}
`,
  );
  await showSheet(page, "Services");
  await askWhy(page);
  // What was there before has four tasks, too.
  await expect(page.getByRole("article", { name: /^manager1/ })).toBeVisible();
  await expect(page.getByText("4 of 4 running")).toBeVisible();
  await type(page, "docker service update --image nginx:typo web");
  await page.getByRole("combobox", { name: "Speed" }).selectOption("10×");
  const notices = remarks(page);
  await expect(notices).toContainText("web.1 failed: No such image: nginx:typo");
  await expect(notices).toContainText("its update is paused");
  await notices.getByRole("button", { name: "docker service rollback web" }).click();
  await expect(page.getByText("4 of 4 running")).toBeVisible();
  await expect(notices.locator(".notice")).toHaveCount(0);
});

test("output stands below its line, however late it comes", async ({ page }) => {
  await open(page);
  await pause(page);
  await seek(page, 20);
  await type(page, "docker service create --name late redis");
  await pause(page);
  await seek(page, 22);
  await expect(terminal(page)).toContainText("overall progress");
  await type(page, "docker node ls");
  await pause(page);
  await seek(page, 40);
  await expect(terminal(page)).toContainText(/late redis.*converged.*docker node ls.*HOSTNAME/s);
  // Ctrl-C ends the wait.
  await seek(page, 22);
  await expect(terminal(page)).not.toContainText(/late redis.*converged/s);
  const leave = page.getByRole("button", { name: "Ctrl-C" });
  await expect(leave).toBeVisible();
  await line(page).press("Control+c");
  await expect(leave).toHaveCount(0);
  await pause(page);
  await seek(page, 40);
  await expect(terminal(page)).not.toContainText(/late redis.*converged/s);
});

test("a task that waits is placed by the change that is proposed", async ({ page }) => {
  await open(page);
  await type(page, "docker service create --name db --constraint node.labels.disk==ssd redis");
  // The line waits for what will not happen; time does not run away with it.
  await settled(page);
  await expect(page.locator(".lanes .end")).toHaveText(/^(\d+ |1m\d+)s$/);
  await page.getByRole("button", { name: "db.1", exact: true }).click();
  await page.getByRole("button", { name: "label swarm-worker1 disk=ssd" }).click();
  await expect(terminal(page)).toContainText("docker node update --label-add disk=ssd swarm-worker1");
  const worker1 = page.getByRole("article", { name: /swarm-worker1/ });
  await expect(worker1.getByRole("button", { name: "db.1 running" })).toBeVisible();
});

test("why a task is where it is", async ({ page }) => {
  await open(page);
  await pause(page);
  await page.getByRole("button", { name: /web-alb\.3 running/ }).click();
  const side = sheet(page);
  await expect(side).toContainText("Placed on swarm-worker1");
  await expect(side).toContainText("node.role==worker");
});

test("a link opened again is the same run, and keeps the user's own work", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  await type(page, "docker service scale --detach web-alb=7");
  await pause(page);
  await seek(page, 25);
  const name = await fingerprint(page);
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByText("The link is in your clipboard.")).toBeVisible();
  const link = await page.evaluate(() => navigator.clipboard.readText());

  const other = await context.newPage();
  await other.goto("about:blank");
  await other.goto(link);
  await expect(state(other)).toHaveAttribute("data-ready", "true");
  await expect(other.getByText("7 of 7 running")).toBeVisible();
  expect(await fingerprint(other)).toBe(name);

  // A user with own work opens the link, and changes what it shows.
  await write(other, "version: 1\ntitle: Mine\ncluster: {managers: 1}\n");
  await other.getByRole("button", { name: /^Run/ }).click();
  await expect(other.getByRole("article")).toHaveCount(1);
  await expect.poll(() => kept(other)).toContain("Mine");
  await other.goto("about:blank");
  await other.goto(link);
  await expect(other.getByText("Your own work is saved.")).toBeVisible();
  await type(other, "docker service scale --detach web-alb=3");
  await expect.poll(() => kept(other)).toContain("web-alb=3");
  await other.getByRole("button", { name: "Back to my own work" }).click();
  await expect(other.getByRole("article")).toHaveCount(1);
});

test("work is kept, and no other scenario takes its place", async ({ page }) => {
  await open(page);
  await type(page, "docker service scale --detach web-alb=2");
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("A node loses power");
  await type(page, "docker service scale --detach web=1");
  await expect.poll(() => kept(page)).toContain("web=1");
  // Each line went to the scenario that it was typed for.
  const yamls = (JSON.parse(await kept(page)) as { yaml: string }[]).map((one) => one.yaml);
  expect(yamls.map((yaml) => /scale --detach (\S+)/.exec(yaml)?.[1])).toEqual(["web=1", "web-alb=2"]);
  expect(yamls[0]).not.toContain("web-alb");
  await open(page);
  const own = page.getByRole("option", { name: /^One manager, two workers, / });
  await page.getByRole("combobox", { name: "Scenario" }).selectOption(await own.getAttribute("value"));
  // The work opens at the moment at which it was left, which may be before the line has had its effect.
  await expect(page.getByText("web-alb").first()).toBeVisible();
  await seek(page, 30);
  await expect(page.getByText("2 of 2 running")).toBeVisible();
});

test("a run can be taken away", async ({ page }) => {
  await open(page);
  await pause(page);
  await type(page, "docker service scale --detach web-alb=2");
  const take = async (item: string) => {
    await page.getByRole("button", { name: "Save" }).click();
    const download = page.waitForEvent("download");
    await page.getByRole("menuitem", { name: item }).click();
    return readFileSync(await (await download).path());
  };
  expect((await take("Scenario")).toString()).toContain("docker service scale --detach web-alb=2");
  const trace = (await take("Trace")).toString().trimEnd().split("\n");
  expect(
    trace.map((one) => JSON.parse(one) as { kind: string }).filter((one) => one.kind === "traffic"),
  ).not.toHaveLength(0);
  expect((await take("SVG")).toString()).toMatch(/^<svg .*web-alb\.1.*<\/svg>\n$/s);
  expect((await take("PNG")).subarray(1, 4).toString()).toBe("PNG");
});

test("what happens is read out, and nothing moves for those who do not want it", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Drain swarm-worker2" }).click();
  await expect(page.locator(".narrator [aria-live=polite]")).toContainText("web-alb.2, web-alb.4");
  expect(await page.evaluate(() => document.getAnimations().length)).toBe(0);
});

test("the policy allows nothing but the page itself", async ({ page }) => {
  await open(page);
  const policy = await page.locator("meta[http-equiv=Content-Security-Policy]").getAttribute("content");
  expect(policy).toContain("default-src 'none'");
  expect(policy).not.toMatch(/unsafe-inline|'unsafe-eval'|https?:|\*/);
});

test("a mistake in a scenario is shown at its line", async ({ page }) => {
  await open(page);
  await write(page, "version: 1\nclutser:\n  managers: 1\n");
  await expect(page.getByText(/2:1/)).toBeVisible();
  await expect(page.getByText("did you mean")).toBeVisible();
  await expect(page.getByRole("button", { name: /^Run/ })).toBeDisabled();
  await write(page, "version: 1\ncluster: {managers: 1, workers: 40}\n");
  await expect(page.getByRole("button", { name: /^Run/ })).toBeEnabled();
  await page.getByRole("button", { name: /^Run/ }).click();
  await expect(page.getByRole("img", { name: "41 nodes" })).toBeVisible();
  await expect(page.locator("canvas")).toBeVisible();
});

test("a scenario without end does not stop the page", async ({ page }) => {
  await open(page);
  await write(
    page,
    `version: 1
cluster: {managers: 1, workers: 20}
images: {crash: {exits: {code: 1, after: 10ms}}}
steps:
  - {at: 0s, run: docker service create --detach --replicas 200 --restart-delay 1ms --name x crash}
`,
  );
  await page.getByRole("button", { name: /^Run/ }).click();
  await expect(page.getByRole("img", { name: "21 nodes" }).or(page.getByRole("article").nth(20))).toBeVisible();
  await type(page, "status");
  await expect(terminal(page)).toContainText("service x");
});

test.describe(() => {
  test.use({ serviceWorkers: "allow" });

  test("without a network", async ({ page, context }) => {
    await open(page);
    await page.evaluate(() => navigator.serviceWorker.ready);
    await expect
      .poll(() => page.evaluate(async () => (await (await caches.open("swarmlab")).keys()).length))
      .toBeGreaterThan(5);
    await context.setOffline(true);
    await page.reload();
    await expect(state(page)).toHaveAttribute("data-ready", "true");
    await expect(page.getByRole("article")).toHaveCount(3);
    await showSheet(page, "File");
    await expect(page.getByRole("textbox", { name: "The scenario as YAML" })).toBeVisible();
  });
});

test("everything by keyboard", async ({ page }) => {
  await open(page);
  await page.locator("body").press("Space");
  await expect(page.getByRole("button", { name: "Play", exact: true })).toBeVisible();
  await page.locator("body").press("Home");
  await expect(page.locator(".clock")).toHaveText("0.0 s");
  await page.locator("body").press(".");
  await expect(page.locator(".clock")).toHaveText("1.0 s");
  await page.getByRole("button", { name: "Menu" }).press("Enter");
  await page.getByRole("menuitemcheckbox", { name: "Table" }).press("Enter");
  await expect(page.getByRole("columnheader", { name: "Availability" })).toBeVisible();
  await page.keyboard.type("docker service ls");
  await expect(line(page)).toHaveValue("docker service ls");
  await expect(line(page)).toBeFocused();
  await line(page).press("Shift+Tab");
  await page.getByRole("button", { name: "Save" }).press("Enter");
  await expect(page.getByRole("menuitem").first()).toBeFocused();
  await page.keyboard.press("ArrowDown");
  await expect(page.getByRole("menuitem", { name: "Trace" })).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(page.getByRole("button", { name: "Save" })).toBeFocused();
  await page.locator("body").press("?");
  await expect(page.getByRole("dialog")).toBeVisible();
});

test("axe-core finds nothing", async ({ page }) => {
  await open(page);
  await pause(page);
  await page.getByRole("button", { name: /web-alb\.3 running/ }).click();
  await expectAccessible(page);
  await page.getByRole("button", { name: "What to do with swarm-worker1" }).click();
  await expect(page.getByRole("menu")).toBeVisible();
  await expectAccessible(page);
});

test("a phone in portrait", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page);
  const width = await page.evaluate(() => document.documentElement.scrollWidth);
  expect(width).toBeLessThanOrEqual(390);
  // One line is enough in every language.
  for (const language of ["en", "ko"]) {
    await open(page, `?lang=${language}`);
    expect((await page.getByRole("banner").boundingBox())?.height).toBe(40);
  }
  await open(page, "?lang=en");
  await showSheet(page, "File");
  await expect(page.getByRole("textbox", { name: "The scenario as YAML" })).toBeVisible();
});
