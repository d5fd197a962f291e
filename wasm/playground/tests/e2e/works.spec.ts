/** A work is all of its files and nothing else, and files come in as the program reads them. */
import { expect, test, type Page } from "@playwright/test";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { ServiceTable } from "../../src/core";
import type { Named } from "../../src/works/files";
import { pack } from "../../src/works/share";
import { drop, dropFolder, paste } from "./bring";
import { choose, copiedLink, idle, open, saved, settled, storedWorks, type, violations, watch } from "./page";
import { askProgram } from "./program";

watch(test);
test.use({ permissions: ["clipboard-read", "clipboard-write"] });

const stackOf = (service: string, more = "") => `services:\n  ${service}:\n    image: nginx\n${more}`;
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const editor = (page: Page, name = "app.yml") => page.getByRole("textbox", { name, exact: true });
const table = (page: Page) => page.getByRole("region", { name: "What becomes of each service" });

async function checked(page: Page) {
  await expect(page.locator(".review")).toHaveAttribute("aria-busy", "false", { timeout: 120_000 });
  await idle(page);
}

async function breakIt(page: Page) {
  await page.locator(".review").getByRole("button", { name: "Break it" }).click();
  await checked(page);
}

async function append(page: Page, text: string) {
  await editor(page).press("Control+End");
  await page.keyboard.insertText(text);
  await expect.poll(async () => JSON.stringify(await storedWorks(page))).toContain(text);
}

async function download(page: Page) {
  const file = page.waitForEvent("download");
  await button(page, "Download").click();
  return readFileSync(await (await file).path(), "utf8");
}

test("an override, the owner's facts and the name of the file count", async ({ page }) => {
  await open(page);
  await drop(page, {
    "shop.prod.yml": "services:\n  web:\n    deploy:\n      replicas: ${COUNT}\n",
    "shop.yml": stackOf("web", "    deploy: {replicas: 1}\n"),
    ".swarmlab.yaml": "environment: {COUNT: 3}\n",
  });
  await breakIt(page);
  await expect(
    table(page)
      .getByRole("row", { name: /^shop_web/ })
      .getByRole("cell")
      .first(),
  ).toHaveText("3");
});

test("the table of dropped files is that of check", async ({ page }) => {
  const database = "  db:\n    image: redis\n    volumes: [data:/data]\nvolumes: {data: {}}\n";
  const files = {
    "shop.yml": stackOf("web", "    ports: ['80:80']\n") + database,
    "shop.prod.yml": "services:\n  web:\n    deploy:\n      replicas: ${COUNT}\n",
    ".swarmlab.yaml": "environment: {COUNT: 2}\n",
  };
  const report = askProgram<{ table: ServiceTable }>("check shop=shop.yml,shop.prod.yml --no-remedies", files);
  const expected = report.table.rows.flatMap(({ service, tasks, cells, data_message }) => [
    service,
    String(tasks),
    ...cells.map(({ message }) => message.text),
    data_message.text,
  ]);

  await open(page);
  await drop(page, files);
  await breakIt(page);

  expect(report.table.rows).toHaveLength(2);
  await expect(table(page).locator("tbody tr > *")).toHaveText(expected);
});

test("a folder opens with the stacks that it has", async ({ page }, info) => {
  const folder = info.outputPath("site");
  mkdirSync(`${folder}/blog`, { recursive: true });
  writeFileSync(`${folder}/compose.yml`, stackOf("proxy"));
  writeFileSync(`${folder}/blog/stack.yml`, stackOf("web"));
  await open(page);
  await dropFolder(page, folder);
  await expect(page).toHaveTitle(/Stack site \(proxy\), Stack blog \(web\)/);
});

test("what cannot be opened is told with its cause", async ({ page }) => {
  await open(page);
  await drop(page, { "cluster.json": "[]\n" });
  await expect(page.getByRole("alert")).toContainText("cluster.json was not imported, because its list is empty");

  await drop(page, { "typo.yml": 'version: "3"\nservice:\n  web:\n    image: nginx\n' });
  await expect(page.locator(".review")).toContainText(/service.* is not allowed/);

  await paste(page, "  services:\n    api:\n      image: nginx\n");
  await expect(page).toHaveTitle(/Stack app \(api\)/);
});

test("a database without a password is said not to run", async ({ page }) => {
  await open(page);
  await paste(page, "services:\n  db:\n    image: mysql:8\n");
  await breakIt(page);
  await expect(page.locator(".review")).toContainText("app_db does not run, even if nothing fails.");
});

