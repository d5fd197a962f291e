/** The course, as a learner takes it. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { line, open, pause, seek, state, type, violations, watch } from "./page";
import { askProgram } from "./program";

watch(test);

const verdict = (page: Page) => page.locator(".verdict");
const terminal = (page: Page) => page.getByRole("log");

/** Opens a lesson by its address. */
async function begin(page: Page, lesson: string) {
  await open(page, `#lesson=${lesson}`);
  await expect(page.getByRole("heading", { level: 1 }).nth(1)).toBeVisible();
}

test("the first lesson is one click away, and every way that works solves it", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Lessons" }).click();
  await page.getByRole("button", { name: "Start with “The first service”" }).click();
  await expect(page).toHaveURL(/#lesson=first-service$/);
  await expect(page).toHaveTitle(/The first service/);
  await expect(page.locator(".lesson")).toContainText("1. First services");
  await expect(line(page)).toBeFocused();
  await expect(page.locator(".wanted")).toContainText("0 of 2");
  await line(page).blur();
  await page.keyboard.type("tick; docker service ls");
  await expect(line(page)).toHaveValue("tick; docker service ls");
  // Code in a text is typed by a click.
  await page.getByRole("button", { name: "Show a hint" }).click();
  await page.getByRole("button", { name: "docker service --help" }).click();
  await expect(line(page)).toHaveValue("docker service --help ");
  await type(page, "docker run -d --name web nginx");
  await expect(verdict(page)).toContainText("Not solved yet");
  await type(page, "docker service create --detach --name web nginx");
  await expect(page.locator(".difference").first()).toContainText("web");
  await expect(page.locator(".wanted i")).toHaveClass([/filled/, /^(?!.*filled)/]);
  await type(page, "docker service update --replicas 2 web");
  await expect(verdict(page)).toContainText("Solved");
  await page.getByRole("button", { name: /^Next: / }).click();
  await expect(page).toHaveURL(/#lesson=a-swarm-from-nothing$/);
  await expect(terminal(page)).not.toContainText("docker service create");
  await page.getByRole("region").getByRole("button", { name: "Lessons" }).click();
  await expect(page.getByRole("button", { name: /The first service \(solved\)/ })).toBeVisible();
  await page.keyboard.press("Escape");
  await page.goBack();
  await expect(page).toHaveTitle(/The first service/);
  await expect(verdict(page)).toContainText("Solved");
});

test("a goal that has become impossible needs undo", async ({ page }) => {
  await begin(page, "no-lost-request");
  await type(page, "docker service update --image shop:2 shop");
  await expect(verdict(page)).toContainText("This can no longer be solved");
  await expect(verdict(page)).toContainText(/The clients lose \d+ requests/);
  await page.locator(".narrator").getByRole("button", { name: "Undo" }).click();
  await expect(verdict(page)).toContainText("Not solved yet");
  await type(page, 'docker service update --health-cmd "curl -f localhost" --health-interval 3s --image shop:2 shop');
  await expect(verdict(page)).toContainText("Solved");
});

test("a question is answered by the run", async ({ page }) => {
  await begin(page, "it-comes-back");
  await expect(page.locator(".work")).toHaveAttribute("inert", "");
  await expect(page.locator(".time")).toHaveAttribute("inert", "");
  await expect(page.locator(".time input, .wanted")).toHaveCount(0);
  await expect(page.locator(":is(.tally, .services, .sheet nav):visible")).toHaveCount(0);
  await page.getByRole("button", { name: "Two", exact: true }).click();
  await expect(page.locator(".time input")).toHaveCount(1);
  await page.getByRole("button", { name: "Show the result now" }).click();
  await expect(page.getByText("Not quite.")).toBeVisible();
  await expect(page.getByRole("button", { name: /^Three.*came true/ })).toBeVisible();
  await expect(page.getByText("The desired state was still three replicas")).toBeVisible();
  await page.getByRole("button", { name: "Begin the lesson" }).click();
  await expect(page.locator(".sentence")).toContainText("is no longer needed");
  await expect(state(page)).toHaveAttribute("data-at", "20000000000");
  await type(page, "docker service rm web");
  await expect(verdict(page)).toContainText("Solved");
});

test("a lesson goes on after a reload, with undo, and its hand-in names the help", async ({ page }) => {
  await begin(page, "first-service");
  for (const word of ["hint", "solution", "reset"]) await type(page, word);
  await type(page, "docker service create --detach --name web --replicas 3 nginx");
  await expect(verdict(page)).toContainText("Not solved yet");
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await page.reload();
  await expect(terminal(page)).toContainText("--replicas 3 nginx");
  await expect(verdict(page)).toContainText("Not solved yet");
  await page.getByRole("banner").getByRole("button", { name: "Undo" }).click();
  await expect(terminal(page)).toContainText(/undid .*--replicas 3 nginx/);
  await expect(terminal(page)).not.toContainText("$ docker service create");
  await type(page, "docker service create --detach --name web --replicas 2 nginx");
  await expect(verdict(page)).toContainText("Solved");
  const file = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save what I typed" }).click();
  const handIn = readFileSync(await (await file).path(), "utf8");
  expect(handIn).toMatch(/hints_used: 1\s+solution_seen: true/);
  expect(handIn).not.toMatch(/^ {2}(solution|also|hints):/m);
});

test("Solved follows the lines that are in effect, and the hand-in has them all", async ({ page }) => {
  await begin(page, "first-service");
  await type(page, "exercise");
  await expect(terminal(page)).toContainText("replicas");
  await type(page, "docker service create --name web --replicas 2 nginx");
  await expect(verdict(page)).toContainText("Solved");
  await type(page, "docker service scale web=4");
  await expect(verdict(page)).toContainText("Not solved yet");
  await type(page, "undo");
  await expect(verdict(page)).toContainText("Solved");

  await pause(page);
  await seek(page, 0);
  await type(page, "docker node ls");
  await expect(verdict(page)).toContainText("Solved");
  const file = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save what I typed" }).click();
  const handIn = readFileSync(await (await file).path(), "utf8");
  expect(handIn).toContain("run: docker service create --name web --replicas 2 nginx");
  expect(handIn).not.toContain("web=4");
  const [marks] = askProgram<{ goals: { state: string }[] }[]>("mark hand-in.yaml", { "hand-in.yaml": handIn });
  expect(marks?.goals.map(({ state }) => state)).toEqual(Array(4).fill("reached"));

  await type(page, "lessons");
  await expect(page.getByRole("dialog")).toContainText("The first service");
});

test("a teacher makes a lesson from a swarm", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Lessons" }).click();
  await page.getByRole("button", { name: "Make a lesson" }).click();
  await page.getByRole("button", { name: "It begins here" }).click();
  await type(page, "docker service scale web-alb=6");
  await page.getByRole("button", { name: "Choose the goals" }).click();
  await page.getByLabel("Title").fill("Two more");
  await page.getByLabel("Exercise: what has to be achieved").fill("Run six replicas of `web-alb`.");
  await page.getByLabel("What a learner reads").fill("There are not six.");
  await page.getByRole("button", { name: "Try it" }).click();
  await expect(page).toHaveTitle(/Two more/);
  await type(page, "docker service scale web-alb=5");
  await expect(verdict(page)).toContainText("There are not six.");
  await type(page, "docker service scale web-alb=6");
  await expect(verdict(page)).toContainText("Solved");
});

