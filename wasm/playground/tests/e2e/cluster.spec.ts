/** An operator's own cluster: imported from `docker inspect`, given a plan, broken, and repaired. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { drop, paste } from "./bring";
import { copiedLink, line, open, pause, showSheet, type, violations, watch } from "./page";

watch(test);
test.use({ permissions: ["clipboard-read", "clipboard-write"] });

const sample = (name: string) => readFileSync(new URL(`../../../../docs/sample/${name}`, import.meta.url), "utf8");
const INSPECTED = sample("inspect.jsonl");
const objects = (has: string) =>
  JSON.stringify(
    INSPECTED.split("\n").flatMap((one) => (one.includes(has) ? [JSON.parse(one)] : [])),
    null,
    4,
  );
const news = (page: Page, text: string) => page.getByRole("status").filter({ hasText: text });

test("dropped output of docker inspect is imported, and a stack file offers its plan", async ({ page }) => {
  await open(page);
  await drop(page, { "cluster.json": INSPECTED });
  await expect(news(page, "Imported 6 nodes and 2 services")).toBeVisible();
  await expect(page.getByRole("article")).toHaveCount(6);
  await drop(page, { "next.yml": sample("next.yml") });
  await expect(line(page)).toHaveValue("docker stack deploy -c next.yml shop");
  await page.getByRole("button", { name: "Show the plan" }).click();
  const plan = page.getByRole("dialog", { name: "What would this deployment do?" });
  await expect(plan).toContainText("Image: nginx:1.25 → nginx:1.27");
  await expect(plan).toContainText("shop_data");
  await expect.poll(() => violations(page)).toEqual([]);
  await plan.getByLabel("Stack").fill("other");
  await plan.getByLabel("--prune").check();
  await expect(plan).toContainText("port '80' is already in use");
  await plan.getByRole("button", { name: "Deploy…" }).click();
  await expect(line(page)).toHaveValue("docker stack deploy --prune -c next.yml other");
  await expect(plan).toHaveCount(0);
});

test("services and nodes can be pasted one after the other, with their prompts", async ({ page }) => {
  await open(page);
  const services = objects('"TaskTemplate"').replace('"Image"', '"Env": ["DB_PASSWORD=hunter2hunter2"], "Image"');
  await line(page).focus();
  await paste(page, `$ docker service inspect $(docker service ls -q)\n${services}`);
  await expect(page.getByRole("alert")).toContainText("The cluster was not imported");
  await expect(page.getByRole("article")).toHaveCount(3);
  await paste(page, objects('"Availability"'));
  await expect(news(page, "Imported 6 nodes and 2 services")).toContainText(/is a guess.*DB_PASSWORD of shop_/s);
  await page.getByRole("button", { name: "Share" }).click();
  const { yaml } = await copiedLink(page);
  expect(yaml).toContain("DB_PASSWORD=placeholder-1");
  expect(yaml).not.toContain("digests");
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Open a redacted copy" }).click();
  await expect(news(page, "Imported 6 nodes")).not.toContainText("DB_PASSWORD");
  await expect(page.getByText("shop_web", { exact: true })).toHaveCount(0);
  await expect(page).toHaveTitle(/redacted/);
  await page.getByRole("button", { name: "Share" }).click();
  await copiedLink(page);
  await expect(page.locator(".share").getByRole("note")).toHaveCount(0);
});

test("a file of Windows PowerShell is imported", async ({ page }) => {
  await open(page);
  await showSheet(page, "File");
  const buffer = Buffer.from(`\ufeff${objects('"Availability"').replaceAll("\n", "\r\n")}`, "utf16le");
  await page.locator("input[type=file]").setInputFiles({ name: "nodes.json", mimeType: "application/json", buffer });
  await expect(news(page, "Imported 6 nodes and 0 services")).toBeVisible();
});

test("the worst failure comes first", async ({ page }) => {
  await open(page);
  await drop(page, { "cluster.json": INSPECTED });
  await expect(page.getByRole("article")).toHaveCount(6);
  await page.getByRole("button", { name: "Break it" }).click();
  const worst = page.getByRole("dialog").getByRole("listitem").first();
  await expect(worst).toContainText(/shop_db/);
  await expect(worst).toContainText("worker1");
});

const SHOP = `version: 1
cluster: {managers: [{name: m, availability: drain}], workers: [{name: w, count: 2}]}
steps: [{at: 0s, run: docker service create -d --name web --replicas 4 nginx}]
`;

test("a sequence is played as a story, and its remedy is applied", async ({ page }) => {
  await open(page);
  await drop(page, { "shop.yaml": SHOP });
  await expect(page.getByRole("article", { name: /^w2/ })).toBeVisible();
  await page.getByRole("button", { name: "Break it" }).click();
  const found = page.getByRole("region", { name: "One thing after another" });
  const story = found.getByRole("listitem").filter({ hasText: "web is served at every moment" });
  await expect(story).toContainText(/1\. drain w1 and bring it back\s*web: w2×4.*2\. drain w2/s);
  await story.getByRole("button", { name: "Play the story" }).click();
  await expect(page.getByRole("article")).toHaveCount(6);
  await pause(page);
  const second = page.getByRole("button", { name: /2\. drain w2/ });
  await second.click();
  await expect(second).toHaveAttribute("aria-current", "step");
  await expect(page.getByRole("article", { name: /^w2.*drain/ })).toHaveCount(1);

  await page.getByRole("button", { name: "What else breaks it" }).click();
  await story.getByRole("button", { name: "Find a remedy" }).click();
  await expect(story).toContainText("limit web to 2 per node");
  await expect(story).toContainText(/tested together with these changes:.*run 3 managers/s);
  await expect.poll(() => violations(page)).toEqual([]);
  await story.getByRole("button", { name: "Apply all" }).click();
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await expect(page.getByRole("article")).toHaveCount(5);
  await type(page, "tick 1m");
  await expect(page.getByRole("log")).toContainText("--replicas-max-per-node 2 web");
  await page.getByRole("button", { name: "Break it" }).click();
  await expect(found).toContainText(/Tried all \d+ sequences/);
  await expect(story).toHaveCount(0);
});
