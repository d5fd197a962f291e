/** Bringing work to the page and finding it again: files, pasted text, links, the browser's history. */
import { expect, test, type Page } from "@playwright/test";
import { finish, paste } from "./bring";
import { choose, fileTab, line, misplaced, open, pause, seek, settled, showSheet, state, type, watch } from "./page";

watch(test);

const terminal = (page: Page) => page.getByRole("log");

const STACK = `version: "3.8"
services:
  web:
    image: nginx
    deploy: {replicas: 3}
`;

test("a stack file that is pasted into a prepared swarm becomes a file of it, ready to deploy", async ({ page }) => {
  await open(page);
  await type(page, "docker network create -d overlay mine");
  await paste(page, STACK);
  await expect(line(page)).toHaveValue("docker stack deploy -c compose.yml app");
  await expect(fileTab(page, "compose.yml")).toBeAttached();
  await line(page).press("Enter");
  await finish(page);
  await expect(page.getByText("3 of 3 running")).toBeVisible();
  // The file is edited where it is, and deployed again.
  await type(page, "vi compose.yml");
  const editor = page.getByRole("textbox", { name: "compose.yml" });
  await expect(editor).toContainText("replicas: 3");
  await page.getByText("replicas: 3}").click();
  await page.keyboard.press("End");
  await page.keyboard.type(" # three");
  await page.getByRole("button", { name: "Save the file" }).click();
  await expect(page.getByText("Saved", { exact: true })).toBeVisible();
  await page.getByRole("button", { name: "Deploy…" }).click();
  await expect(line(page)).toHaveValue("docker stack deploy -c compose.yml app");
  await type(page, "cat compose.yml");
  await expect(terminal(page)).toContainText("# three");
});

test("several files are dropped at once", async ({ page }) => {
  await open(page);
  await type(page, "docker network create -d overlay mine");
  await page.evaluate((stack) => {
    const data = new DataTransfer();
    data.items.add(new File([stack], "base.yml"));
    data.items.add(new File([stack.replace("replicas: 3", "replicas: 5")], "more.yml"));
    data.items.add(new File(["IT=1\n"], "web.env"));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer: data, bubbles: true, cancelable: true }));
  }, STACK);
  await expect(line(page)).toHaveValue("docker stack deploy -c base.yml -c more.yml app");
  await expect(fileTab(page, "web.env")).toBeAttached();
});

test("commands are pasted from a course page", async ({ page }) => {
  await open(page);
  await pause(page);
  await line(page).focus();
  await paste(
    page,
    `# First look at the nodes
$ docker node ls
$ docker service create --detach \\
    --name api --replicas 2 nginx
$ docker service scale api=`,
  );
  await expect(terminal(page)).toContainText("HOSTNAME");
  await expect(page.getByText("of 2 running")).toBeVisible();
  await expect(line(page)).toHaveValue("docker service scale api=");
});

test("removing a service offers to take it back", async ({ page }) => {
  await open(page);
  await choose(page, "Change web-alb", "Remove web-alb");
  const offer = page.getByRole("listitem").filter({ hasText: "web-alb was removed." });
  await offer.getByRole("button", { name: "Undo" }).click();
  await expect(offer).toHaveCount(0);
  await expect(page.getByText("of 4 running")).toBeVisible();
});

test("the last worker that takes tasks is not offered for draining", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Drain swarm-worker2" }).click();
  await expect(page.locator(".narrator .small")).toHaveText("Bring swarm-worker2 back");
  await page.mouse.move(0, 0);
  await expect(page.getByRole("button", { name: "Bring swarm-worker2 back" })).toBeVisible();
  await type(page, "docker node update --availability drain swarm-worker1");
  await expect(page.locator(".narrator .primary")).toHaveText(/^Bring/);
});

