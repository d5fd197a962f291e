/** A user's own stack file, with the findings of `swarmlab check` at its lines. */
import { expect, test, type Page } from "@playwright/test";
import { BLOG } from "../blog";
import { finish, paste } from "./bring";
import { open, violations, watch } from "./page";

watch(test);
test.use({ viewport: { width: 1280, height: 720 }, storageState: { cookies: [], origins: [] } });

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const checked = (page: Page) =>
  expect(page.locator(".review")).toHaveAttribute("aria-busy", "false", { timeout: 120_000 });
const editor = (page: Page) => page.getByRole("textbox", { name: "compose.yml" });

test("the loss of data comes first, is played, and is fixed in the text", async ({ page }) => {
  await open(page);
  await paste(page, BLOG);
  await checked(page);
  const worst = page.locator(".findings > li").first();
  await expect(worst).toContainText(/app_data.*compose\.yml:7/s);
  await expect(page.locator(".cm-lintRange", { hasText: "volumes" }).first()).toBeVisible();
  await expect(page.locator(".review")).not.toContainText(/web-alb|No such image|already in use/);
  await expect(page.locator(".review")).toContainText(/Assumed: the cluster .*3 managers and 2 workers/);
  await expect(page.locator(".review")).not.toContainText(/--against|--image-size|--runs/);
  expect(await violations(page)).toEqual([]);

  await worst.getByRole("button", { name: "Watch" }).click();
  await expect(page.locator(".review .watched")).toContainText(/Finding:.*finds an empty volume app_data/s);
  expect(await violations(page)).toEqual([]);
  await finish(page);
  await expect(page.locator(".thing.behind")).toBeVisible();

  await button(page, "Findings").click();
  await worst.getByRole("button", { name: "Apply the fix" }).click();
  await expect(editor(page)).toContainText(/# keep this.*constraints/s);
  await expect(page.locator(".review")).toContainText("On a first deployment");
  await checked(page);
  await expect(button(page, "compose.yml:7")).toHaveCount(0);
  await expect.poll(() => page.evaluate(() => localStorage.getItem("swarmlab.works"))).toContain("constraints");
  await page.reload();
  await expect(editor(page)).toContainText("constraints");
});

test("a mistake is marked at its line, and the findings follow the edit", async ({ page }) => {
  await open(page);
  await paste(page, "services:\n  web:\n    image: nginx\n    replicas: 2");
  await expect(page.getByRole("alert")).toContainText("replicas");
  await expect(page.locator(".cm-lintRange-error").first()).toContainText("replicas");
  await editor(page).press("Control+End");
  await page.keyboard.press("Shift+Home");
  await page.keyboard.press("Backspace");
  await expect(page.locator(".findings")).toContainText("app_web");
});

test("a finding without a fix says what was tried, and does not advise it", async ({ page }) => {
  await open(page);
  await paste(
    page,
    "services:\n  db:\n    image: postgres:16\n    environment: {POSTGRES_PASSWORD: abc}\n" +
      "    volumes: [./data:/var/lib/postgresql/data]\n    deploy:\n      replicas: 2\n",
  );
  await checked(page);
  const finding = page.locator(".findings > li", { hasText: "is a database" });
  await expect(finding).toContainText(/No fix was found\.\s+Tried: scale app_db down to 1/);
  await expect(finding).not.toContainText("Not tested:");
});
