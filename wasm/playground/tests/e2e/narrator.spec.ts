/** The narrator and its frame, as a new visitor gets them. */
import { expect, test, type Page } from "@playwright/test";
import { drop, finish } from "./bring";
import {
  askWhy,
  choose,
  delayWorkers,
  goOnTo,
  halted,
  happened,
  idle,
  line,
  open,
  pause,
  remarks,
  reveal,
  seek,
  settled,
  sheet,
  showSheet,
  smallTexts,
  state,
  type,
  violations,
  watch,
} from "./page";

watch(test);
test.use({ viewport: { width: 1280, height: 720 }, storageState: { cookies: [], origins: [] } });

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const narrator = (page: Page) => page.locator(".narrator");

test("each stop of a crash has its cause, its marks and its countdown", async ({ page }) => {
  await open(page, "#playground@10");
  await button(page, "What to do with swarm-worker1").click();
  await expect(page.getByRole("menuitem", { name: /Cut its power/ })).toBeVisible();
  await expect(page.getByRole("menuitem", { name: /gossip/ })).toHaveCount(0);
  await page.getByRole("menuitem", { name: /Cut its power/ }).click();
  await expect(happened(page)).toContainText("lost power");
  await expect(narrator(page)).toContainText("only by its missing heartbeats");
  await expect(narrator(page)).not.toContainText("still reports");
  await askWhy(page);
  await expect(remarks(page)).toContainText("web-alb has 2 of 4 tasks running, but Docker still reports 4");
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await expect(page.locator(".card.lit")).toContainText(/swarm-worker1.*heartbeat timeout: \d+ s/s);
  await line(page).press("Enter");
  await expect(happened(page)).toContainText("No heartbeat came from swarm-worker1, so the manager marked it as down");
  await expect(remarks(page)).toContainText(
    "The managers marked swarm-worker1 as down because swarm-worker1 lost power",
  );
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await line(page).blur();
  await page.keyboard.press("ArrowLeft");
  await expect(happened(page)).not.toContainText("marked");
  await choose(page, "Menu", "Play through");
  await seek(page, 20);
  await button(page, "Play").click();
  await expect(happened(page)).toContainText(/Replacements for .* started on swarm-worker2/);
  // The demo's client has stopped calling the dead node.
  await seek(page, 55);
  await expect(page.locator("[data-client]")).toContainText("12/s answered");
});

test("one key leads through a lost quorum and a failed update", async ({ page }) => {
  await open(page, "#quorum-lost@0");
  await goOnTo(page, /lost their quorum/);
  await goOnTo(page, /called an election/);
  await expect(narrator(page)).toContainText("A leader needs more than half");
  // A rule is said once in a run.
  await goOnTo(page, /became the leader/);
  await expect(narrator(page)).not.toContainText("A leader needs more than half");
  await open(page, "?lang=en#bad-image@0");
  await goOnTo(page, /An update of \S+ began/);
  await goOnTo(page, /paused the update/);
  await expect(page.getByRole("button", { name: /^Drain/ })).toHaveCount(0);
});

test("the first minute says what the run does when the visitor leaves its script", async ({ page }) => {
  await delayWorkers(page);
  await open(page);
  await button(page, "What to do with swarm-worker1").click();
  await page.getByRole("menuitem", { name: /Cut its power/ }).click();
  await expect(happened(page)).toContainText("lost power");
  await goOnTo(page, /was drained/);
  await goOnTo(page, /no suitable node/);

  // This is the last stop, and its verdicts stay until the visitor goes on.
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await expect(page.locator(".stamp.struck")).toHaveCount(3);
  await expect(page.locator(".count")).toContainText("0 of 4 running");
});

test("dead tasks answer nothing, and the first minute counts its steps to the end", async ({ page }) => {
  await open(page);
  await goOnTo(page, /lost power/);
  await expect(page.getByRole("button", { name: /was running/ })).toHaveCount(4);
  await expect(page.locator("[data-client] .counts")).toContainText(/^\s*0\/s answered/);
  await expect(page.locator(".client.outage")).toBeVisible();
  expect(await violations(page)).toEqual([]);
  await goOnTo(page, /An update of web-alb began/);
  await expect(sheet(page)).toContainText("Step 5 of 5");
});

