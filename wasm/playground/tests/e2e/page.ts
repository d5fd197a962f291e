/** Helpers to use the page in a test. */
import { expect, type Page, type TestType } from "@playwright/test";
import axe from "axe-core";
import { unpack, type Shared } from "../../src/works/share";
import type { Work } from "../../src/works/works";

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

/** Matches the page while no line is on its way, the run is computed, and the picture has caught up with the clock. */
export const SETTLED = ".page[data-ready=true][data-busy=false][data-known=true][data-drawn=true]";

/** Looks for an element in every animation frame. Playwright's own waits back off to half a second and more. */
async function appearance(page: Page, selector: string) {
  await page.waitForFunction((wanted) => document.querySelector(wanted) !== null, selector, { timeout: 30_000 });
}

/** Waits until the page may be read once, without polling. */
export const settled = (page: Page) => appearance(page, SETTLED);

/** Waits until the clock has stopped by itself, and the picture shows that moment. */
export const halted = (page: Page) => appearance(page, `${SETTLED}[data-playing=false]`);

/** Waits until the page has taken all that was typed, clicked or dropped. */
export const idle = (page: Page) => appearance(page, ".page[data-busy=false]");

export async function open(page: Page, address = "") {
  await page.goto(`./${address}`);
  await settled(page);
}

export async function pause(page: Page) {
  await expect(async () => {
    if ((await state(page).getAttribute("data-playing")) === "true") {
      await page.getByRole("button", { name: "Pause", exact: true }).click({ timeout: 1000 });
    }
    await expect(state(page)).toHaveAttribute("data-playing", "false", { timeout: 1000 });
  }).toPass();
  await settled(page);
}

export const line = (page: Page) => page.getByLabel("A line for the console");

export async function type(page: Page, text: string) {
  await openDrawer(page);
  await line(page).fill(text);
  await line(page).press("Enter");
  await expect(line(page)).toHaveValue("");
  await idle(page);
}

export const sheet = (page: Page) => page.locator(".sheet");
export const remarks = (page: Page) => page.locator(".remarks:visible");

/** A phone shows the sheet and the console only after More. */
async function openDrawer(page: Page) {
  const more = page.locator(".narrator .drawer[aria-expanded=false]");
  if (await more.isVisible()) await more.click();
}

/** Presses a link at the foot of the sheet. */
export async function showSheet(page: Page, name: string) {
  await openDrawer(page);
  await page.getByRole("navigation").getByRole("button", { name, exact: true }).click();
}

/** Unfolds the reasons and all notices. */
export async function askWhy(page: Page) {
  await openDrawer(page);
  await remarks(page).locator(".unfold").click();
}

/** Opens a menu, and follows some of its items. */
export async function choose(page: Page, opener: string, ...items: (string | RegExp)[]) {
  await page.getByRole("button", { name: opener, exact: true }).first().click();
  for (const name of items)
    await page.getByRole("menuitem", { name }).or(page.getByRole("menuitemcheckbox", { name })).click();
  await idle(page);
}

export const selectService = (page: Page, name: string) =>
  page.locator(".services").getByRole("button", { name, exact: true }).click();

/** The tab of a file, also while the sheet shows something else. */
export const fileTab = (page: Page, name: string | RegExp) => page.getByRole("tab", { name, includeHidden: true });

/** The parts of the pictures that leave their box, and the cards that cover each other. */
export const misplaced = (page: Page) =>
  page.locator(".stage").evaluateAll(async (stages) => {
    // A picture learns the new size of its box at the end of the next animation frame.
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));

    return stages.flatMap((stage) => {
      const room = stage.getBoundingClientRect();
      const isOutside = (box: DOMRect) =>
        Math.max(room.left - box.left, room.top - box.top, box.right - room.right, box.bottom - room.bottom) > 1;
      const covers = (a: DOMRect, b: DOMRect) => a.right > b.x && b.right > a.x && a.bottom > b.y && b.bottom > a.y;

      const cards = [...stage.querySelectorAll(".card")];
      const parts = [
        ...stage.querySelectorAll(".card, .task, .stamp, .badge, .tally, .client, .slots, .messages > span"),
      ];
      if (cards.length === 0) return "no cards";
      return [
        ...parts.filter((part) => isOutside(part.getBoundingClientRect())),
        ...cards.filter((a) =>
          cards.some((b) => a !== b && covers(a.getBoundingClientRect(), b.getBoundingClientRect())),
        ),
      ].map((part) => part.textContent);
    });
  });

