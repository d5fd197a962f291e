/** The picture says what is so, and stands still. `unit/truth.test.ts` has the law. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { drop, finish, paste } from "./bring";
import { misplaced, open, pause, seek, settled, sheet, showSheet, state, type, violations, watch } from "./page";

watch(test);
test.use({ viewport: { width: 1280, height: 720 } });

/** A search plays hundreds of runs. */
const SEARCH = { timeout: 120_000 };

const columns = (page: Page) =>
  page
    .getByRole("article")
    .evaluateAll((all) =>
      all.map((one) => `${one.ariaLabel?.split(",")[0]} ${one.getBoundingClientRect().left} ${one.clientWidth}`),
    );
const places = (page: Page) =>
  page
    .getByRole("article")
    .evaluateAll((all) => all.map((one) => one.getBoundingClientRect()).map(({ x, y, width }) => [x, y, width]));
/** How far down the picture the cards reach; infinite if two of them overlap. */
const reach = (page: Page) =>
  page.locator(".stage").evaluate((stage) => {
    const all = [...stage.querySelectorAll(".card, .client")].map((one) => one.getBoundingClientRect());
    const covers = (a: DOMRect, b: DOMRect) =>
      a !== b && a.right > b.x && b.right > a.x && a.bottom > b.y && b.bottom > a.y;
    if (all.some((a) => all.some((b) => covers(a, b)))) return Infinity;
    const { top, height } = stage.getBoundingClientRect();
    return (Math.max(...all.map((one) => one.bottom)) - top) / height;
  });
const cutNames = (page: Page) =>
  page
    .locator("[data-cut], .badge, .card .status")
    .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent));

async function typeAndGo(page: Page, line: string, seconds: number) {
  await type(page, line);
  await pause(page);
  await seek(page, seconds);
}

test("tasks that stop are counted, and a node that has left joins again in its place", async ({ page }) => {
  await open(page, "#playground@10");

  await typeAndGo(page, "docker node update --availability drain swarm-worker1", 11.5);
  await expect(page.locator(".count:not(.short)")).toHaveText("2 of 4 running and 2 told to stop");
  await expect(page.getByText("docker still reports 4")).toBeVisible();
  await showSheet(page, "Events");
  await expect(sheet(page)).toContainText("swarm-worker1 is set to drain");
  await typeAndGo(page, "@swarm-worker1 docker swarm leave", 30);
  const before = await columns(page);
  await expect(page.getByRole("article", { name: "swarm-worker1, worker, left" })).toBeVisible();
  await page.getByRole("button", { name: "Let swarm-worker1 join again" }).click();
  await expect(page.getByRole("article", { name: "swarm-worker1, worker, ready", exact: true })).toBeVisible();
  expect((await columns(page)).sort()).toEqual(before.sort());
});

test("no card moves when tasks, badges and votes come and go", async ({ page }) => {
  for (const [address, ...lines] of [
    ["#playground@10", "docker service create -d --name more --replicas 9 nginx", "crash swarm-manager"],
    ["#zone-lost-five-managers@1", "docker service create -d --name more --mode global nginx", "status"],
  ]) {
    await page.goto("about:blank");
    await open(page, address);
    await expect(page.getByRole("button", { name: "Full screen" })).toBeVisible();
    for (const [index, line] of lines.entries()) await typeAndGo(page, line, 20 * (index + 1));
    await settled(page);

    const before = await places(page);
    for (const seconds of [0, 2, 11, 21, 30]) {
      await seek(page, seconds);
      expect(await misplaced(page)).toEqual([]);
      expect(await places(page), `${address} at ${seconds} s`).toEqual(before);
    }
  }
});