test("against the clock, a lesson is lost when the time is up and won before", async ({ page }) => {
  await begin(page, "a-token-leaks");
  const goals = page.getByRole("list", { name: "Goals" });
  await expect(goals).toContainText("stranger stays out");
  const race = page.getByRole("button", { name: "Play against the clock (50 s)" });
  await race.click();
  await expect(page.getByRole("timer")).toContainText(/stranger tries to join in [1-4]\d s/);
  await type(page, "run until 59s");
  await expect(page.getByText("The time is up.")).toBeVisible();
  await expect(goals.getByRole("img", { name: "reached", exact: true })).toHaveCount(2);
  await race.click();
  await expect(page.getByRole("timer")).toBeVisible();
  await type(page, "docker swarm join-token --rotate worker");
  await expect(page.getByText(/You had \d+ s to spare/)).toBeVisible();
  await expect(goals.getByRole("img", { name: "reached", exact: true })).toHaveCount(5);
});

test("a lesson shows its concept first, names the mistake, and explains the result", async ({ page }) => {
  await begin(page, "first-service");
  await expect(page.locator(".lesson")).toContainText("desired state");
  await page.getByRole("button", { name: "Show me" }).click();
  await expect(terminal(page)).toContainText("Leader");
  await page.getByRole("button", { name: "Run", exact: true }).first().click();
  await expect(terminal(page)).toContainText("--name hello httpd");
  await page.getByRole("button", { name: "Back to the lesson" }).click();
  await expect(terminal(page)).not.toContainText("hello");
  await type(page, "docker service create --detach --name web ngnix");
  await expect(page.getByRole("note")).toContainText("did you mean nginx?");
  await expect(page.locator(".difference")).toContainText(["ngnix"]);
  await type(page, "docker service rm web");
  await type(page, "docker service create --detach --name web --replicas 2 nginx");
  await expect(page.locator(".account")).toContainText("swarm-worker1");
  expect(await violations(page)).toEqual([]);
});