/** The texts that have fewer pixels on the screen than `sizeMin`. */
export const smallTexts = (page: Page, sizeMin = 12) =>
  page.locator(".page *").evaluateAll((elements, least) => {
    const hasText = (element: Element) =>
      [...element.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.textContent?.trim());
    const sizeOf = (element: Element) =>
      parseFloat(getComputedStyle(element).fontSize) *
      element.currentCSSZoom *
      Number(element.closest<HTMLElement>(".picture")?.style.scale ?? 1);

    return elements
      .filter(
        (element) =>
          hasText(element) &&
          element.checkVisibility() &&
          !element.closest(".hidden") &&
          sizeOf(element) < least - 0.01,
      )
      .map((element) => element.outerHTML.slice(0, 100));
  }, sizeMin);

export async function seek(page: Page, seconds: number) {
  // The slider reaches only as far as the run is computed.
  await settled(page);
  await page
    .locator(".time")
    .getByRole("slider")
    .fill(String(seconds * 1e9));
  await settled(page);
  await expect(state(page)).toHaveAttribute("data-at", String(seconds * 1e9));
}

/** What axe-core finds with some of its rules, or by default with all. */
export async function violations(page: Page, rules?: string[]): Promise<string[]> {
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(axe.source);
  return page.evaluate(async (runOnly) => {
    const found = await (globalThis as unknown as { axe: typeof axe }).axe.run(document, {
      resultTypes: ["violations"],
      ...(runOnly && { runOnly }),
    });
    return found.violations.map((one) => `${one.id}: ${one.nodes.map((node) => node.html).join("; ")}`);
  }, rules);
}

/** The rules of axe-core that depend on colours, which are all that a theme changes. */
const COLOR_RULES = ["color-contrast", "link-in-text-block"];

/** Expects axe-core to find nothing in either theme. Loading the page takes longer than both checks. */
export async function expectAccessible(page: Page) {
  await page.emulateMedia({ colorScheme: "dark" });
  await expect.poll(() => violations(page, COLOR_RULES), "dark").toEqual([]);

  await page.emulateMedia({ colorScheme: "light" });
  await expect.poll(() => violations(page), "light").toEqual([]);
}

export const happened = (page: Page) => page.locator(".happened");

/** Presses the one key until the narrator says something. A second press skips a wait. */
export async function goOnTo(page: Page, text: RegExp) {
  // The sentence is read and the key pressed in one turn of the page, so that no stop is passed unseen.
  await page.waitForFunction(
    ({ source, flags, selector }) => {
      // The key acts on the clock. While the sentence trails that, a press would pass the stop that is about to be shown.
      if (!document.querySelector(selector)) return false;

      const sentence = document.querySelector<HTMLElement>(".happened")?.innerText ?? "";
      if (new RegExp(source, flags).test(sentence)) return true;

      document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }));
      return false;
    },
    { source: text.source, flags: text.flags, selector: SETTLED },
    { timeout: 60_000 },
  );
}

/** Makes every answer of a worker come late, so that the page has to wait for it on any machine. */
export const delayWorkers = (page: Page, delayMs = 50) =>
  page.addInitScript((ms) => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message: unknown) {
      setTimeout(() => postMessage.call(this, message), ms);
    };
  }, delayMs);

/** Waits until all runs of an experiment are counted, and the columns play the one that the core has chosen. */
export async function counted(page: Page) {
  await expect(page.locator(".board")).toHaveAttribute("data-counted", "true", { timeout: 120_000 });
  await settled(page);
}

/** Asks for the answers that an experiment still holds back. */
export async function reveal(page: Page) {
  await settled(page);
  const guesses = page.locator("button.answer");
  while ((await guesses.count()) > 0) await guesses.first().click();
}

/** Reads on in the first minute, up to one of its steps, and takes that. */
export async function takeStep(page: Page, label: string) {
  const main = page.locator(".narrator .primary");
  await expect(async () => {
    if ((await main.innerText()) !== label) await main.click();
    expect(await main.innerText()).toBe(label);
  }).toPass({ intervals: [100] });
  await main.click();
  await idle(page);
}

/** The works in the browser's storage. */
export const storedWorks = (page: Page) =>
  page.evaluate(() => JSON.parse(localStorage.getItem("swarmlab.works") ?? "[]") as Work[]);

/** Waits until the browser would no longer ask before the page is left. */
export const saved = (page: Page) =>
  page.waitForFunction(() => dispatchEvent(new Event("beforeunload", { cancelable: true })));

/** What the link holds that Share has copied. */
export async function copiedLink(page: Page): Promise<Shared> {
  await expect(page.locator(".share").getByRole("status")).toContainText("The link");
  const address = await page.evaluate(() => navigator.clipboard.readText());
  const shared = await unpack(new URL(address).hash.slice(1));
  if (!shared) throw new Error(`no link: ${address}`);
  return shared;
}