test("on a whole screen the cards use its height, and in a frame no name or badge is cut", async ({ page }) => {
  await page.setViewportSize({ width: 720, height: 480 });
  await open(page, "?embed#page=course-day");
  await expect(page.locator(".card strong:not(.hidden)")).toHaveCount(3);
  await expect.poll(() => cutNames(page)).toEqual([]);
  await page.setViewportSize({ width: 1920, height: 1080 });
  for (const address of ["#playground@10", "#even-managers@40", "#spread-over-zones@10"]) {
    await page.goto("about:blank");
    await open(page, address);
    await page.getByRole("button", { name: "Full screen" }).click();
    await expect.poll(async () => Math.abs((await reach(page)) - 0.83), address).toBeLessThanOrEqual(0.17);
    await expect.poll(() => cutNames(page)).toEqual([]);
  }
});

test("containers outlive their engine, and tasks keep their names while there is room", async ({ page }) => {
  await open(page, "#engine-lost@40");
  await expect(
    page
      .getByRole("article", { name: /no engine/ })
      .locator(".task")
      .first(),
  ).toHaveAccessibleName(/still runs/);
  await open(page, "#bad-image@40");
  await expect(page).toHaveTitle(/image/i);
  await expect(page.locator(".update")).toHaveCount(3);
  await expect.poll(() => misplaced(page)).toEqual([]);
  await expect(page.locator(".task .name").first()).toBeVisible();
});

test("the first lesson is a tree from the start, and its demonstration has steps", async ({ page }) => {
  await open(page, "#lesson=first-service");
  const before = await columns(page);
  expect(new Set(before.map((one) => one.split(" ")[1])).size).toBe(3);
  await page.getByRole("button", { name: "Show me" }).click();
  await expect(page.locator(".lesson")).toContainText(/1\. Ask the manager.*Leader.*2\. Create the service hello/s);
  await page.getByRole("button", { name: "Run", exact: true }).first().click();
  await expect(page.locator(".task")).toHaveCount(1);
  expect(new Set((await columns(page)).map((card) => card.split(" ")[1])).size).toBe(3);
});

test("on the first page, the course's requests alternate and its update cuts no name", async ({ page }) => {
  await open(page, "#playground@10");
  const copy = (node: number) =>
    `on swarm-worker${node}\necho Page${node} > a\ndocker cp a $(docker ps -q):/usr/share/nginx/html/index.html\n`;
  await paste(
    page,
    `docker service create --name web-alb --replicas 2 --constraint node.role==worker -p 8081:80 nginx\n${copy(1)}${copy(2)}`,
  );
  for (let count = 0; count < 6; count += 1) await type(page, `sleep 0.${count}; curl -s 192.168.56.10:8081`);
  await finish(page);
  await expect(page.getByRole("log").getByText(/^Page\d$/)).toHaveCount(6);
  expect(
    (
      await page
        .getByRole("log")
        .getByText(/^Page\d$/)
        .allInnerTexts()
    ).join(""),
  ).toMatch(/(Page1Page2){3}|(Page2Page1){3}/);
  await paste(
    page,
    "on swarm-manager\ndocker service create -d --name my-database --replicas 3 redis:6.0-alpine\ndocker service update -d --update-delay 1m --image redis:6.2.5-alpine my-database\n",
  );
  await expect(page.locator(".task.is-new").first()).toBeVisible();
  await expect.poll(() => cutNames(page)).toEqual([]);
});

test("long names lose what they share, and a task that lacks an address says so", async ({ page }) => {
  const create = (name: string) =>
    `- run: docker service create -d --name production_europe_west_shop_${name}_gateway nginx\n`;
  await open(page);
  await drop(page, {
    "a.yaml": `cluster: {managers: 1, workers: 4}\nsteps:\n${create("auth")}${create("mail")}- run: docker network create -d overlay --subnet 10.9.0.0/29 small
- run: docker service create -d --name web --network small --constraint node.role==manager --replicas 3 nginx
- {at: 5s, run: docker service update -d --force --update-order start-first web}\n`,
  });
  await finish(page);
  await expect(page.getByText(/Waits for a network address for web\.\d/)).toBeVisible();
  await expect(page.getByText("Waiting for an address")).toBeVisible();
  await expect.poll(() => cutNames(page)).toEqual(Array(2).fill("production_europe_west_shop_"));
});