test("a note is shown at its step only", async ({ page }) => {
  await open(page, "#stack-deploy@80");
  await expect(narrator(page)).toContainText("is no longer in the file");
  await goOnTo(page, /shop_mailer was removed/);
  await expect(narrator(page)).not.toContainText("is no longer in the file");
});

test("expectations that the user has broken are hidden, or explained", async ({ page }) => {
  await open(page, "#node-lost@10");
  await type(page, "docker service scale -d web=1");
  await finish(page);
  await showSheet(page, "Events");
  await expect(sheet(page)).toContainText("web=1");
  await expect(page.locator(".fails, .failing")).toHaveCount(0);

  // The expectations of the user's own file still count, even under the title of the example.
  const yaml = [
    "title: A node loses power",
    "cluster: {managers: 1}",
    "steps: [{run: docker service create -d --name web nginx}]",
    "expect: [{at: 30s, service: web, running: 1}]",
  ].join("\n");
  await drop(page, { "own.yaml": yaml });
  await seek(page, 10);
  await type(page, "docker service scale -d web=2");
  await expect(page.locator(".mark.fails")).toBeAttached();
  await expect(page.locator(".failing")).toHaveAccessibleName(
    /After your changes, 1 of the scenario’s expectations fails/,
  );
  expect(await violations(page)).toEqual([]);
});

for (const [address, width, height, colorScheme] of [
  ["#bad-image@40", 1280, 720, "light"],
  ["?lang=ko#quorum-lost@45", 390, 844, "dark"],
  ["#what-if-a-worker-dies-during-the-update@25", 1280, 720, "dark"],
  ["?lang=ko#what-if-two-managers-fail@60", 1920, 1080, "light"],
] as const) {
  test(`${address} has few controls and no small text`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await open(page, address);
    if (address.includes("what-if")) {
      await expect(page.locator("strong.answer").first()).toBeVisible();
      await settled(page);
    }
    await expect(happened(page)).not.toBeEmpty();
    expect(
      await page
        .locator(":is(button, a, select, input, textarea, summary):not(article *, .sheet *, .hidden):visible")
        .count(),
    ).toBeLessThanOrEqual(25);
    expect(await smallTexts(page)).toEqual([]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
    expect(await violations(page)).toEqual([]);
  });
}

test("an embed can be only the picture and the sentence", async ({ page }) => {
  await page.setViewportSize({ width: 720, height: 480 });
  await open(page, "?embed=picture#node-lost@0");
  await goOnTo(page, /lost power/);
  await expect(page.getByRole("article").last()).toBeInViewport({ ratio: 0.999 });
  await expect(line(page)).toBeHidden();
  expect(await violations(page)).toEqual([]);
});

const sh = (code: string) => `\n\`\`\`sh\n${code}\n\`\`\`\n`;
const NOTES = `<!-- swarmlab example=playground begins=10s -->\n\nList the tasks.${sh("docker node ls\ndocker service ps web-alb")}
Update them.${sh("docker service update --force web-alb\ndocker service scale -d web-alb=5")}`;
const cut = (page: Page, selector: string) =>
  page.locator(selector).evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).length);

test("a page is taught in full screen with one key, and its tables are whole", async ({ page }) => {
  await open(page);
  await drop(page, { "a.md": NOTES });
  await expect(page.getByText("List the tasks.")).toBeVisible();
  await page.keyboard.press("Enter");
  await expect(page.locator(".block .table")).toHaveCount(2);
  await expect.poll(() => cut(page, ".output pre")).toBe(0);
  await page.setViewportSize({ width: 1920, height: 1080 });
  await button(page, "Full screen").click();
  await expect(page.getByText("Update them.")).toBeHidden();
  await expect.poll(() => cut(page, ".output pre")).toBe(0);
  await expect(button(page, "Go on with block 2")).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page.getByText("Update them.")).toBeVisible();
  await expect(page.getByText("List the tasks.")).toBeHidden();
  expect(
    await page
      .locator(".present > pre")
      .evaluate((it) => parseFloat(getComputedStyle(it).fontSize) * it.currentCSSZoom),
  ).toBeGreaterThan(24);
  expect(await violations(page)).toEqual([]);
});

