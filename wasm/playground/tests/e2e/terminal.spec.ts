/** The console behaves as a terminal does, with the narrator's stops turned on. */
import { expect, test, type Page } from "@playwright/test";
import { origin } from "../../playwright.config";
import { finish } from "./bring";
import { askWhy, fileTab, halted, line, open, pause, seek, settled, showSheet, state, type, watch } from "./page";

watch(test);
test.use({
  storageState: { cookies: [], origins: [{ origin, localStorage: [{ name: "swarmlab.layout", value: "all" }] }] },
});

const log = (page: Page) => page.getByRole("log");
const main = (page: Page) => page.locator(".narrator .primary");

/** Types a line, and returns the place of what it prints. */
async function enter(page: Page, text: string) {
  await type(page, text);
  const entry = log(page).locator(".entry").last();
  await expect(entry.locator(".typed")).toContainText(text);
  return entry;
}

test("a learner who only types the course page sees what it promises", async ({ page }) => {
  await open(page);
  await enter(
    page,
    "docker service create --name web-alb --constraint node.role==worker --replicas 2 -p 8081:80 nginx",
  );

  for (const number of [1, 2]) {
    await type(page, `ssh swarm-worker${number}`);
    const listed = await enter(page, "docker ps");
    await expect(listed).toContainText("web-alb");
    const containers = (await listed.innerText()).match(/^[0-9a-f]{12}\b/gm) ?? [];
    expect(containers).toHaveLength(1);
    await enter(page, `echo "<h1>Hello - Docker Swarm Worker${number}</h1>" > index.html`);
    await enter(page, `docker cp index.html ${containers[0]}:/usr/share/nginx/html/index.html`);
    await type(page, "exit");
  }

  for (let count = 0; count < 2; count += 1)
    await expect(await enter(page, "curl 192.168.56.10:8081")).toContainText("Hello");
  await expect(log(page)).toContainText(/8081\s*<h1>Hello - Docker Swarm Worker1/);
  await expect(log(page)).toContainText(/8081\s*<h1>Hello - Docker Swarm Worker2/);

  await enter(page, "docker service create --name my-database --replicas 3 redis:6.0-alpine");
  await enter(page, "docker service update --image redis:6.2.5-alpine my-database");
  const tasks = await enter(page, "docker service ps my-database");
  await expect(tasks).toContainText(/(6\.2\.5-alpine\s+\S+\s+Running\s+Running[^]*){3}/);
});

/** Returns a list to which each moment that the page shows is added. */
async function watchMoments(page: Page): Promise<number[]> {
  const moments: number[] = [];
  await page.exposeFunction("noteMoment", (at: string) => moments.push(Number(at)));
  await state(page).evaluate((element: HTMLElement) => {
    const { noteMoment } = globalThis as unknown as { noteMoment: (at?: string) => void };
    new MutationObserver(() => noteMoment(element.dataset["at"])).observe(element, { attributeFilter: ["data-at"] });
  });
  return moments;
}

test("the clock plays on to a line that waits, past the stops on the way", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "docker service scale web-alb=5 && sleep 20");
  await halted(page);
  const stoppedAt = Number(await state(page).getAttribute("data-at"));

  const moments = await watchMoments(page);
  await expect(await enter(page, "docker service ls")).toContainText("5/5");

  expect(moments).toEqual(moments.toSorted((a, b) => a - b));
  expect(moments.filter((at) => stoppedAt < at && at < 30e9)).not.toHaveLength(0);
});

test("the clock of a lesson also plays on to a line that waits, and then stands", async ({ page }) => {
  await open(page, "#lesson=first-service");
  await type(page, "docker service create --name web --replicas 3 nginx");
  await pause(page);
  const stoppedAt = Number(await state(page).getAttribute("data-at"));

  const moments = await watchMoments(page);
  await expect(await enter(page, "docker service ls")).toContainText("3/3");
  await halted(page);

  expect(moments).toEqual(moments.toSorted((a, b) => a - b));
  expect(moments.filter((at) => stoppedAt < at && at < 6e9)).not.toHaveLength(0);
  expect(moments.at(-1)).toBeLessThan(15e9);
});

test("a followed log shows each line once, and events are followed", async ({ page }) => {
  await open(page, "#machines");
  await type(page, "docker swarm init");
  await type(page, `docker service create --name a alpine:3 sh -c "echo once; sleep 999"`);
  const followed = await enter(page, "docker service logs -f a");
  await pause(page);
  await expect(followed.getByRole("button", { name: "Ctrl-C" })).toBeVisible();
  expect((await followed.innerText()).match(/once/g)).toHaveLength(1);

  await enter(page, "docker events");
  await pause(page);
  await page.getByRole("button", { name: "What to do with node1" }).click();
  await page.getByRole("menuitem", { name: /^Drain/ }).click();
  await finish(page);
  await expect(log(page).locator(".entry", { hasText: "$ docker events" })).toContainText("node update");
});

