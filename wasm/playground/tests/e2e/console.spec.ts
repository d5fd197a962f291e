/** The console takes what readers of a tutorial paste and type, and loses no line. */
import { expect, test, type Page } from "@playwright/test";
import { mkdirSync, writeFileSync } from "node:fs";
import { drop, dropFolder, finish, paste } from "./bring";
import {
  askWhy,
  delayWorkers,
  fileTab,
  idle,
  line,
  open,
  pause,
  remarks,
  seek,
  selectService,
  type,
  watch,
} from "./page";

watch(test);

const terminal = (page: Page) => page.getByRole("log");
const typed = (page: Page) => terminal(page).locator(".typed");

const THREE = ["a", "b", "c"].map((name) => `docker service create --name ${name} redis\n`).join("");

for (const how of ["typed", "clicked", "dropped"]) {
  test(`what is ${how} waits for the pasted lines`, async ({ page }) => {
    await open(page, "#playground@10");
    await page.getByRole("combobox", { name: "Speed" }).selectOption("0.25×");
    await selectService(page, "web-alb");
    await line(page).focus();
    await paste(page, THREE);
    await pause(page);
    if (how === "typed") await type(page, "docker service ls");
    else if (how === "clicked") await page.getByRole("button", { name: "Add a replica to web-alb" }).click();
    else await drop(page, { "a.txt": "a" });
    await expect(typed(page)).toHaveCount(5);
    await finish(page);
    await expect(page.getByText("1 of 1 running")).toHaveCount(3);
    await expect(page.getByText("typed later")).toBeHidden();
  });
}

test("a pasted here-document writes its file, wherever the focus is", async ({ page }) => {
  await open(page);
  await paste(page, "cat > s.yml <<EOF\nservices:\n  web:\n    image: nginx\nEOF\ndocker stack deploy -c s.yml s\n");
  await expect(terminal(page)).toContainText("Creating service s_web");
  await expect(fileTab(page, "s.yml")).toBeAttached();
  await expect(fileTab(page, "compose.yml")).toHaveCount(0);
});

test("Enter goes on in the next line of a here-document or a loop", async ({ page }) => {
  await open(page);
  await line(page).fill("cat > s.yml <<EOF");
  await line(page).press("Enter");
  await expect(line(page)).toHaveValue("cat > s.yml <<EOF\n");
  await paste(page, "services:\n  web: {image: nginx}\n");
  await line(page).pressSequentially("EOF\n");
  await expect(fileTab(page, "s.yml")).toBeAttached();
  await line(page).pressSequentially("for n in 1 2; do\necho n$n\ndone\n");
  await expect(terminal(page)).toContainText(/n1\s+n2/);
});

test("a placeholder is selected, and is never glued to the next paste", async ({ page }) => {
  await open(page);
  await line(page).focus();
  const block =
    "# Drain first\ndocker node update --availability drain <노드_이름>\n# Then\ndocker node rm <노드_이름>\n";
  await paste(page, block);
  await expect(page.getByText("and press Enter")).toContainText("<노드_이름>");
  await paste(page, "swarm-worker2\n");
  await line(page).press("Enter");
  await expect(page.getByRole("article", { name: /swarm-worker2.*drain/ })).toBeVisible();
  await expect(line(page)).toHaveValue("docker node rm <노드_이름>");
  await paste(page, "docker swarm join-token worker");
  await expect(line(page)).toHaveValue("docker swarm join-token worker");
  await expect(page.getByText("did not run")).toContainText("docker node rm");
  // Nor is a command whose line had no end.
  await paste(page, "docker node ls\n");
  await expect(terminal(page)).toContainText(/SWMTKN.*HOSTNAME/s);
  for (let count = 0; count < 3; count += 1) await line(page).press("ArrowUp");
  await expect(line(page)).toHaveValue("docker node rm <노드_이름>");
});

test("the demo makes room for a service of the same name, once", async ({ page }) => {
  await open(page, "#playground@10");
  const create = "docker service create \\\n  --name web-alb \\\n  --replicas 2 \\\n  --publish 8081:80 \\\n  nginx\n";
  await paste(page, create);
  await expect(page.getByText("It was removed to make room")).toBeVisible();
  await finish(page);
  await expect(page.getByText("2 of 2 running")).toBeVisible();
  await expect(terminal(page).locator(".error")).toHaveCount(0);
  await paste(page, create);
  await expect(terminal(page).locator(".error")).toHaveCount(1);
});

test("every line is shown once, as it was typed and in its order", async ({ page }) => {
  await open(page, "#machines");
  const lines = [
    "hostname -i",
    "docker swarm init",
    "TOKEN=$(docker swarm join-token -q worker)",
    "ssh node2 docker swarm join --token $TOKEN node1:2377",
    "ssh node3",
    "docker ps",
    "exit",
    "docker node inspect node2 | jq -r .[0].Spec.Role",
  ];
  await paste(page, `${lines.join("\n")}\n`);
  await finish(page);
  await expect(typed(page)).toHaveText(lines.map((one, place) => `node${place === 5 || place === 6 ? 3 : 1}$ ${one}`));
  await expect(terminal(page).locator("pre").last()).toHaveText("worker");
});

