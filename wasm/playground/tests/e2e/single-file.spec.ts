/** The playground as one file, opened from the disk without a network. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync, writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { PACKED_FILE, withStart, type StartDocument } from "../../src/works/packed-format";
import { finish, paste } from "./bring";
import { choose, open, pause, reveal, showSheet, state, type, violations, watch } from "./page";

watch(test);

const PLAIN_FILE = pathToFileURL(`dist/${PACKED_FILE}`).href;
const EXPERIMENT = readFileSync("../../scenarios/what-if-two-managers-fail.yaml", "utf8");
const CREATE_WEB = "docker service create --detach --name web --replicas 2 nginx";
const CREATE_WEB_WITH_TOKEN = "docker service create --detach --name web --replicas 2 -e TOKEN=hunter2 nginx";

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const title = (page: Page) => page.locator(".page > header h2");
const services = (page: Page) => page.locator('ul[aria-label="Services"]');
const storage = (page: Page) => page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));

function fileStartingWith(start: StartDocument): string {
  const path = test.info().outputPath("수업 1.html");
  writeFileSync(path, withStart(readFileSync(new URL(PLAIN_FILE), "utf8"), start));
  return pathToFileURL(path).href;
}

/** Opens a file anew, as a double click does. */
async function openFile(page: Page, address: string) {
  await page.context().setOffline(true);
  await page.goto("about:blank");
  await page.goto(address);
  await expect(state(page)).toHaveAttribute("data-ready", "true");
  await expect(state(page)).toHaveAttribute("data-known", "true");
}

/** Presses a button that downloads the playground, and returns the address of the new file. */
async function download(page: Page, fileName: string, label = "Download the HTML file"): Promise<string> {
  const downloaded = page.waitForEvent("download");
  await button(page, label).click();

  const path = test.info().outputPath(fileName);
  await (await downloaded).saveAs(path);
  return pathToFileURL(path).href;
}

async function expectRunning(page: Page, count: number) {
  await expect(async () => {
    await finish(page);
    expect(await services(page).textContent()).toContain(`${count} of ${count} running`);
  }).toPass();
}

