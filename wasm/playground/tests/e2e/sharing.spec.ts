/** Passing a run on: links and downloads with placeholders, the page inside another one, and lessons with hints. */
import { expect, test } from "@playwright/test";
import axe from "axe-core";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { drop } from "./bring";
import { copiedLink, open, state, type, watch } from "./page";

watch(test);
test.use({ permissions: ["clipboard-read", "clipboard-write"] });

/** A blog of another origin, with the HTML in the query. Only its top is in sight: a hidden frame does not play. */
const blog = createServer((request, response) => {
  const code = decodeURIComponent(request.url?.slice(2) ?? "");
  response.setHeader("content-type", "text/html");
  response.end(`<!doctype html><link rel="icon" href="data:,"><input><div style="height: 85vh"></div>${code}`);
});
const host = () => `http://127.0.0.1:${(blog.address() as AddressInfo).port}/`;
test.beforeAll(() => new Promise<void>((resolve) => blog.listen(0, "127.0.0.1", resolve)));
test.afterAll(() => void blog.close());

test("a link has placeholders for credentials, unless its maker asks for the values", async ({ page }) => {
  await open(page);
  await type(page, "docker network create -d overlay mine");
  await drop(page, { "a.yml": "services:\n  db:\n    environment:\n      api_key: plum3\n    image: redis\n" });
  await type(page, "docker service create --detach --name db -e POSTGRES_PASSWORD=hunter2 -e MODE=live postgres");
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.locator(".share").getByRole("note")).toHaveText(
    "Placeholders stand for the secret values of api_key, POSTGRES_PASSWORD.",
  );
  const { yaml } = await copiedLink(page);
  expect(yaml).toContain("-e POSTGRES_PASSWORD=placeholder-2 -e MODE=live");
  expect(yaml).not.toMatch(/hunter2|plum3/);
  expect(new URL(page.url()).hash).toBe("");
  await page.evaluate(axe.source);
  const found = await page.evaluate(() => (globalThis as unknown as { axe: typeof axe }).axe.run(".share"));
  expect(found.violations).toEqual([]);

  await page.getByRole("button", { name: "Copy it with the values" }).click();
  await expect.poll(async () => (await copiedLink(page)).yaml).toContain("hunter2");
  await expect(page.locator(".share").getByRole("note")).toContainText("Everyone who gets it can read the values");
});

test("the link to a stack has none of the values in its files", async ({ page }) => {
  await open(page);
  await drop(page, {
    "shop.yml":
      "services:\n  web:\n    image: nginx\n    env_file: web.env\n    environment: {TOKEN: pear7}\n    secrets: [key]\n" +
      "secrets:\n  key: {file: key.txt}\n",
    "web.env": "LICENCE=plum3\n",
    "key.txt": "quince and\nfig\n",
  });
  await expect(page.locator(".review")).toContainText("Findings");
  await page.getByRole("button", { name: "Share" }).click();

  const shared = JSON.stringify(await copiedLink(page));
  expect(shared).toContain("LICENCE=placeholder-");
  expect(shared).not.toMatch(/pear7|plum3|quince/);
});

test("a saved scenario keeps what was typed, and a trace does not", async ({ page }) => {
  await open(page);
  await type(page, "docker network create -d overlay mine");
  await drop(page, { "web.env": "LICENCE=plum3\n" });
  await type(page, "docker service create --detach --name db --env-file web.env -e PASSWORD=hunter2 app");

  const saved = async (click: () => Promise<void>) => {
    const download = page.waitForEvent("download");
    await click();
    return readFileSync(await (await download).path(), "utf8");
  };
  const fromMenu = (item: RegExp) => async () => {
    await page.getByRole("button", { name: "Save", exact: true }).click();
    await page.getByRole("menuitem", { name: item }).click();
  };

  const scenario = await saved(fromMenu(/^Scenario/));
  expect([scenario.includes("hunter2"), scenario.includes("plum3")]).toEqual([true, false]);
  const trace = await saved(fromMenu(/^Event trace/));
  expect(trace).toContain("PASSWORD=placeholder-");
  expect(trace).not.toMatch(/hunter2|plum3/);
  expect(await saved(() => page.getByRole("button", { name: "Save it with the values" }).click())).toContain("plum3");
});