test("Ctrl-C clears a half-typed line", async ({ page }) => {
  await open(page);
  await line(page).fill("docker serv");
  await line(page).press("Control+c");
  await expect(line(page)).toHaveValue("");
});

test("an unsaved file stays on its machine, and :wq saves it", async ({ page }) => {
  await open(page);
  await type(page, "ssh swarm-worker1");
  await type(page, "vi index.html");
  const editor = page.getByRole("textbox", { name: "index.html" });
  await editor.fill("one");
  await type(page, "ssh swarm-worker2");
  await type(page, "vi index.html");
  await expect(editor).toHaveText("");

  await editor.pressSequentially("two");
  await editor.press("Escape");
  await editor.pressSequentially(":wq\n");
  await expect(editor).toBeHidden();
  await expect((await enter(page, "cat index.html")).locator("pre")).toHaveText("two");

  await type(page, "exit");
  await showSheet(page, "File");
  await expect(fileTab(page, "index.html •")).toBeVisible();
});

/** Presses the main button, and then again and again without moving the pointer. */
async function keepPressing(page: Page, count: number) {
  await main(page).hover();
  for (let pressed = 0; pressed < count; pressed += 1) {
    await page.mouse.down();
    await page.mouse.up();
    await settled(page);
  }
}

const large = (page: Page) => page.locator(".narrator .large");

test("Go on does not become an offer under the pointer", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "docker service scale web-alb=5");
  await pause(page);
  await seek(page, 10.1);
  await keepPressing(page, 8);
  await finish(page);
  await expect(large(page)).toHaveText("Go on");
  await expect(log(page)).not.toContainText("drain");
  await expect(main(page)).toHaveText(/^Drain/);

  await page.mouse.move(0, 0);
  await expect(large(page)).toHaveText(/^Drain/);

  // Nor does the next offer take the place of one that was clicked.
  await main(page).click();
  await finish(page);
  await expect(large(page)).toHaveText("Go on");
  await main(page).click();
  await expect(log(page)).toContainText("--availability active");
});

test("Go on neither runs a block nor leaves an experiment under the pointer", async ({ page }) => {
  await open(page);
  await keepPressing(page, 8);
  await finish(page);
  await expect(large(page)).toHaveText("Go on");
  await expect(main(page)).toHaveText("Bring swarm-worker2 back");

  await open(page, "?lang=en#what-if-two-managers-fail");
  const title = await page.title();
  await keepPressing(page, 20);
  await expect(page).toHaveTitle(title);
});

test("a hint does not become the solution under the pointer", async ({ page }) => {
  await open(page, "#lesson=first-service");
  await expect(main(page)).toHaveText("Show a hint");
  await main(page).dblclick();
  await page.mouse.down();
  await page.mouse.up();
  await expect(page.locator(".lesson")).toContainText("starts a container on one machine only");
  await expect(page.locator(".lesson")).not.toContainText("--replicas");
});

test("a worker that has left is not told to recover", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "@swarm-worker2 docker swarm leave");
  await pause(page);
  await seek(page, 40);
  await askWhy(page);
  await expect(page.locator(".remarks:visible")).toContainText("docker node rm --force swarm-worker2");
  await expect(page.locator(".remarks:visible")).not.toContainText("recover");
});

test("the forms want a name for a zone, and say how a service would be spread", async ({ page }) => {
  await open(page, "#playground@10");
  await page.getByRole("button", { name: "+ Zone" }).click();
  const form = page.getByRole("dialog");
  await form.getByLabel("Name").fill("  ");
  await expect(form.locator(".primary")).toBeDisabled();
  await page.keyboard.press("Escape");

  await type(page, "docker-machine create w3 && join w3");
  await type(page, "for n in swarm-worker1 swarm-worker2; do docker node update --label-add zone=a $n; done");
  await type(page, "docker node update --label-add zone=b w3");
  await pause(page);
  await seek(page, 30);
  await page.getByRole("button", { name: "+ Service" }).click();
  await form.getByLabel("Replicas").fill("4");
  await form.getByLabel("Where?").selectOption("node.role==worker");
  await form.locator("#field-spread").selectOption("spread=node.labels.zone");
  await expect(form.getByRole("status")).toHaveText(/this gives (3 in zone=a, 1|1 in zone=a, 3) in zone=b/);
  await expect(form).toContainText("Give every node the label.");
});