test("a file is typed over, and a command says that it is not saved", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "nano my-stack.yml");
  const editor = page.getByRole("textbox", { name: "my-stack.yml" });
  await editor.pressSequentially("a: 1\nb: 2");
  await editor.press("Control+a");
  await editor.press("x");
  await expect(editor).toHaveText("x");
  await type(page, "docker stack deploy -c my-stack.yml a");
  await expect(page.getByText("Your edit of my-stack.yml is not saved")).toBeVisible();
});

test("Break it names each finding once, with its cause", async ({ page }) => {
  await open(page, "#playground@10");
  await page.getByRole("button", { name: "Break it" }).click();
  await expect(page.locator(".findings .fails")).toHaveText([/If swarm-\w+ (loses power|is cut off), .*people/]);
  const hang = page.locator(".findings .told:not(.fails)", { hasText: "If the engine of swarm-manager hangs" });
  await expect(hang).toContainText("web-alb is down");
  await expect(page.locator(".story")).toHaveText([/web-alb is served/], SEARCH);
  expect(await violations(page)).toEqual([]);
});

test("Break it finds a remedy that holds", async ({ page }) => {
  await open(page, "#playground@10");
  // A hang of the only manager would replace all tasks at once, which no retry outlasts.
  await typeAndGo(page, "docker service update -d --constraint-rm node.role==worker web-alb", 60);
  await typeAndGo(page, "docker node promote swarm-worker1 swarm-worker2", 70);
  await page.getByRole("button", { name: "Break it" }).click();

  // The search also finds that hang in the time before the promotion.
  const failure = page.locator(".findings .fails").filter({ hasText: "requests fail for people" });
  await failure.getByRole("button", { name: "Test remedies" }).click();
  const helps = failure.getByRole("group", { name: "What helps" });
  await expect(helps).toContainText(/retry a request/i, SEARCH);
  await helps.getByRole("button", { name: "Apply" }).click();
  // The remedy comes when the swarm has settled, and not after the hour for which its client sends requests.
  await expect(helps).toBeHidden();
  await pause(page);
  expect(Number(await state(page).getAttribute("data-at"))).toBeLessThan(600e9);

  await page.getByRole("button", { name: "Break it" }).click();
  await expect(page.getByText("All of this survives every single failure")).toBeVisible(SEARCH);
});

test("the link of a host port leads to a node with a task", async ({ page }) => {
  await open(page, "#playground@10");
  const ports = "-p 70:80 -p mode=host,published=71,target=80";
  await typeAndGo(page, `docker service create -d ${ports} --constraint node.hostname==swarm-worker2 nginx`, 20);

  await page.getByRole("button", { name: "71→80/tcp (host)" }).click();
  await finish(page);
  await expect(page.locator(".window")).toContainText("Welcome to nginx");
});

