/** Helpers to use the page in a test. */
import { expect, type Page, type TestType } from "@playwright/test";
import axe from "axe-core";

/** Errors and warnings of the browser fail the test. */
export function watch(test: TestType<{ page: Page }, object>) {
  const complaints = new WeakMap<Page, string[]>();
  test.beforeEach(({ page }) => {
    const heard: string[] = [];
    complaints.set(page, heard);
    page.on("console", (message) => {
      if (message.text().endsWith("blocked by Playwright")) return;
      if (message.type() === "error" || message.type() === "warning") heard.push(message.text());
    });
    page.on("pageerror", (error) => heard.push(error.message));
    page.on("request", (request) => {
      const { hostname, protocol } = new URL(request.url());
      if (protocol.startsWith("http") && hostname !== "127.0.0.1") heard.push(request.url());
    });
  });
  test.afterEach(({ page }) => {
    expect(complaints.get(page)).toEqual([]);
  });
}

/** The element with the state of the page, so that tests need no fixed delays. */
export const state = (page: Page) => page.locator(".page");

export async function open(page: Page, address = "") {
  await page.goto(`./${address}`);
  await expect(state(page)).toHaveAttribute("data-ready", "true");
  await expect(state(page)).toHaveAttribute("data-known", "true");
}

export async function pause(page: Page) {
  await expect(async () => {
    if ((await state(page).getAttribute("data-playing")) === "true") {
      await page.getByRole("button", { name: "Pause", exact: true }).click({ timeout: 1000 });
    }
    await expect(state(page)).toHaveAttribute("data-playing", "false", { timeout: 1000 });
  }).toPass();
}

export const line = (page: Page) => page.getByLabel("A line for the console");

export async function type(page: Page, text: string) {
  if (!(await line(page).isVisible())) await page.getByRole("tab", { name: "Console" }).click();
  await line(page).fill(text);
  await line(page).press("Enter");
  await expect(line(page)).toHaveValue("");
  await expect(state(page)).toHaveAttribute("data-busy", "false");
}

export async function seek(page: Page, seconds: number) {
  await page
    .locator(".time")
    .getByRole("slider")
    .fill(String(seconds * 1e9));
  await expect(state(page)).toHaveAttribute("data-at", String(seconds * 1e9));
}

/** Everything that axe-core finds. */
export async function violations(page: Page): Promise<string[]> {
  await page.evaluate(axe.source);
  return page.evaluate(async () => {
    const found = await (globalThis as unknown as { axe: typeof axe }).axe.run(document);
    return found.violations.map((one) => `${one.id}: ${one.nodes.map((node) => node.html).join("; ")}`);
  });
}

export const happened = (page: Page) => page.locator(".happened");

/** Presses the one key until the narrator says something. A second press skips a wait. */
export async function goOnTo(page: Page, text: RegExp) {
  await expect(async () => {
    if (!text.test(await happened(page).innerText())) await page.keyboard.press("ArrowRight");
    await expect(happened(page)).toContainText(text, { timeout: 500 });
  }).toPass({ intervals: [0], timeout: 60_000 });
}