test("free play needs no other file, and its work survives Back, a reload and a new visit", async ({ page }) => {
  const requested = new Set<string>();
  page.on("request", (request) => requested.add(request.url()));

  await openFile(page, PLAIN_FILE);
  await expect(page.getByText("swarmlab is starting")).toHaveCount(0);
  await button(page, "Free play").click();
  await type(page, "docker service scale --detach web-alb=7");
  await expect.poll(() => storage(page)).toContain("web-alb=7");

  await page.getByRole("combobox", { name: "Scenario" }).selectOption("node-lost");
  await expect(page).toHaveURL(/#node-lost$/);
  await page.goBack();
  await expectRunning(page, 7);

  await page.reload();
  await expectRunning(page, 7);

  await openFile(page, PLAIN_FILE);
  await expectRunning(page, 7);
  expect([...requested].filter((url) => !url.startsWith("blob:"))).toEqual([PLAIN_FILE]);
});

test("a file starts with its experiment, and Back returns to it", async ({ page }) => {
  const address = fileStartingWith({ yaml: EXPERIMENT });
  await openFile(page, address);
  await reveal(page);
  await expect(page.locator("strong.answer")).toHaveCount(3, { timeout: 120_000 });
  expect(page.url()).toBe(address);

  await page.getByRole("combobox", { name: "Scenario" }).selectOption("node-lost");
  await expect(page).toHaveURL(/#node-lost$/);
  await page.goBack();
  await expect(page.locator(".column")).toHaveCount(3);
});

test("a lesson is solved in Korean, and passed on as a file", async ({ page }) => {
  await openFile(page, fileStartingWith({ fragment: "lesson=first-service" }));
  await button(page, "한국어").click();
  await expect(page.locator("html")).toHaveAttribute("lang", "ko");
  await expect(state(page)).toHaveAttribute("data-ready", "true");

  await page.getByLabel("콘솔에 입력할 줄").fill(CREATE_WEB);
  await page.getByLabel("콘솔에 입력할 줄").press("Enter");
  await expect(page.locator(".verdict.solved")).toContainText("해결했습니다");

  await button(page, "공유").click();
  await openFile(page, await download(page, "lesson.html", "HTML 파일 내려받기"));
  await expect(state(page)).toHaveAttribute("data-mode", "lesson");
});

test("a course page has its files, and a reload keeps its progress", async ({ page }) => {
  const markdown =
    "# Day one\n\n```sh\ndocker stack deploy -c stacks/shop.yml shop\n```\n\nList its tasks.\n\n```sh\ndocker stack ps shop\n```\n";
  const files = { "stacks/shop.yml": "services: {web: {image: nginx, deploy: {replicas: 3}}}\n" };
  await page.setViewportSize({ width: 1366, height: 600 });
  await openFile(page, fileStartingWith({ markdown, files, begins_ns: 0 }));
  await expect(title(page)).toHaveText("Day one");

  const block = page.getByRole("group", { name: "Block 1", exact: true });
  await block.getByRole("button", { name: /^Run/ }).click();
  await expectRunning(page, 3);
  await expect(page.getByText("List its tasks.")).toBeInViewport();
  await expect(block.locator(".output")).toBeInViewport({ ratio: 0.9 });
  await expect.poll(() => storage(page)).toContain("run: docker stack deploy");

  await page.reload();
  await expect(title(page)).toHaveText("Day one");
  await expectRunning(page, 3);
});

test("markup in a scenario stays text", async ({ page }) => {
  const markup = "</script><!--<script>$&<b>수업</b>";
  await openFile(page, fileStartingWith({ yaml: `title: "${markup}"\ncluster: {managers: 1}\n` }));
  await expect(title(page)).toHaveText(markup);

  await showSheet(page, "File");
  await expect(page.getByRole("textbox", { name: "The scenario as YAML" })).toContainText(markup);
});

test("the served page saves itself, and so does the saved file", async ({ page }) => {
  await open(page);
  await pause(page);
  await type(page, "docker service scale --detach web-alb=6");
  await choose(page, "Save", "Whole playground");
  await openFile(page, await download(page, "first.html"));
  await expectRunning(page, 6);

  await type(page, "docker service scale --detach web-alb=2");
  await expect.poll(() => storage(page)).toContain("web-alb=2");
  await button(page, "Share").click();
  await expect(page.locator(".share button")).toHaveText(["Download the HTML file", "Close"]);
  expect(await violations(page)).toEqual([]);

  const second = await download(page, "second.html");
  expect(readFileSync(new URL(second), "utf8")).not.toContain("first.html");
  await page.evaluate(() => localStorage.clear());
  await openFile(page, second);
  await expectRunning(page, 2);
});

test("the served page fetches the file only on demand, and says if it gets something else", async ({ page }) => {
  expect(readFileSync("dist/files.json", "utf8")).not.toContain(PACKED_FILE);

  await page.route(`**/${PACKED_FILE}`, (route) => route.fulfill({ body: "Please log in." }));
  await open(page);
  await choose(page, "Save", "Whole playground");
  await button(page, "Download the HTML file").click();
  await expect(page.locator(".share")).toContainText("could not be fetched");
});

test("a teacher's new lesson is offered as a file, and nothing as a link", async ({ page }) => {
  await openFile(page, `${PLAIN_FILE}#playground`);
  await button(page, "Lessons").click();
  await expect(button(page, "Make a lesson")).toBeVisible();
  await expect(button(page, "Copy a link")).toHaveCount(0);

  await button(page, "Make a lesson").click();
  await button(page, "It begins here").click();
  await type(page, "docker service scale web-alb=6");
  await button(page, "Choose the goals").click();
  await page.getByLabel("Title").fill("Two more");
  await page.getByLabel("Exercise: what has to be achieved").fill("Run six replicas.");
  await expect(button(page, "Copy a link")).toHaveCount(0);

  await openFile(page, await download(page, "lesson.html"));
  await expect(page.locator(".lesson")).toContainText("Run six replicas.");
});

test.describe("values stay out of the storage that local files share", () => {
  const notice = (page: Page) => page.getByText("This work is lost when you close or reload the tab.");

  test("in a work, which the tab keeps and Share replaces", async ({ page }) => {
    await openFile(page, `${PLAIN_FILE}#playground`);
    await type(page, CREATE_WEB_WITH_TOKEN);
    await expect(notice(page)).toContainText("TOKEN");

    // Storing another work must not take the first one along.
    await page.getByRole("combobox", { name: "Scenario" }).selectOption("node-lost");
    await expect(page).toHaveURL(/#node-lost$/);
    await type(page, "docker network create -d overlay harmless");
    await expect.poll(() => storage(page)).toContain("harmless");
    expect(await storage(page)).not.toContain("hunter2");

    await page.goBack();
    await expectRunning(page, 2);
    await button(page, "Share").click();
    await expect(page.locator(".share")).toContainText("Placeholders stand for the secret values of TOKEN.");
    await openFile(page, await download(page, "values.html", "Download it with the values"));
    await expectRunning(page, 2);
    await expect(page.getByText("This was shared with you.")).toBeVisible();
  });

  test("in the command of a service", async ({ page }) => {
    await openFile(page, `${PLAIN_FILE}#playground`);
    await type(page, "docker service create --detach --name cache redis --requirepass hunter2");
    await expect(notice(page)).toContainText("--requirepass");
    expect(await storage(page)).not.toContain("hunter2");

    await button(page, "Share").click();
    await expect(page.locator(".share")).toContainText("Placeholders stand for the secret values of --requirepass.");
  });

  test("in a pasted stack", async ({ page }) => {
    await openFile(page, PLAIN_FILE);
    await paste(page, "services:\n  db:\n    image: redis\n    environment:\n      token: hunter2\n");
    await expect(notice(page)).toBeVisible();
    expect(await storage(page)).not.toContain("hunter2");

    await button(page, "Watch it run").click();
    await expectRunning(page, 1);
    await button(page, "Share").click();
    const sharedFile = await download(page, "stack.html");

    await page.reload();
    await expect(page.getByText("Your latest changes were not kept.")).toBeVisible();

    await openFile(page, sharedFile);
    await expect(page.locator(".review").getByRole("button", { pressed: true })).toHaveText("Cluster");
  });

  test("in an edit that is not saved", async ({ page }) => {
    await openFile(page, `${PLAIN_FILE}#playground`);
    await type(page, "vi app.env");
    const editor = page.getByRole("textbox", { name: "app.env" });
    await editor.fill("harmless");
    await expect.poll(() => storage(page)).toContain("harmless");

    await editor.fill("TOKEN=hunter2");
    await expect.poll(() => storage(page)).not.toContain("harmless");
    expect(await storage(page)).not.toContain("hunter2");
  });

  test("in a lesson, which still counts as solved", async ({ page }) => {
    await openFile(page, `${PLAIN_FILE}#lesson=first-service`);
    await type(page, CREATE_WEB_WITH_TOKEN);
    await expect(notice(page)).toBeVisible();

    const progress = () => page.evaluate(() => localStorage.getItem("swarmlab.lessons"));
    await expect.poll(progress).toContain('"solved":["first-service"]');
    expect(await storage(page)).not.toContain("hunter2");
  });
});

test("index.html, opened as a file, leads to the single file", async ({ context }) => {
  // This tab is not watched: the browser rightly complains that it may not load the scripts.
  const page = await context.newPage();
  await page.goto(pathToFileURL("dist/index.html").href);
  await expect(page.getByText("This page needs a web server.")).toBeVisible();

  await page.getByRole("link", { name: PACKED_FILE }).first().click();
  await expect(state(page)).toHaveAttribute("data-ready", "true");
});