test("clear and Ctrl-L empty the console", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "status");
  await type(page, "clear");
  await expect(terminal(page)).toHaveText("");
  await type(page, "echo one; clear; echo two");
  await expect(terminal(page).locator("pre")).toHaveText(["two"]);
  await line(page).press("Control+l");
  await expect(terminal(page)).toHaveText("");
  await pause(page);
  await seek(page, 5);
  await expect(terminal(page)).toContainText("docker service create");
});

test("hint, solution and reset work in a lesson", async ({ page }) => {
  await open(page, "#lesson=first-service");
  await type(page, "hint");
  await expect(terminal(page)).toContainText("starts a container on one machine only");
  await expect(page.locator(".hint")).toContainText("starts a container on one machine only");
  await type(page, "solution");
  await expect(terminal(page)).toContainText("docker service create --name web --replicas 2 nginx");
  await type(page, "reset");
  await expect(terminal(page)).toHaveText("");
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("machines");
  await type(page, "hint");
  await expect(terminal(page)).toContainText("No lesson is open");
});

test("an answer of the page waits for the scenario that is being opened", async ({ page }) => {
  await delayWorkers(page, 400);
  await open(page, "#playground@10");
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("machines");
  await type(page, "hint");
  await expect(terminal(page)).toContainText("No lesson is open");
});

test("the focus returns to a node's button after its menu", async ({ page }) => {
  await open(page);
  const button = page.getByRole("button", { name: "What to do with swarm-worker2" });
  for (const [item, after] of [
    [/^Drain/, /swarm-worker2.*drain/],
    [/^Make it a manager/, /swarm-worker2, manager/],
  ] as const) {
    await button.press("Enter");
    await page.getByRole("menuitem", { name: item }).press("Enter");
    await expect(page.getByRole("article", { name: after })).toBeVisible();
    await expect(button).toBeFocused();
  }
});

test("failed requests are worded as those of a second", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "docker service scale --detach web-alb=0");
  await pause(page);
  await seek(page, 30);
  await askWhy(page);
  await expect(remarks(page)).toContainText("in the last second: 12 found no node");
});

test("a file that is refused is named, and the others are taken", async ({ page }) => {
  await open(page);
  await drop(page, { "big.yml": "#".repeat(1_100_000), "a.png": "PNG\0", "설정.env": "A=1", "비밀.env": "B=2" });
  await expect(page.getByRole("alert")).toContainText("big.yml was not read: it has 1.1 MB");
  await expect(page.getByRole("alert")).toContainText("a.png was not read");
  await expect(fileTab(page, /^(설정|비밀)\.env$/)).toHaveCount(2);
  await drop(page, { "wrong.yaml": "version: 1\nclutser: {}\n" });
  await expect(page.getByRole("alert")).toContainText("wrong.yaml was not opened");
  await expect(page.getByText("did you mean")).toBeVisible();
  await expect(page.getByRole("article")).toHaveCount(3);
});

test("a dropped cluster is opened, and is what Break it judges", async ({ page }) => {
  await open(page);
  const steps = "steps: [{at: 0s, run: docker service create --detach --name mine redis}]";
  await drop(page, { "cluster.yaml": `version: 1\ncluster: {managers: 1, workers: 1}\n${steps}\n` });
  await expect(page.getByRole("article")).toHaveCount(2);
  await page.getByRole("button", { name: "Break it" }).click();
  await expect(page.getByRole("dialog")).toContainText("mine");
  await expect(page.getByRole("dialog")).not.toContainText("web-alb");
});

test("a folder is dropped on a prepared swarm, entered and edited", async ({ page }, info) => {
  const folder = info.outputPath("course");
  mkdirSync(`${folder}/one`, { recursive: true });
  writeFileSync(`${folder}/one/stack.yml`, "services:\n  web: {image: nginx}\n");
  // The scenario's own line still waits then, and returns between the next two.
  await open(page, "#playground@3");
  await type(page, "docker network create -d overlay mine");
  await dropFolder(page, folder);
  await expect(fileTab(page, "course/one/stack.yml")).toBeAttached();
  await type(page, "cd course/one");
  await type(page, "tick 10s");
  await type(page, "vi stack.yml");
  await expect(page.getByRole("textbox", { name: "course/one/stack.yml" })).toBeFocused();
  await page.keyboard.press("Control+End");
  await page.keyboard.insertText("  db: {image: redis}");
  await page.getByRole("button", { name: "Deploy…" }).click();
  await expect(line(page)).toHaveValue("docker stack deploy -c stack.yml app");
  await line(page).press("Enter");
  await idle(page);
  await expect(terminal(page)).toContainText("Creating service app_db");
});