test("the key of a lecture takes the first choice for a placeholder", async ({ page }) => {
  await open(page);
  const drain = sh("# Empty the node first.\ndocker node update --availability drain <NODE>");
  await drop(page, { "a.md": `${NOTES.split("\n")[0]}\n\nDrain.${drain}\nList.${sh("docker node ls")}` });
  await button(page, "Full screen").click();
  await expect(narrator(page).locator(".steps code")).toHaveText(/^docker node update/);
  await page.keyboard.press("PageDown");
  const choice = page.locator(".choice").first();
  await expect(choice).toHaveCSS(
    "font-size",
    await page.locator(".picker").evaluate((it) => getComputedStyle(it).fontSize),
  );
  const [node] = (await choice.innerText()).split(/\s/);
  await expect(button(page, `Go on with ${node}`)).toBeVisible();
  expect(await violations(page)).toEqual([]);
  await page.keyboard.press("PageDown");
  await expect(happened(page)).toContainText(`${node} was drained`);
});

test("a line that is typed within a running block runs after the block", async ({ page }) => {
  await open(page);
  await drop(page, { "a.md": NOTES });
  await button(page, "Run").last().click();
  await expect(happened(page)).toContainText("An update of web-alb began");
  await halted(page);
  await button(page, "Console").click();
  for (let count = 1; count <= 2; count += 1) {
    await halted(page);
    await type(page, "docker service ps web-alb");
    await expect(page.getByRole("log").locator(".table")).toHaveCount(count);
  }
  await expect(page.getByRole("log")).toContainText(/converged.*scaled to 5.*service ps/s);
  await finish(page);
  await showSheet(page, "Services");
  await expect(page.getByText("5 of 5 running")).toBeVisible();
  await showSheet(page, "Page");
  await expect(page.locator(".block").last()).toContainText(/converged.*scaled to 5/s);
});

test("the console grows with its output, cuts nothing, and shows long output from its start", async ({ page }) => {
  await open(page, "#lesson=find-the-fault");
  const log = page.getByRole("log");
  const low = (await log.boundingBox())?.height ?? 0;
  await type(page, "docker service ps --no-trunc web");
  await expect(log.getByText(/No such image/).first()).toBeInViewport({ ratio: 0.999 });
  await expect.poll(() => cut(page, ".log")).toBe(0);
  await type(page, "help");
  await expect(log.locator(".typed").last()).toBeInViewport();
  expect((await log.boundingBox())?.height).toBeGreaterThan(low);
});

test("letters go to the console, a notice of docker is not red, and a tie is called one", async ({ page }) => {
  await open(page, "#playground@10");
  await page.getByRole("button", { name: /web-alb\.1 running/ }).click();
  await expect(page.locator(".stamp.winner")).toContainText("a tie");
  await expect(page.getByText("it is as good as swarm-worker2")).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(page.locator(".inspector")).toBeHidden();
  await page.keyboard.type("uptime");
  await expect(line(page)).toHaveValue("uptime");
  await type(page, "echo 'services: {a: {image: nginx}}' | docker stack deploy -c - s");
  await expect(page.locator(".log pre.output", { hasText: "--detach" })).toBeVisible();
});

test("a click on an outcome plays such a run", async ({ page }) => {
  // Chance decides whether worker1 has the task.
  const experiment = `version: 1
cluster: {managers: [{name: manager1, availability: drain}], workers: 2}
steps:
  - {at: 1s, run: docker service create --detach --name web nginx}
  - {at: 10s, crash: worker1}
variants: [{name: 1 replica}, {name: 2 replicas, set: [web.replicas=2]}]
`;
  await open(page, "#playground@0");
  await drop(page, { "experiment.yaml": experiment });
  await page.locator(".board").waitFor();
  await reveal(page);

  for (const [name, running] of [
    [/% Nothing goes wrong/, "1 of 1"],
    [/% web is down for/, "0 of 1"],
  ] as const) {
    const outcome = page.getByRole("button", { name }).first();
    await outcome.click();
    await expect(outcome).toHaveAttribute("aria-pressed", "true");
    await expect(happened(page)).toContainText("loses power");
    await pause(page);
    await expect(page.locator(".column").first()).toContainText(`${running} running`);
  }
});

