/** A run has one history: a look changes nothing of it, and a change in the past is undone whole. */
import { expect, test, type Page } from "@playwright/test";
import type { Reading } from "../../src/pages/reader.svelte";
import { drop, finish } from "./bring";
import { choose, copiedLink, counted, idle, open, pause, saved, seek, settled, storedWorks, type, watch } from "./page";

watch(test);

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const header = (page: Page, name: string) => page.getByRole("banner").getByRole("button", { name });
const services = (page: Page) => page.locator(".services strong");

/** Creates the services a, b and c at 10, 15 and 20 seconds, and goes back to 12. */
async function goIntoPast(page: Page) {
  await open(page, "#playground@8");
  for (const [name, seconds] of Object.entries({ a: 10, b: 15, c: 20 })) {
    await pause(page);
    await seek(page, seconds);
    await type(page, `docker service create -d --name ${name} nginx`);
  }
  await pause(page);
  await seek(page, 12);
}

async function expectAtEnd(page: Page, names: string[]) {
  await pause(page);
  await finish(page);
  await expect(services(page)).toHaveText(["web-alb", ...names]);
}

test("a look, a click on a port and a file keep the later lines", async ({ page }) => {
  await goIntoPast(page);
  await type(page, "docker service ls --format 'is {{.Name}}'");
  await expect(page.getByRole("log")).toContainText(/is a\s+is web-alb/);
  await expect(page.getByText("Your later lines are still there")).toBeVisible();
  await page.locator(".services").getByRole("button", { name: /8081/ }).click();
  await expect(page.getByRole("region", { name: "Browser" })).toContainText("Welcome to nginx");
  await drop(page, { "notes.txt": "mine" });
  await expectAtEnd(page, ["a", "b", "c"]);
});

test("a change in the past is undone and redone whole, also after a reload", async ({ page }) => {
  await goIntoPast(page);
  await type(page, "docker service create -d --name d nginx");
  await expect(page.getByText("2 lines that were typed later are gone")).toBeVisible();
  await expectAtEnd(page, ["a", "d"]);
  await saved(page);
  await page.reload();
  await settled(page);

  await header(page, "Undo").click();
  await idle(page);
  await expectAtEnd(page, ["a", "b", "c"]);
  await saved(page);
  expect((await storedWorks(page))[0]?.yaml).toMatch(/name b.*name c/s);

  await header(page, "Redo").click();
  await idle(page);
  await expectAtEnd(page, ["a", "d"]);
});

test("after a reload, a crash can be repaired and undone", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "crash swarm-worker2");
  await pause(page);
  await seek(page, 30);
  await saved(page);
  await page.reload();
  await expect(page.locator(".narrator .primary")).toHaveText("Bring swarm-worker2 back");
  await header(page, "Undo").click();
  await expect(page.getByRole("log")).toContainText("undid `crash swarm-worker2`");
});

test("the blocks of a page are done as long as their lines are in effect", async ({ page }) => {
  const blocks = ["a -p 81:80", "b", "c"].map((name) => `\`\`\`sh\ndocker service create --name ${name} nginx\n\`\`\``);
  await open(page);
  await drop(page, { "day.md": `# A day\n\n${blocks.join("\n\nThen:\n\n")}\n\nOpen \`http://<IP>:81\`.\n` });
  for (const number of [1, 2, 3]) {
    await page
      .getByRole("group", { name: `Block ${number}` })
      .locator(".go")
      .click();
    await idle(page);
  }
  const done = button(page, "Run again");
  await expect(done).toHaveCount(3);

  await pause(page);
  await seek(page, 5);
  await button(page, "http://<IP>:81").click();
  await expect(page.getByRole("region", { name: "Browser" })).toContainText("Welcome to nginx");
  await expect(done).toHaveCount(3);

  await type(page, "crash swarm-worker2");
  await expect(done).toHaveCount(1);
  await type(page, "undo");
  await expect(done).toHaveCount(3);
});

test("Back to here is undone whole, also after a reload, and a link lacks what it took back", async ({
  page,
  context,
}) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const blocks = ["a", "b"].map((name) => `\`\`\`sh\ndocker service create -d --name ${name} nginx\n\`\`\``);
  await open(page);
  await drop(page, { "day.md": `# A day\n\n${blocks.join("\n\nThen:\n\n")}\n` });
  for (const number of [1, 2]) {
    await page
      .getByRole("group", { name: `Block ${number}` })
      .locator(".go")
      .click();
    await idle(page);
  }
  await type(page, "docker service create -d --name mine nginx");

  await button(page, "Back to here").last().click();
  await expect(button(page, "Run again")).toHaveCount(1);
  await expect(page.getByText("2 lines that were typed later are gone")).toBeVisible();
  await type(page, "docker service create -d --name other nginx");

  await button(page, "Share").click();
  const { log, runs } = (await copiedLink(page)).page as Reading;
  expect(log.map(({ line }) => /--name (\w+)/.exec(line)?.[1])).toEqual(["a", "other"]);
  expect(runs).toHaveLength(1);

  await saved(page);
  await page.reload();
  for (let count = 0; count < 2; count += 1) {
    await settled(page);
    await header(page, "Undo").click();
  }
  await expect(button(page, "Run again")).toHaveCount(2);
  await finish(page);
  await expect(services(page)).toHaveText(["a", "b", "mine"]);
  await saved(page);
  expect(await storedWorks(page)).toHaveLength(1);
});

const asksBeforeLeaving = (page: Page) =>
  page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));

