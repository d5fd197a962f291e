/** Nothing is lost: not by another panel, another tab, a reload or a full store. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { pack } from "../../src/works/share";
import { open, showSheet, state, type, watch } from "./page";

watch(test);
// A reload goes through it.
test.use({ serviceWorkers: "allow" });

const stored = (page: Page, key = "works") =>
  page.evaluate((name) => localStorage.getItem(`swarmlab.${name}`) ?? "", key);
const verdict = (page: Page) => page.locator(".verdict");
const scenarios = (page: Page) => page.getByRole("combobox", { name: "Scenario" });

async function scale(page: Page, count: number) {
  await type(page, `docker service scale --detach web-alb=${count}`);
  await expect.poll(() => stored(page)).toContain(`web-alb=${count}`);
}

/** Leaves no room in the browser's store. */
const fill = (page: Page) =>
  page.evaluate(() => {
    for (let [size, text] = [1 << 23, ""]; size > 0; size >>= 1) {
      try {
        localStorage.setItem("other", text + "x".repeat(size));
        text += "x".repeat(size);
      } catch {
        // Half as much may fit.
      }
    }
  });

/** Whether the browser would ask before the page is left. */
const asks = (page: Page) => page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));

/** Works as the first release stored them. */
const works = (count: number) =>
  JSON.stringify(
    Array.from({ length: count }, (_, place) => ({
      id: count - place,
      title: `Work ${count - place}`,
      at: 0,
      yaml: `version: 1\ncluster: {managers: 1}\n#${"-".repeat(5000)}\n`,
    })),
  );

test("an unsaved edit of a file outlasts other panels and a reload", async ({ page }) => {
  await open(page);
  await type(page, "vi notes.txt");
  const editor = page.getByRole("textbox", { name: "notes.txt" });
  await editor.fill("half a thought");
  await showSheet(page, "Services");
  expect(await asks(page)).toBe(true);
  await showSheet(page, "File");
  await page.getByRole("tab", { name: "notes.txt •" }).click();
  await expect(editor).toHaveText("half a thought");
  await page.reload();
  await showSheet(page, "File");
  await page.getByRole("tab", { name: "notes.txt •" }).click();
  await page.getByRole("button", { name: "Save the file" }).click();
  await expect(page.getByRole("tab", { name: "notes.txt", exact: true })).toBeVisible();
  await editor.fill("a mistake");
  await page.getByRole("button", { name: "Discard" }).click();
  await expect(editor).toHaveText("half a thought");
  await expect.poll(() => asks(page)).toBe(false);
});

test("an edit of the scenario outlasts a reload and another scenario", async ({ page }) => {
  await open(page);
  const editor = page.getByRole("textbox", { name: "The scenario as YAML" });
  await showSheet(page, "File");
  await editor.press("Control+a");
  await editor.press("Delete");
  await page.keyboard.insertText("version: 1\ncluster: {managers: 5}\n");
  await expect(editor).toContainText("managers: 5");
  await page.reload();
  await showSheet(page, "File");
  await expect(editor).toContainText("managers: 5");
  await scenarios(page).selectOption("machines");
  await expect(editor).toContainText("Three machines");
  await page.getByRole("button", { name: "Bring it back" }).click();
  await page.getByRole("button", { name: /^Run/ }).click();
  await expect(page.getByRole("article")).toHaveCount(5);
  await expect.poll(() => asks(page)).toBe(false);
});

test("running the scenario again keeps the work with the typed lines", async ({ page }) => {
  await open(page);
  await scale(page, 7);
  await showSheet(page, "File");
  await page.getByRole("button", { name: /^Run/ }).click();
  await expect(page.getByRole("option", { name: /^One manager, two workers, / })).toHaveCount(2);
  expect(await stored(page)).toContain("web-alb=7");
});

test("two tabs that change the same work keep both results", async ({ page, context }) => {
  await open(page);
  await scale(page, 5);
  const other = await context.newPage();
  await open(other);
  await scale(other, 6);
  await page.bringToFront();
  await scale(page, 7);
  await scale(page, 8);
  expect(await stored(page)).toContain("web-alb=6");
  for (const tab of [page, other]) {
    await expect(tab.getByRole("option", { name: /^One manager, two workers, / })).toHaveCount(2);
  }
});

