/** Playwright hides scrollbars, and only a file of its own can start a browser that shows them. */
import { expect, test, type Page } from "@playwright/test";
import config from "../../playwright.config";
import { open, watch } from "./page";

watch(test);
test.use({
  viewport: { width: 1366, height: 657 },
  launchOptions: { ...config.use?.launchOptions, ignoreDefaultArgs: ["--hide-scrollbars"] },
});

/** Puts ever more words into a box, and returns the lengths at which it scrolls without need, or hides a line. */
const misfits = (page: Page, selector: string) =>
  page
    .locator(selector)
    .first()
    .evaluate(async (box: HTMLElement) => {
      const text = document.createElement("div");
      box.replaceChildren(text);

      const lengths: number[] = [];
      for (let length = 1; length < 90; length += 1) {
        text.textContent = "a task ".repeat(length);
        await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));

        const hasScrollbar = box.offsetWidth > box.clientWidth;
        const isSmallest = getComputedStyle(box).fontSize === "13px";
        if (hasScrollbar ? !isSmallest : box.scrollHeight > box.clientHeight + 1) lengths.push(length);
      }
      return lengths;
    });

test("the sentence scrolls only when its letters can shrink no more", async ({ page }) => {
  await open(page, "#what-if-a-node-dies@1");
  for (const height of [657, 640, 620]) {
    await page.setViewportSize({ width: 1366, height });
    expect(await misfits(page, ".sentence")).toEqual([]);
  }
});