test("the edit of a block is kept with the work and in a link, without the value of a secret", async ({
  page,
  context,
}) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  const blocks = ["```sh\ndocker node ls\n```", "<!-- swarmlab file=key.txt -->\n```\nsample\n```"];
  const creation = "```sh\ndocker secret create key key.txt\n```";
  await drop(page, { "day.md": `# A day\n\n${[...blocks, creation].join("\n\n")}\n` });
  const block = (number: number) => page.getByRole("group", { name: `Block ${number}` });
  const editor = (number: number) => block(number).getByRole("textbox", { name: "Edit" });

  for (const [index, text] of ["docker service ls", "hunter2-of-mine"].entries()) {
    await block(index + 1)
      .getByRole("button", { name: "Edit" })
      .click();
    await editor(index + 1).fill(text);
  }
  for (const number of [2, 3]) {
    await block(number).locator(".go").click();
    await idle(page);
  }
  await saved(page);
  await page.reload();
  await expect(editor(1)).toHaveValue("docker service ls");

  await button(page, "Share").click();
  const link = JSON.stringify(await copiedLink(page));
  expect(link).toContain("docker service ls");
  expect(link).not.toContain("hunter2");

  await page.keyboard.press("Escape");
  await block(1).getByRole("button", { name: "Discard my edit" }).click();
  await expect(block(1).locator("pre")).toHaveText("docker node ls");
});

test("the main button names an edited block as it is, and a closed page keeps that edit", async ({ page }) => {
  await open(page);
  await drop(page, { "day.md": "# A day\n\n```sh\ndocker node ls\n```\n" });
  const block = page.getByRole("group", { name: "Block 1" });
  await block.getByRole("button", { name: "Edit" }).click();
  await block.getByRole("textbox", { name: "Edit" }).fill("docker service ls");
  await expect(page.locator(".steps code")).toHaveText("docker service ls");

  await page.getByRole("button", { name: "Close the page" }).click();
  await type(page, "docker service create -d --name mine nginx");
  await saved(page);
  const works = await storedWorks(page);
  expect(works.map(({ yaml }) => yaml.includes("mine"))).toEqual([true, false]);
  expect(JSON.stringify(works[1]?.page)).toContain("docker service ls");
});

async function askWhatIf(page: Page, offer: string) {
  await open(page, "#playground@10");
  await pause(page);
  await choose(page, "What to do with swarm-worker1", "What if…", offer);
  await counted(page);
}

async function addEvent(page: Page, seconds: string, node: string) {
  await button(page, "+ Event").click();
  const form = page.getByRole("dialog", { name: "Add an event" });
  await form.getByLabel("Time in seconds").fill(seconds);
  await form.getByLabel("Node").selectOption(node);
  await expect(form.getByRole("group", { name: "Command" })).toContainText(`drain ${node}`);
  await form.locator(".primary").click();
  await idle(page);
  await counted(page);
}

test("an event is added at the time in its form, and keeps the later ones", async ({ page }) => {
  await askWhatIf(page, "swarm-worker1 fails: now");
  await addEvent(page, "44", "swarm-worker2");
  await addEvent(page, "24", "swarm-manager");
  await expect(page.locator(".script ol")).toContainText(/24.*drain swarm-manager.*44.*drain swarm-worker2/s);
  await saved(page);
  expect((await storedWorks(page))[0]?.yaml).toMatch(/at: 24\.\d+s\s+.*swarm-manager[^]*at: 44\.\d+s\s+.*worker2/);
});

test("the changes of an experiment are undone and redone after a reload", async ({ page }) => {
  await askWhatIf(page, "swarm-worker1 fails: now");
  await addEvent(page, "44", "swarm-worker2");
  await addEvent(page, "24", "swarm-manager");
  await header(page, "Undo").click();
  await idle(page);
  await saved(page);
  await page.reload();
  await counted(page);

  const script = page.locator(".script ol");
  await header(page, "Undo").click();
  await expect(script).not.toContainText("drain");
  await header(page, "Redo").click();
  await expect(script).toContainText("drain swarm-worker2");
  await header(page, "Redo").click();
  await expect(script).toContainText("drain swarm-manager");
});

test("a look in an experiment is no change, and keeps what can be redone", async ({ page }) => {
  await askWhatIf(page, "swarm-worker1 fails: now");
  await addEvent(page, "44", "swarm-worker2");
  await header(page, "Undo").click();
  await idle(page);
  await type(page, "docker node ls");
  await header(page, "Redo").click();
  await expect(page.locator(".script ol")).toContainText("drain swarm-worker2");
});

test("the browser asks before it drops an event that is still being added", async ({ page }) => {
  await askWhatIf(page, "swarm-worker1 fails: now");
  await button(page, "+ Event").click();
  await saved(page);

  const asks = await page.locator("dialog[open] .primary").evaluate((submit: HTMLElement) => {
    submit.click();
    return !dispatchEvent(new Event("beforeunload", { cancelable: true }));
  });

  expect(asks).toBe(true);
});

test("the form for the question keeps its texts, and the question opens on the running swarm", async ({ page }) => {
  await askWhatIf(page, "swarm-worker1 fails: now");
  const openForm = async () => {
    await page.locator(".script .title").getByRole("button").click();
    await page.getByRole("menuitem", { name: "Change the question and the notes" }).click();
  };
  await openForm();
  await page.getByLabel("Title").fill("Mine");
  await page.keyboard.press("Escape");
  expect(await asksBeforeLeaving(page)).toBe(true);
  await openForm();
  await expect(page.getByLabel("Title")).toHaveValue("Mine");
  await page.getByRole("dialog").locator(".primary").click();
  await expect(page).toHaveTitle(/Mine/);
  await counted(page);

  await page.keyboard.press("End");
  await button(page, "Watch again").click();
  await settled(page);
  await expect(page.locator(".column").first().locator(".task.running")).toHaveCount(4);
});