test("two tabs keep each other's lessons", async ({ page, context }) => {
  const [other, idle] = [await context.newPage(), await context.newPage()];
  await open(idle, "#lesson=first-service");
  await open(other, "#lesson=a-token-leaks");
  await page.bringToFront();
  await open(page, "#lesson=first-service");
  await type(page, "docker service create --detach --name web --replicas 2 nginx");
  await expect(verdict(page)).toContainText("Solved");
  await other.bringToFront();
  await type(other, "docker swarm join-token --rotate worker");
  await expect(verdict(other)).toContainText("Solved");
  await idle.reload();
  await expect(idle.getByRole("log")).toContainText("--replicas 2 nginx");
  const { solved } = JSON.parse(await stored(idle, "lessons")) as { solved: string[] };
  expect(solved.toSorted()).toEqual(["a-token-leaks", "first-service"]);
});

test("two tabs in one lesson keep the lines of both", async ({ page, context }) => {
  const other = await context.newPage();
  await open(other, "#lesson=first-service");
  await page.bringToFront();
  await open(page, "#lesson=first-service");
  await type(page, "docker service create --detach --name first nginx");

  await other.bringToFront();
  await expect(other.getByRole("log")).toContainText("--name first nginx");
  await type(other, "docker service create --detach --name second nginx");

  await page.bringToFront();
  await expect(page.getByRole("log")).toContainText("--name second nginx");
  await page.reload();
  await expect(page.getByRole("log")).toContainText(/--name first nginx.*--name second nginx/s);
});

test("no work makes room for a new one", async ({ page }) => {
  await open(page, "#playground");
  await page.evaluate((text) => localStorage.setItem("swarmlab.works", text), works(12));
  await scale(page, 5);
  await expect(page.getByRole("option", { name: /^Work / })).toHaveCount(12);
});

test("a full store is reported, with two ways out", async ({ page }) => {
  await open(page, "#playground");
  await page.evaluate((text) => localStorage.setItem("swarmlab.works", text), works(2));
  await fill(page);
  await type(page, "docker service scale --detach web-alb=7");
  const alert = page.getByRole("alert");
  await expect(alert).toContainText("Your latest work is not saved");
  expect(await stored(page)).toBe(works(2));
  expect(await asks(page)).toBe(true);
  const download = page.waitForEvent("download");
  await alert.getByRole("button", { name: "Save it to a file" }).click();
  expect(readFileSync(await (await download).path(), "utf8")).toContain("web-alb=7");
  await alert.getByRole("button", { name: "Delete my oldest work, “Work 1”" }).click();
  await expect(alert).toBeHidden();
  expect(await stored(page)).toMatch(/web-alb=7.*Work 2/);
});

test("a closed store is reported in a lesson, which goes on", async ({ page }) => {
  await page.addInitScript(() => {
    const get = () => {
      throw new DOMException("denied", "SecurityError");
    };
    for (const name of ["localStorage", "sessionStorage"]) Object.defineProperty(window, name, { get });
  });
  await open(page, "#lesson=first-service");
  await type(page, "docker service create --detach --name web --replicas 2 nginx");
  await expect(verdict(page)).toContainText("Solved");
  const download = page.waitForEvent("download");
  await page.getByRole("alert").getByRole("button", { name: "Save it to a file" }).click();
  expect(readFileSync(await (await download).path(), "utf8")).toContain('"solved":["first-service"]');
});

test("a teacher's own lesson goes on after a reload", async ({ page }) => {
  const yaml = readFileSync("../../lessons/01-first-service.yaml", "utf8").replace("The first service", "My own");
  await open(page, `#${await pack({ yaml, at: 0 })}`);
  await type(page, "docker service create --detach --name web --replicas 3 nginx");
  await expect(verdict(page)).toContainText("Not solved yet");
  await page.reload();
  await expect(state(page)).toHaveAttribute("data-ready", "true");
  await expect(page).toHaveTitle(/My own/);
  await expect(page.getByRole("log")).toContainText("--replicas 3 nginx");
  await type(page, "docker service scale web=2");
  await expect(verdict(page)).toContainText("Solved");
});