test("a link that is made under a token lacks it", async ({ page }) => {
  await open(page, "?token=0123#node-lost");
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByText("The link is in your clipboard.")).toBeVisible();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toMatch(/\d\/swarmlab\.html#node-lost/);
  expect(page.url()).toContain("token=0123");
});

for (const [fragment, command, outcome] of [
  ["playground@10", "docker service scale --detach web-alb=5", "of 5 running"],
  ["lesson=first-service", "docker service create --detach --name web --replicas 2 nginx", "✓ Solved"],
] as const) {
  test(`${fragment} works inside another page, which it neither scrolls nor takes the focus from`, async ({ page }) => {
    await open(page, `#${fragment}`);
    await page.getByRole("button", { name: "Share" }).click();
    await page.getByRole("button", { name: "Embed in a page" }).click();
    await expect(page.getByText("This HTML is in your clipboard.")).toBeVisible();
    const code = await page.evaluate(() => navigator.clipboard.readText());
    await page.goto(`${host()}?${encodeURIComponent(code.replace('"lazy"', '"eager"'))}`);
    await page.locator("input").focus();
    const frame = page.frameLocator("iframe");
    await expect(frame.locator(".page")).toHaveAttribute("data-known", "true");
    // A line that is entered by a script: a user would have scrolled there.
    const line = frame.getByLabel("A line for the console");
    const enter = async (text: string) => {
      await line.evaluate((field: HTMLTextAreaElement, value) => {
        field.value = value;
        field.dispatchEvent(new Event("input", { bubbles: true }));
        field.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true }));
      }, text);
    };
    await enter(command);
    await expect(frame.getByText(outcome)).toBeVisible();
    const outside = () =>
      frame.locator("html").evaluate((root) =>
        [...root.querySelectorAll("article, .time, .console textarea, .verdict h2")]
          .filter((one) => {
            const { top, right, bottom, height } = one.getBoundingClientRect();
            const room = (one.closest(".stage") ?? root).getBoundingClientRect();
            return height === 0 || top < room.top || right > room.right || bottom > room.bottom;
          })
          .map((one) => one.className),
      );
    await expect.poll(outside).toEqual([]);
    // An editor takes the focus where it may.
    await enter("vi a.txt");
    await expect(frame.getByRole("textbox", { name: "a.txt" })).toBeVisible();
    await expect(page.locator("input")).toBeFocused();
    expect(await page.evaluate(() => scrollY)).toBe(0);

    await frame.getByRole("button", { name: "Close" }).click();
    await expect(line).toBeFocused();
    const opened = page.context().waitForEvent("page");
    await frame.getByRole("link", { name: "Open in swarmlab" }).click();
    const whole = await opened;
    await expect(state(whole)).toHaveAttribute("data-ready", "true");
    await expect(whole.getByRole("button", { name: "Share" })).toBeVisible();
  });
}

test("a teacher gives a lesson hints, and a goal about a label", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Lessons" }).click();
  await page.getByRole("button", { name: "Make a lesson" }).click();
  await page.getByRole("button", { name: "It begins here" }).click();
  await type(page, "docker service scale web-alb=6");
  await type(page, "docker node update --label-add disk=ssd swarm-worker1");
  await page.getByRole("button", { name: "Choose the goals" }).click();
  await page.getByLabel("swarm-worker1 has the label disk=ssd").check();
  await page.getByLabel("Title").fill("Two more");
  await page.getByLabel("Exercise: what has to be achieved").fill("Run six replicas.");
  await page.getByLabel("Hints").fill('Think: "more".\n\nUse `docker service scale`.');
  await page.getByRole("button", { name: "Try it" }).click();
  await page.getByRole("button", { name: "Show a hint" }).click();
  await expect(page.locator(".hint")).toContainText(/1 of 2\s*Think: "more"\./);
  await expect(page.getByRole("listitem").filter({ hasText: "swarm-worker1 has the label disk=ssd" })).toBeVisible();
});