test("the pin of a database is downloaded with the command for its label", async ({ page }) => {
  await open(page);
  await paste(
    page,
    "services:\n  db:\n    image: postgres:16\n    environment: {POSTGRES_PASSWORD: abc}\n" +
      "    volumes: [data:/var/lib/postgresql/data]\nvolumes:\n  data:\n",
  );
  await breakIt(page);
  const worst = page.locator(".findings .told").first();
  await worst.getByText("Tested fix:").click();
  await worst.getByRole("button", { name: "Apply the fix" }).click();
  expect(await download(page)).toMatch(/#.*docker node update --label-add[^]*constraints/);
});

test("a dropped secret file is added, and the stack file is kept", async ({ page }, info) => {
  const secret = info.outputPath("password.txt");
  writeFileSync(secret, "hunter2");
  await open(page);
  await paste(page, stackOf("web"));
  await checked(page);
  await dropFolder(page, secret);
  await expect(button(page, "password.txt")).toBeVisible();
  await checked(page);
  expect(await download(page)).toBe(stackOf("web"));
});

test("a dropped file that replaces one begins another work, and .env is said not to be read", async ({ page }) => {
  const override = (count: number) => `services:\n  web:\n    deploy: {replicas: ${count}}\n`;
  await open(page);
  await drop(page, {
    "shop.yml": stackOf("web", "    hostname: ${NAME}\n"),
    "shop.prod.yml": override(2),
    ".env": "NAME=a",
  });
  await expect(page.locator(".alerts")).toContainText("does not fill in variables from .env");
  await checked(page);
  await saved(page);

  await drop(page, { "shop.prod.yml": override(3), ".env": "NAME=b" });
  await checked(page);
  await saved(page);
  const works = (await storedWorks(page)).map(({ stack }) => (stack as Named[]).map(({ text }) => text).slice(1));
  expect(works).toEqual([
    [override(3), "NAME=b"],
    [override(2), "NAME=a"],
  ]);
});

test("a download keeps the line ends of the file", async ({ page }) => {
  const text = stackOf("web").replaceAll("\n", "\r\n");
  await open(page);
  await drop(page, { "app.yml": text });
  await append(page, "# mine");
  await page.keyboard.press("Enter");
  expect(await download(page)).toBe(`${text}# mine\r\n`);
});

test("two tabs that edit a refused stack keep both edits", async ({ page, context }) => {
  await open(page);
  await paste(page, stackOf("web", "    replicas: 2\n"));
  await checked(page);
  await saved(page);
  const other = await context.newPage();
  await open(other);
  await append(other, "# second");
  await page.bringToFront();
  await append(page, "# first");

  const texts = (await storedWorks(page)).map(({ stack }) => /# \w+/.exec(JSON.stringify(stack))?.[0]);
  expect(texts).toEqual(["# first", "# second"]);
});

test("an edit of a stack keeps what was typed in its cluster", async ({ page }) => {
  await open(page);
  await paste(page, stackOf("web"));
  await checked(page);
  await button(page, "Cluster").click();
  await type(page, "docker network create -d overlay mine");
  await saved(page);
  await button(page, "Findings").click();
  await append(page, "# later");
  await checked(page);
  await saved(page);
  expect((await storedWorks(page)).map(({ yaml }) => yaml.includes("overlay mine"))).toEqual([false, true]);
});

test("the link of a refused stack holds nothing of the stack before it", async ({ page }) => {
  await open(page);
  await paste(page, stackOf("first", "    environment: {DB_PASSWORD: hunter2hunter2}\n"));
  await checked(page);
  await paste(page, stackOf("second", "    replicas: 2\n"));
  await expect(page).toHaveTitle(/second/);
  await button(page, "Share").click();
  expect(JSON.stringify(await copiedLink(page))).not.toMatch(/first|DB_PASSWORD/);
  await saved(page);
  expect(JSON.stringify((await storedWorks(page))[0])).not.toMatch(/first|hunter2/);
});

test("works are told apart, renamed, deleted and brought back", async ({ page }) => {
  await open(page);
  for (const service of ["web", "web", "api"]) {
    await paste(page, stackOf(service));
    await checked(page);
    await saved(page);
  }
  await choose(page, "Menu", "Your works");
  const rows = page.getByRole("dialog").getByRole("listitem");
  await expect(rows.nth(0)).toHaveAccessibleName(/^Stack app \(api\)/);
  await expect(rows.nth(1)).toHaveAccessibleName(/^Stack app \(web\).* \(2\)$/);
  expect(await violations(page)).toEqual([]);

  await rows.nth(0).getByRole("textbox").fill("The API");
  await page.keyboard.press("Enter");
  for (const place of [1, 2]) await rows.nth(place).getByRole("button", { name: "Delete" }).click();
  await rows.nth(2).getByRole("button", { name: "Bring it back" }).click();
  await expect(rows.nth(2).getByRole("button", { name: "Delete" })).toBeVisible();
  await page.keyboard.press("Escape");

  await append(page, "# later");
  await checked(page);
  await saved(page);
  await page.reload();
  await expect(page).toHaveTitle(/^The API/);
  expect((await storedWorks(page)).map(({ name, title }) => name ?? title)).toEqual(["The API", "Stack app (web)"]);
});

test("an address that leads nowhere says why, and shows no other work", async ({ page }) => {
  await open(page);
  await type(page, "docker service create -d --name mine nginx");
  await saved(page);

  const link = await pack({ yaml: readFileSync("../../scenarios/node-lost.yaml", "utf8"), at: 0 });
  for (const [fragment, cause] of [
    [link.slice(0, -40), "incomplete or damaged"],
    ["node-lots", "no example, page or lesson at “#node-lots”"],
    [await pack({ yaml: "version: 1\nclutser: {}\n", at: 0 }), "clutser"],
  ] as const) {
    await page.goto(`./#${fragment}`);
    await expect(page.getByRole("alert")).toContainText(cause);
    await settled(page);
    await expect(page.locator(".services strong")).toHaveCount(0);
  }

  await page.goto(`./#${link}).`);
  await expect(page).toHaveTitle(/A node loses power/);
  await expect(page.getByRole("alert")).toHaveCount(0);
});