test("a line that is typed at an earlier moment says what it replaces", async ({ page }) => {
  await open(page);
  await pause(page);
  await seek(page, 20);
  await type(page, "docker service scale --detach web-alb=7");
  await pause(page);
  await seek(page, 10);
  await type(page, "docker service scale --detach web-alb=2");
  const told = page.getByText("A line that was typed later is gone:");
  await expect(told).toContainText("web-alb=7");
  await told.getByRole("button", { name: "Undo" }).click();
  await pause(page);
  await seek(page, 30);
  await expect(page.getByText("7 of 7 running")).toBeVisible();
});

test("reloading and the way back show what was open", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("node-lost");
  await expect(page).toHaveURL(/#node-lost$/);
  await expect(page).toHaveTitle(/A node loses power/);
  await pause(page);
  await seek(page, 12);
  await page.reload();
  await expect(state(page)).toHaveAttribute("data-at", "12000000000");
  await expect(page).toHaveTitle(/A node loses power/);
  // A link to a scenario of the project names it.
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page).toHaveURL(/#node-lost@12$/);
  await page.goBack();
  await expect(page).toHaveTitle(/One manager, two workers/);
  await page.goForward();
  await expect(page).toHaveTitle(/A node loses power/);
  // What was changed comes back, too.
  await type(page, "docker service scale --detach web=1");
  await expect(page).toHaveURL(/\/$/);
  await page.reload();
  await expect(terminal(page)).toContainText("web=1");
});

test("light or dark is remembered", async ({ page }) => {
  await open(page);
  await choose(page, "Menu", "Light or dark");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await page.reload();
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
});

test("Tab leaves the editor", async ({ page }) => {
  await open(page);
  await showSheet(page, "File");
  const editor = page.getByRole("textbox", { name: "The scenario as YAML" });
  await editor.focus();
  await page.keyboard.press("Tab");
  await expect(editor).not.toBeFocused();
});

for (const [width, height] of [
  [1280, 720],
  [1440, 900],
  [1920, 1080],
] as const) {
  test(`at ${width}x${height} the cluster is the largest part, and nothing is cut off`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    for (const scenario of ["playground", "spread-over-zones", "zone-lost-five-managers", "course"]) {
      await open(page, `#${scenario}@15`);
      await expect(page.getByRole("combobox", { name: "Scenario" })).toHaveValue(scenario);
      await settled(page);

      const stage = await page.locator(".stage").boundingBox();
      expect(stage && stage.width * stage.height).toBeGreaterThan((width * height) / 2);
      expect(await misplaced(page), scenario).toEqual([]);
    }
  });
}

test("a node without overlay traffic says so, and is repaired by click", async ({ page }) => {
  await open(page, "#playground@10");
  const card = page.getByRole("article", { name: /^swarm-worker1/ });
  await card.locator(".more").click();
  await page.getByRole("menuitem", { name: "More" }).click();
  await page.getByRole("menuitem", { name: "Drop its overlay traffic" }).click();
  await expect(card).toContainText("no overlay");
  await card.locator(".more").click();
  await page.getByRole("menuitem", { name: "Repair the network" }).click();
  await expect(card).not.toContainText("no overlay");
});

test("a new file has a tab, and is not called saved", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page);
  await type(page, "vi new.yml");
  // A click fails if the editor's buttons cover the tab.
  await page.getByRole("textbox", { name: "new.yml" }).waitFor();
  await page.getByRole("tab", { name: "new.yml", selected: true }).click();
  await expect(page.getByText("Saved", { exact: true })).toBeHidden();
});

test("a task stays on its card at the moment it stops", async ({ page }) => {
  await open(page, "#playground@6");
  await type(page, "docker node update --availability drain swarm-worker2");
  await settled(page);
  const tasks = page.getByRole("article", { name: /^swarm-worker2/ }).getByRole("listitem");
  for (let tenths = 88; tenths <= 100; tenths += 1) {
    await seek(page, tenths / 10);
    await expect(tasks).toHaveCount(2);
  }
  await expect(tasks.getByRole("button", { name: /shutdown/ })).toHaveCount(2);
});