test.describe("on a laptop", () => {
  test.use({ viewport: { width: 1366, height: 657 } });

  const troubled = (page: Page, column: number) => page.locator(".column").nth(column).locator(".task:has(.troubled)");

  async function standAt(page: Page, seconds: number) {
    await pause(page);
    await seek(page, seconds);
  }

  test("a task that keeps crashing says so at every moment of its loop", async ({ page }) => {
    await open(page, "#what-if-the-image-is-bad@40");
    // A round takes about seven seconds, in one of which the process runs.
    for (let seconds = 50; seconds < 58; seconds += 0.5) {
      await standAt(page, seconds);
      await expect(troubled(page, 0)).toHaveAccessibleName(/^shop\.\d keeps failing/);
      await expect(page.locator(".column").first().locator(".stamp.trouble")).toContainText("failing");
      await expect(troubled(page, 1)).toHaveCount(0);
    }
    expect(await misplaced(page)).toEqual([]);
    expect(await violations(page)).toEqual([]);
  });

  test("a task that outlasts its loop looks healthy again", async ({ page }) => {
    await open(page, "#playground@10");
    await typeAndGo(page, "kill web-alb.1", 20);
    await expect(page.locator(".troubled")).toHaveCount(0);
    await typeAndGo(page, "kill web-alb.1", 30);
    await expect(page.locator(".task:has(.troubled)")).toHaveAccessibleName("web-alb.1 keeps failing");
    await seek(page, 40);
    await expect(page.locator(".troubled")).toHaveCount(0);
  });

  test("an overloaded task says so before and after its requests time out", async ({ page }) => {
    await open(page, "?lang=ko#what-if-traffic-grows-tenfold@6");
    for (const seconds of [6, 9, 13, 14, 30]) {
      await standAt(page, seconds);
      await expect(troubled(page, 1).last()).toHaveAccessibleName(/^shop\.\d 과부하/);
      await expect(troubled(page, 1)).toHaveCount(2);
      await expect(page.locator(".troubled")).toHaveCount(2);
    }
  });

  test("a task that refuses requests does not look like one that starts", async ({ page }) => {
    await open(page, "#what-if-the-new-version-answers-nobody@40");
    await expect(troubled(page, 0)).toHaveCount(3);
    await expect(troubled(page, 0).first()).toHaveAccessibleName(/refuses requests/);
    await expect(page.locator(".column").first().locator(".stamp").first()).toContainText("refuses");
    await expect(troubled(page, 1)).toHaveCount(0);
  });

  test("racks have boxes, and a drained manager says what that means", async ({ page }) => {
    await open(page);
    await drop(page, { "racks.yaml": readFileSync("../../docs/sample/racks-class.yaml", "utf8") });
    await expect(page.getByRole("group", { name: /^rack [ab]$/ })).toHaveCount(6);
    await expect(page.getByRole("article", { name: /^manager,.*drain/ }).first()).toContainText("no tasks");
    expect(await misplaced(page)).toEqual([]);
  });

  test("zones are compared first, and then the nodes of the chosen one", async ({ page }) => {
    await open(page);
    await drop(page, {
      "zones.yaml": `
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: a, count: 2, labels: {zone: a}}, {name: b, count: 2, labels: {zone: b}}]
steps:
  - run: docker service create -d --name web --replicas 7 --placement-pref spread=node.labels.zone nginx
  - {at: 10s, run: docker service scale -d web=8}
`,
    });
    await standAt(page, 11);
    await expect(page.locator(".services")).toContainText("Spread evenly by zone");
    await page.getByRole("article").getByRole("button", { name: "web.8" }).click();

    const stamps = async (selector: string) => (await page.locator(selector).allInnerTexts()).sort();
    await expect.poll(() => stamps(".zone .stamp")).toEqual(["had 4 tasks", "✓ 3 → 4 tasks"]);
    expect(await stamps(".card .stamp:not(.struck)")).toEqual(["had 2 web tasks", "✓ chosen: had 1 web task"]);
  });

  test("among thirty nodes, no verdict touches a task", async ({ page }) => {
    await open(page);
    await drop(page, {
      "thirty.yaml": `
cluster: {managers: 3, workers: 27}
steps:
  - run: docker service create -d --name web --replicas 180 nginx
  - {at: 10s, run: docker service scale -d web=200}
`,
    });
    await standAt(page, 10.1);
    await expect(page.locator(".stamp.winner")).toHaveCount(20);

    const touching = await page.locator(".picture").evaluate((picture) => {
      const boxes = (selector: string) =>
        [...picture.querySelectorAll(selector)].map((it) => it.getBoundingClientRect());
      const marks = boxes(".task .glyph");
      return boxes(".stamp").filter((a) =>
        marks.some((b) => a.right > b.x && b.right > a.x && a.bottom + 2 > b.y && b.bottom + 2 > a.y),
      );
    });
    expect(touching).toEqual([]);
  });

  test("requests to a manager pass between the workers", async ({ page }) => {
    await open(page, "#playground@10");
    const band = await page.locator(".band").first().boundingBox();
    const worker = await page.getByRole("article", { name: /^swarm-worker1/ }).boundingBox();
    expect(band?.x).toBeGreaterThan(worker?.x ?? Infinity);
  });
});
