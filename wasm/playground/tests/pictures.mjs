// Takes the pictures of the manual from the built page: node tests/pictures.mjs
import { chromium } from "@playwright/test";
import { preview } from "vite";

const server = await preview({ preview: { host: "127.0.0.1", port: 0 } });
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM });

async function take(name, fragment, prepare) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, serviceWorkers: "block" });
  await page.goto(server.resolvedUrls.local[0] + fragment);
  await page.locator(".page[data-known=true]").waitFor();
  await prepare(page);
  await page.mouse.move(0, 0);
  // Verdicts and arrows appear in turns.
  await page.waitForTimeout(2_500);
  await page.screenshot({ path: `../../docs/images/${name}.png` });
  await page.close();
}

async function press(page, button) {
  await button.click();
  await page.locator(".page[data-busy=false]").waitFor();
}

await take("playground", "", async (page) => {
  await press(page, page.getByRole("button", { name: "Drain swarm-worker2" }));
  await page.locator(".page[data-playing=false][data-known=true]").waitFor();
  await press(page, page.getByRole("button", { name: "Go on" }));
  await page.locator(".messages i").first().waitFor();
  await page.locator(".messages i").last().waitFor({ state: "detached" });
});
await take("playground-dark", "#traffic-update-without-health-check@41.3", (page) =>
  page.emulateMedia({ colorScheme: "dark" }),
);
await take("page", "#page=course-day", async (page) => {
  const next = page.locator(".block.next");
  while (!(await next.innerText()).includes("service ps cache")) await press(page, next.locator(".go"));
  await page.locator(".page[data-playing=false]").waitFor();
  while (!(await page.locator(".in-batch.is-new").isVisible())) await page.keyboard.press(".", { delay: 300 });
  await page.getByRole("heading", { name: "A rolling update" }).evaluate((it) => it.scrollIntoView());
});
await take("experiment", "#what-if-two-managers-fail@60", (page) =>
  page.locator("strong.answer").first().waitFor({ timeout: 120_000 }),
);

await browser.close();
await server.close();
