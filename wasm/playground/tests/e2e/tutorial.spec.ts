/** The tutorial of the manual: its clicks work, and the page shows what it promises. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { drop } from "./bring";
import { choose, open, settled, SETTLED, state, type, watch } from "./page";

watch(test);
// The reader comes for the first time, so the clock waits at each stop.
test.use({ storageState: { cookies: [], origins: [] } });

const TUTORIAL = readFileSync("../../docs/tutorials/class-experiment.md", "utf8");
const COUNTING = { timeout: 120_000 };

function quoted(pattern: RegExp): string {
  const text = pattern.exec(TUTORIAL)?.[1];
  if (text === undefined) throw new Error(`The tutorial does not match ${pattern}.`);
  return text;
}

/** Returns what the tutorial's table says to type into a field. */
const typedInto = (field: string) => quoted(new RegExp(`^\\|.*${field}.*\\| \`(.*)\` \\|$`, "m"));

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const sentence = (page: Page) => page.locator(".sentence");
const answers = (page: Page) => page.locator("strong.answer");

/** Presses Go on, and waits for the clock to rest at the next stop. */
async function goOn(page: Page) {
  const before = await state(page).getAttribute("data-at");
  await button(page, "Go on").click();
  await expect(
    page.locator(`${SETTLED}[data-playing=false]:is(:not([data-at="${before}"]), :has(.conclusion))`),
  ).toBeVisible();
}

test("the tutorial leads from a first visit to a file for a class", async ({ page }) => {
  test.slow();

  await test.step("break a swarm", async () => {
    await open(page);
    await button(page, "Free play").click();
    await choose(page, "What to do with swarm-worker2", "Cut its power");
    await expect(sentence(page)).toContainText("swarm-worker2 lost power");
    await expect(page.getByRole("button", { name: /^web-alb\.\d was running$/ })).toHaveCount(2);
    await expect(page.getByRole("img", { name: "4 reported as running" })).toBeVisible();
    await expect(page.getByText(/heartbeat timeout/)).toBeVisible();

    await goOn(page);
    await expect(sentence(page)).toContainText("marked it as down");
    await goOn(page);
    await expect(sentence(page)).toContainText(/assigned the new tasks .* to swarm-worker1/);
    await button(page, "Go on").click();
    await expect(sentence(page)).toContainText("started on swarm-worker1");
  });

  await test.step("describe your own swarm", async () => {
    await drop(page, { "racks.yaml": quoted(/<!-- create: racks.yaml -->\n```yaml\n(.*?)```/s) });
    await expect(page.getByRole("group", { name: /^rack [ab]$/ })).toHaveCount(2);
    await expect(sentence(page)).toContainText("started on a1, a2");
  });

  await test.step("compare variants", async () => {
    await choose(page, "Change web", "What if…", "web is spread by rack: from the start");
    await expect(page.locator(".column")).toHaveCount(2);
    await button(page, "+ Variant").click();
    await page.getByLabel("Changes of your own").fill("web.replicas=3");
    await button(page, "Add").click();

    const odds = quoted(/`web` is down (in \d+ of 100 runs)/);
    await expect(answers(page)).toHaveText(
      [new RegExp(`web is down for about \\S+ ${odds}`), /web stays up/, /web stays up/],
      COUNTING,
    );
  });

  await test.step("write the texts, and hide the outcomes", async () => {
    await choose(page, "Change the experiment", "Change the question and the notes");
    await button(page, "+ Note").click();
    await page.getByLabel("Time in seconds", { exact: true }).fill("10");
    await page.getByLabel("Text", { exact: true }).fill(typedInto("note"));
    for (const field of ["Title", "Question", "Topics of the answers", "Conclusion"])
      await page.getByLabel(new RegExp(`^${field}`)).fill(typedInto(field));
    await button(page, "Apply").click();
    await expect(answers(page).last()).toHaveText(/web stays up\.\s*$/, COUNTING);

    await choose(page, "Change the experiment", "Hide outcomes");
    await expect(page.getByText("Your guess?")).toHaveCount(3);
  });

  await test.step("hand it out", async () => {
    await choose(page, "Save", "Whole playground, as one HTML file");
    const downloaded = page.waitForEvent("download");
    await button(page, "Download the HTML file").click();
    const download = await downloaded;
    expect(download.suggestedFilename()).toBe("swarmlab.html");

    const path = test.info().outputPath("swarmlab.html");
    await download.saveAs(path);
    await page.context().setOffline(true);
    await page.goto(pathToFileURL(path).href);
    await settled(page);
  });

  await test.step("see what a student sees", async () => {
    await expect(sentence(page)).toHaveText(typedInto("Question"));
    await expect(page.getByText("Your guess?")).toHaveCount(3);
    await button(page, "Reveal").click();
    await expect(sentence(page)).toContainText(typedInto("note"));
    await expect(answers(page)).toHaveCount(3, COUNTING);

    await page.getByLabel("Speed").selectOption("60");
    while ((await page.locator(".conclusion").count()) === 0) await goOn(page);
    await expect(page.locator(".conclusion")).toHaveText(typedInto("Conclusion"));

    await page.getByRole("button", { name: quoted(/\*\*(fine \d+%)\*\*/) }).click();
    await expect(button(page, "Play the file’s run")).toBeVisible();
    await type(page, "docker service ps web");
    await expect(page.getByRole("log")).toContainText("DESIRED STATE");
    await expect(page.getByText("A typed line goes to the file’s own run")).toBeVisible();
  });
});
