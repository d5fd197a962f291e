/** After any input the page shows the numbers of the core. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { all, isWanted, shownTasks } from "../../src/simulation/tasks";
import { dice, seeds } from "../dice";
import { viewAt } from "./core";
import { finish } from "./bring";
import { askWhy, idle, open, pause, seek, state, type, watch } from "./page";

watch(test);

const saved = async (page: Page) => {
  await page.getByRole("button", { name: "Save", exact: true }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("menuitem", { name: "Scenario" }).click();
  return readFileSync(await (await download).path(), "utf8");
};

/** What the page says of services and nodes. */
const shown = (page: Page) =>
  page.evaluate(() => {
    const text = (element: Element | null) => (element?.textContent ?? "").replace(/\s+/g, " ").trim();
    const services = [...document.querySelectorAll('ul[aria-label="Services"] li')].flatMap((row) => {
      const count = /(\d+) of (\d+) running/.exec(text(row));
      return count ? [`${text(row.querySelector("strong"))} ${count[1]}/${count[2]}`] : [];
    });
    const nodes = [...document.querySelectorAll("article")].map(
      (card) => `${text(card.querySelector("strong"))} ${card.querySelectorAll("[data-task]").length}`,
    );
    return { services, nodes: nodes.sort() };
  });

async function compare(page: Page) {
  await pause(page);
  const yaml = await saved(page);
  const at = Number(await state(page).getAttribute("data-at"));
  const core = viewAt(yaml, at);
  expect(await state(page).getAttribute("data-fingerprint"), yaml).toBe(core.fingerprint);
  const tasks = shownTasks(all(core.tasks), at / 1e6).filter((task) => task.node !== null || isWanted(task));
  const count = (node: number) => tasks.filter((task) => task.node === node).length;
  const expected = {
    services: core.view.services.map((one) => `${one.name} ${one.alive}/${one.replicas ?? one.wanted}`),
    nodes: core.view.nodes.map((one) => `${one.name} ${count(one.id)}`).sort(),
  };
  await expect.poll(() => shown(page), { message: yaml }).toEqual(expected);
  if (!(await page.locator(".situation").isVisible())) await askWhy(page);
  const said = await page.locator(".situation").innerText();
  expect(said).not.toBe("");
  for (const [, name, running, wanted] of said.matchAll(/(\S+) has (\d+) of (\d+)/g))
    expect(expected.services).toContain(`${name} ${running}/${wanted}`);
}

test("a service that is removed and created again is counted again", async ({ page }) => {
  await open(page);
  await type(page, "docker service rm web-alb");
  await type(page, "docker service create --detach --name web-alb --replicas 5 nginx");
  await finish(page);
  await expect(page.getByText("5 of 5 running")).toBeVisible();
  await compare(page);
});

test("the tasks of a removed service keep their names while they stop", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "docker service rm web-alb");
  await seek(page, 11);
  await expect(page.locator(".task.leaving .name")).toHaveText(Array(4).fill(/^web-alb\.\d$/));
});

const NAMES = ["web-alb", "a", "b"];
const NODES = ["swarm-manager", "swarm-worker1", "swarm-worker2"];

for (const seed of seeds(3)) {
  test(`random lines, clicks and moments (${seed})`, async ({ page }) => {
    const roll = dice(seed);
    const pick = <T>(from: T[]) => from[roll(from.length)] as T;
    const line = () =>
      pick([
        () => `docker service create --detach --name ${pick(NAMES)} --replicas ${1 + roll(6)} nginx`,
        () => `docker service create --detach --name ${pick(NAMES)} --mode global nginx`,
        () => `docker service rm ${pick(NAMES)}`,
        () => `docker service scale --detach ${pick(NAMES)}=${roll(9)}`,
        () => `docker service update --detach --force ${pick(NAMES)}`,
        () => `docker node update --availability ${pick(["active", "drain", "pause"])} ${pick(NODES)}`,
        () => `crash ${pick(NODES.slice(1))}`,
        () => `recover ${pick(NODES.slice(1))}`,
        () => "undo",
        () => "redo",
      ])();
    await open(page);
    for (let step = 0; step < 14; step += 1) {
      if (roll(4) === 0) {
        const unselected = page.locator(".services:not(:has(.selected)) .pick");
        if ((await unselected.count()) > 0) await unselected.first().click();
        const buttons = page.locator(".narrator .primary, .acts button:not([disabled])");
        const button = buttons.nth(roll(Math.max(1, await buttons.count())));
        if ((await buttons.count()) > 0) await button.click();
        await idle(page);
      } else await type(page, line());
      await pause(page);
      const at = Number(await state(page).getAttribute("data-at")) / 1e9;
      const next = Math.round(Math.max(0, at + roll(14) - 2));
      // A new web-alb ends the demo's client. The slider then reaches only as far as something happens.
      if ((await page.locator("[data-client]").count()) > 0) await seek(page, next);
      else await type(page, `goto ${next}s`);
      if (step % 3 === 2) await compare(page);
    }
    await compare(page);
  });
}