test("work from an earlier revision goes on in that revision", async ({ page }) => {
  const typed = "docker service create --detach --name web --replicas 2 redis";
  const attempt = { log: [{ at: 1e9, to: 1e9, line: typed, undoCount: 1 }], at: 2e9, hints: 0, isAnswered: true };
  const kept = JSON.stringify({ solved: [], attempts: { "first-service": attempt } });
  await page.addInitScript((text) => localStorage.setItem("swarmlab.lessons", text), kept);
  await begin(page, "first-service");
  await expect(verdict(page)).toContainText("Solved");
  await page.getByRole("button", { name: "Start over" }).click();
  await expect(page.getByRole("button", { name: "Show me" })).toBeVisible();
  await type(page, typed);
  await expect(verdict(page)).toContainText("must run the image nginx");
});

test("a tutorial that begins with swarm init is one click away", async ({ page }) => {
  await open(page);
  await type(page, "docker swarm init");
  await page.getByRole("link", { name: "Start with machines that have not joined" }).click();
  await expect(page).toHaveTitle(/Three machines/);
  await type(page, "docker swarm init --advertise-addr $(hostname -i)");
  await expect(terminal(page)).toContainText("Swarm initialized");
  await type(page, "ssh node2");
  await type(page, "echo I am $HOSTNAME");
  await expect(terminal(page)).toContainText("I am node2");
});

test("the large sentence is the task, and after a try what that lacks", async ({ page }) => {
  const sentence = page.locator(".sentence");
  await begin(page, "first-service");
  await type(page, "docker service ls");
  await expect(verdict(page)).toContainText("Not solved yet");
  await expect(sentence).toHaveText("Run the image nginx as the service web, with two replicas.");
  await expect(page.getByText("with two replicas.").filter({ visible: true })).toHaveCount(1);

  await type(page, "docker service create --detach --name web nginx");
  await expect(sentence).toContainText(/1.*2/);
  await expect(sentence).toHaveText(await page.locator(".difference").first().innerText());

  await open(page, "?lang=ko#lesson=no-lost-request");
  await expect(page.locator(":is(.sentence, .lesson .task > p):visible", { hasText: /shop:2.*[가-힣]/ })).toHaveCount(
    1,
  );
});

test("a long task stands once, in the sheet, and leaves room for its goals", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 657 });
  await begin(page, "one-port");
  await expect(page.getByText("cannot be reached from outside")).toHaveCount(1);
  await expect(page.getByRole("list", { name: "Goals" })).toBeInViewport({ ratio: 0.99 });
});