test("an offer brings the failure that makes it matter, or is withdrawn", async ({ page }) => {
  await open(page, "#playground@10");
  await choose(page, "Change web-alb", "What if…");
  await expect(page.getByRole("menuitem", { name: "stop-first: no difference here" })).toBeVisible();
  await page.keyboard.press("Escape");
  await button(page, "What if…").click();
  await page.getByRole("menuitem", { name: "there are 3 managers" }).click();
  await expect(page.locator(".column")).toHaveCount(2);
  await showSheet(page, "Details");
  await expect(page.getByRole("row", { name: /^quorum lost.*kept/ })).toBeVisible();
});

test("a prediction is asked before its event", async ({ page }) => {
  await open(page, "#lesson=no-majority");
  await expect(state(page)).toHaveAttribute("data-at", String(19e9));
  await expect(page.getByRole("article", { name: /no power/ })).toHaveCount(0);
  await button(page, "All four").click();
  await expect(page.getByRole("article", { name: /no power/ })).toHaveCount(2);
});

test("a learner who is stuck can be shown, keeps their work, and goes on with one key", async ({ page }) => {
  await open(page, "#lessons");
  await expect(page.locator("dialog .primary")).toBeFocused();
  await open(page, "?lang=en#lesson=first-service");
  await type(page, "docker service create -d --name web nginx");
  await page.getByRole("button", { name: "Show me" }).click();
  await button(page, "Back to the lesson").click();
  await idle(page);
  await type(page, "docker service scale -d web=2");
  await expect(page.locator(".verdict.solved")).toBeVisible();
  await line(page).press("Enter");
  await expect(page).not.toHaveURL(/first-service/);
});

for (const [language, reports, noLeader, paused] of [
  ["en", /still reports/, /^\s*The managers have no leader/, "already begun"],
  ["ko", /docker/i, /새 리더를 뽑을 때까지/, "이미 시작한 교체"],
] as const) {
  test(`docker reports no count without a quorum (${language})`, async ({ page }) => {
    await open(page, `?lang=${language}#quorum-lost@63`);
    await expect(page.locator(".tally.lost")).toBeVisible();
    await expect(page.locator(".count.short")).toBeVisible();
    await expect(page.locator(".services", { hasText: reports })).toHaveCount(0);
  });

  test(`the remark on an election is a sentence (${language})`, async ({ page }) => {
    await open(page, `?lang=${language}#quorum-lost@121.5`);
    await askWhy(page);
    await expect(page.locator(".notice").first()).toContainText(noLeader);
  });

  test(`a paused update shows its failed task, and says what goes on (${language})`, async ({ page }) => {
    await open(page, `?lang=${language}#bad-image@13.1`);
    await expect(page.locator(".update", { hasText: paused })).toBeVisible();
    const task = page.locator(".task.failed").first();
    const red = await task.locator(".how").evaluate((state) => getComputedStyle(state).color);
    await expect(task.locator(".name")).toHaveCSS("color", red);
    expect(await violations(page)).toEqual([]);
  });
}

test("a command in a sentence is shown as code", async ({ page }) => {
  await open(page, "#quorum-lost@30");
  await goOnTo(page, /docker node ls.* reached no leader/);
  await expect(happened(page).locator("code")).toHaveText("docker node ls");
  await expect(happened(page)).not.toContainText("`");
});

test("the line of a job counts its running, complete and failed tasks", async ({ page }) => {
  await open(page, "#nightly-batch@3");
  await pause(page);
  await seek(page, 3);
  await expect(page.locator(".services .count")).toHaveText("2 running, 0 complete");
  await expect(page.locator(".services")).not.toContainText("still reports");
  await seek(page, 45);
  await expect(page.locator(".services .count").last()).toHaveText("0 running, 0 complete, 3 failed");
});

test("several updates leave a card in view on a phone", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, "#bad-image@43");
  await pause(page);
  await seek(page, 43);
  await expect(page.locator(".update")).toHaveCount(3);
  await page.evaluate(() => scrollTo(0, 0));
  const [card, timeline] = [
    await page.locator(".card").first().boundingBox(),
    await page.locator(".time").boundingBox(),
  ];
  expect(card && card.y + card.height).toBeLessThan(timeline?.y ?? 0);
});
