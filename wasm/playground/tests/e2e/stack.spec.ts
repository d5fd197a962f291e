/** A user's own stack file, with the findings of `swarmlab lint` at its lines and the search behind "Break it". */
import { expect, test, type Page } from "@playwright/test";
import { BLOG, SHOP } from "../blog";
import { paste } from "./bring";
import { halted, happened, open, violations, watch } from "./page";

watch(test);
test.use({ viewport: { width: 1280, height: 720 }, storageState: { cookies: [], origins: [] } });

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const checked = (page: Page) =>
  expect(page.locator(".review")).toHaveAttribute("aria-busy", "false", { timeout: 120_000 });
const editor = (page: Page) => page.getByRole("textbox", { name: "app.yml" });

async function breakIt(page: Page) {
  await page.locator(".review").getByRole("button", { name: "Break it" }).click();
  await checked(page);
}

test("an embedded stack opens with its tasks", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  await paste(page, BLOG);
  await checked(page);
  await button(page, "Share").click();
  await expect(page.locator(".share").getByRole("status")).toContainText("The link");

  const link = await page.evaluate(() => navigator.clipboard.readText());
  await page.goto(link.replace("#", "?embed#"));
  await expect(page.locator(".task.running").first()).toBeVisible();
});

test("on a phone, the table of Break it is not cut off", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 720 });
  await open(page);
  await paste(page, BLOG);
  await checked(page);
  await breakIt(page);

  const table = page.locator(".review .services");
  await expect(table.getByRole("cell").first()).toBeVisible();
  expect(await table.evaluate((box) => box.scrollWidth - box.clientWidth)).toBe(0);
});

test("mistakes are counted, and a fix shows its lines before and after it is applied", async ({ page }) => {
  await open(page);
  await paste(page, SHOP);
  await checked(page);
  await expect(page.locator(".sentence")).toHaveText(/^\s*1 mistake and \d warnings\./);
  await expect(page.locator(".findings")).toHaveCount(0);
  const first = page.locator(".lint > li").first();
  await expect(first).toContainText(/line 44\s+db .*empty volume/);
  await expect(first.locator("ins").last()).toContainText("node.labels.");
  expect(await violations(page)).toEqual([]);

  await button(page, "Apply the fix").click();
  await expect(page.locator(".cm-line.changed", { hasText: "constraints" })).toBeInViewport();
  await expect(page.locator(".applied ins").last()).toContainText("node.labels.");
  await expect(page.locator(".sentence")).toContainText("No mistakes");
  expect(await violations(page)).toEqual([]);
  await page.keyboard.press("Control+z");
  await expect(page.locator(".sentence")).toContainText("1 mistake");
  await expect(page.locator(".applied, .cm-line.changed")).toHaveCount(0);
});

test("Break it has one row for each service, ordered by harm", async ({ page }) => {
  await open(page);
  await paste(page, SHOP);
  await breakIt(page);
  await expect(page.locator(".sentence")).toContainText(/\d+ findings/);
  const rows = await page.locator(".findings > li > .told > .what").allInnerTexts();
  const services = rows.map((text) => /app_([a-z]+)/.exec(text)?.[1]);
  expect(services[0]).toBe("db");
  expect(services.slice(1, 3).sort()).toEqual(["cache", "proxy"]);
  expect(services.slice(3).sort()).toEqual(["api", "worker"]);
  const worst = page.locator(".findings > li").first();
  await expect(worst).toContainText("Tested fix: pin app_db");
  await expect(worst).not.toContainText(/app_proxy|only have missed/);

  const table = page.getByRole("region", { name: "What becomes of each service" });
  await expect(table.getByRole("rowheader")).toHaveCount(5);
  await expect(table.getByRole("columnheader", { name: "a node reboots" })).toBeVisible();
  await expect(table.getByRole("row", { name: /^app_db/ })).toContainText(/down \d+s.*left behind/s);
});

test("the loss of data comes first, is played, and is fixed in the text", async ({ page }) => {
  await open(page);
  await paste(page, BLOG);
  await breakIt(page);
  const worst = page.locator(".findings .told").first();
  await expect(worst).toContainText("app_data");
  await expect(page.locator(".cm-lintRange", { hasText: "volumes" }).first()).toBeVisible();
  await expect(page.locator(".review")).not.toContainText(/web-alb|No such image|already in use/);
  await expect(page.locator(".review")).toContainText(/Assumed: the cluster .*3 managers and 2 workers/);
  await expect(page.locator(".review")).not.toContainText(/--against|--image-size|--runs/);
  expect(await violations(page)).toEqual([]);

  await worst.getByRole("button", { name: "Watch" }).click();
  // The failure strikes services that run, and few stops lead to its harm.
  await expect(page.locator(".column")).toHaveCount(2);
  await halted(page);
  await expect(page.locator(".column").first().locator(".task:not(.running)")).toHaveCount(0);
  expect(await violations(page)).toEqual([]);
  for (let pressCount = 0; !/left the data/.test(await happened(page).innerText()); pressCount += 1) {
    expect(pressCount).toBeLessThan(4);
    await button(page, "Go on").click();
    await halted(page);
  }

  await button(page, "What else breaks it").click();
  await worst.getByText("Tested fix:").click();
  await worst.getByRole("button", { name: "Apply the fix" }).click();
  await expect(editor(page)).toContainText(/# keep this.*constraints/s);
  await expect(page.locator(".review")).toContainText("On a first deployment");
  await checked(page);
  await expect(page.locator(".findings")).not.toContainText("empty volume");
  await expect.poll(() => page.evaluate(() => localStorage.getItem("swarmlab.works"))).toContain("constraints");
  await page.reload();
  await expect(editor(page)).toContainText("constraints");
});

test("a mistake is marked at its line, and the findings follow the edit", async ({ page }) => {
  await open(page);
  await paste(page, "services:\n  web:\n    image: nginx\n    replicas: 2");
  await expect(page.locator(".lint > li")).toHaveText([/line 4.*replicas/s]);
  await expect(page.locator(".cm-lintRange-error").first()).toContainText("replicas");
  await editor(page).press("Control+End");
  await page.keyboard.press("Shift+Home");
  await page.keyboard.press("Backspace");
  await expect(page.locator(".sentence")).toContainText("No mistakes");
});

test("a finding without a fix says what was tried, and does not advise it", async ({ page }) => {
  await open(page);
  await paste(
    page,
    "services:\n  db:\n    image: postgres:16\n    environment: {POSTGRES_PASSWORD: abc}\n" +
      "    volumes: [./data:/var/lib/postgresql/data]\n    deploy:\n      replicas: 2\n" +
      "      update_config: {order: start-first}\n      placement: {constraints: [node.hostname==db1]}\n",
  );
  await breakIt(page);
  const finding = page.locator(".findings .told", { hasText: "is a database" });
  await expect(finding).toContainText(/No fix was found\.\s+Tried: scale app_db down to 1/);
  await expect(finding).not.toContainText("Not tested:");
});
