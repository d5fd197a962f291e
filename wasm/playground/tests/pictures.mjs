// Takes the pictures of the manual from the built page: node tests/pictures.mjs [NAME]...
// With names, it takes only the pictures whose names start with one of them, such as `tutorial`.
import { chromium } from "@playwright/test";
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { preview } from "vite";

const wanted = process.argv.slice(2);
const server = await preview({ preview: { host: "127.0.0.1", port: 0 } });
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM });

async function take(name, fragment, prepare) {
  if (wanted.length > 0 && !wanted.some((start) => name.startsWith(start))) return;

  const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, serviceWorkers: "block" });
  await page.goto(server.resolvedUrls.local[0] + fragment);
  await page.locator(".page[data-known=true]").waitFor();
  await prepare(page);
  await page.mouse.move(0, 0);
  // Verdicts and arrows appear in turns.
  await page.waitForTimeout(2_500);
  await page.screenshot({ path: `../../docs/images/${name}.png` });
  await page.close();
  console.log(`docs/images/${name}.png`);
}

async function press(page, button) {
  await button.click();
  await page.locator(".page[data-busy=false]").waitFor();
}

await take("playground", "", async (page) => {
  for (const name of ["Go on", "Go on", "Drain swarm-worker2"]) await press(page, page.getByRole("button", { name }));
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

const tutorial = readFileSync("../../docs/tutorials/class-experiment.md", "utf8");
const racks = /<!-- create: racks.yaml -->\n```yaml\n(.*?)```/s.exec(tutorial)[1];
const typedInto = (field) => new RegExp(`^\\|.*${field}.*\\| \`(.*)\` \\|$`, "m").exec(tutorial)[1];

const button = (page, name) => page.getByRole("button", { name, exact: true });
const counted = (page) => page.locator("strong.answer").nth(2).waitFor({ timeout: 120_000 });

async function choose(page, opener, ...items) {
  await button(page, opener).click();
  for (const name of items)
    await press(page, page.getByRole("menuitem", { name }).or(page.getByRole("menuitemcheckbox", { name })));
}

async function cutPower(page) {
  await press(page, button(page, "Free play"));
  await choose(page, "What to do with swarm-worker2", "Cut its power");
  await button(page, "Go on").waitFor();
}

async function compareVariants(page) {
  await press(page, button(page, "Free play"));
  await page.evaluate((text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], "racks.yaml"));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, racks);
  await page.locator(".sentence", { hasText: "started on a1, a2" }).waitFor();

  await choose(page, "Change web", "What if…", "web is spread by rack: from the start");
  await button(page, "+ Variant").click();
  await page.getByLabel("Changes of your own").fill("web.replicas=3");
  await press(page, button(page, "Add"));
  await counted(page);
}

async function askTheClass(page) {
  await compareVariants(page);
  await choose(page, "Change the experiment", "Change the question and the notes");
  await button(page, "+ Note").click();
  await page.getByLabel("Time in seconds", { exact: true }).fill("10");
  await page.getByLabel("Text", { exact: true }).fill(typedInto("note"));
  for (const field of ["Title", "Question", "Topics", "Conclusion"])
    await page.getByLabel(new RegExp(`^${field}`)).fill(typedInto(field));
  await press(page, button(page, "Apply"));
  await counted(page);
  await choose(page, "Change the experiment", "Hide outcomes");
}

async function revealInTheFile(page) {
  await askTheClass(page);
  await choose(page, "Save", "Whole playground, as one HTML file");
  const downloaded = page.waitForEvent("download");
  await button(page, "Download the HTML file").click();

  // The browser opens the download as a page only if its name ends in .html.
  const download = await downloaded;
  const path = `${await download.path()}.html`;
  await download.saveAs(path);
  await page.goto(pathToFileURL(path).href);
  await press(page, button(page, "Reveal"));
  await counted(page);
  await page.locator(".sentence", { hasText: typedInto("note") }).waitFor();
}

await take("tutorial-crash", "", cutPower);
await take("tutorial-variants", "", compareVariants);
await take("tutorial-guess", "", askTheClass);
await take("tutorial-reveal", "", revealInTheFile);

await browser.close();
await server.close();
