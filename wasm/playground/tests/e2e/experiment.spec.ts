/** One question with its variants side by side. */
import { expect, test, type Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { drop } from "./bring";
import {
  choose,
  counted,
  expectAccessible,
  idle,
  misplaced,
  open,
  pause,
  reveal,
  seek,
  settled,
  sheet,
  showSheet,
  state,
  storedWorks,
  type,
  violations,
  watch,
} from "./page";

watch(test);
test.use({ viewport: { width: 1280, height: 720 }, permissions: ["clipboard-read", "clipboard-write"] });

const MANAGERS = "what-if-two-managers-fail";
const UPDATE = "what-if-a-worker-dies-during-the-update";

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const columns = (page: Page) => page.locator(".column");
const outcomes = (page: Page) => page.getByRole("table", { name: "Outcomes" });
const answers = (page: Page) => page.locator("strong.answer");
const kept = async (page: Page) => (await storedWorks(page))[0]?.yaml ?? "";

async function answered(page: Page, count: number) {
  await idle(page);
  await expect(columns(page)).toHaveCount(count);
  await reveal(page);
  await expect(page.locator(".answer.muted")).toHaveCount(0);
  await expect(page.locator(".board")).toHaveAttribute("aria-busy", "false");
  // The first few runs give no odds.
  await expect(page.locator(".provisional", { hasText: /in (\d+|none) of \d+ (runs|others)/ })).toHaveCount(0);
  await settled(page);
}

/** Makes a variant from a menu. Those of nodes and services have their questions one click further. */
async function whatIf(page: Page, opener: string, name: string, count = 2) {
  if (opener.startsWith("Change")) await showSheet(page, "Services");
  await choose(page, opener, ...(/^(What to do|Change)/.test(opener) ? ["What if…", name] : [name]));
  await answered(page, count);
}

async function download(page: Page): Promise<string> {
  await button(page, "Save").click();
  const file = page.waitForEvent("download");
  await page.getByRole("menuitem", { name: "Scenario" }).click();
  return readFileSync(await (await file).path(), "utf8");
}

async function share(page: Page): Promise<string> {
  await button(page, "Share").click();
  await expect(page.getByText("The link is in your clipboard.")).toBeVisible();
  return page.evaluate(() => navigator.clipboard.readText());
}

/** What has happened in each column up to a moment. */
async function fingerprints(page: Page, seconds: number) {
  await seek(page, seconds);
  await expect(page.locator(`.column:not([data-at="${seconds * 1e9}"])`)).toHaveCount(0);
  return columns(page).evaluateAll((all) => all.map((one) => one.dataset["fingerprint"]));
}

/** The texts that are cut off, or that one has to scroll to. */
const unseen = (page: Page, parts = ".answer, .card, .card button") =>
  page.locator(".board").evaluate((board, selector) => {
    const room = board.getBoundingClientRect();
    return [...board.querySelectorAll(selector)]
      .filter((one) => {
        const { right, bottom } = one.getBoundingClientRect();
        return (
          right > room.right || bottom > room.bottom || (!one.matches(".card") && one.scrollWidth > one.clientWidth + 1)
        );
      })
      .map((one) => one.textContent);
  }, parts);

test("a classic question is two clicks away, and its answer is about the quorum", async ({ page }) => {
  await open(page);
  await button(page, "What if…").click();
  await expect(page.getByRole("dialog")).toBeVisible();
  await expect.poll(() => violations(page)).toEqual([]);
  await button(page, "What if two managers fail?").click();
  await answered(page, 3);
  await showSheet(page, "Details");
  await expect(outcomes(page).getByRole("row", { name: /^quorum lost.*lost.*kept/ })).toBeVisible();
  await expect.poll(() => unseen(page)).toEqual([]);
  await page.goBack();
  await expect(button(page, "Break it")).toBeVisible();
});

test("work in every column is kept, shared, embedded and downloaded", async ({ page }) => {
  await open(page, "#playground@10");
  await whatIf(page, "What to do with swarm-worker2", "swarm-worker2 fails: now");
  await type(page, "docker service scale -d web-alb=5");
  await button(page, "swarm-worker2 fails").click();
  await type(page, "docker service scale -d web-alb=7");
  await answered(page, 2);
  await expect.poll(() => kept(page)).toContain("web-alb=7");

  // The file opens with the run that the core chooses, which need not be the one that was typed into.
  const opened = async () => {
    await answered(page, 2);
    await counted(page);
    return fingerprints(page, 50);
  };
  await page.reload();
  const prints = await opened();
  await expect(columns(page)).toContainText(["5 of 5 running", "7 of 7 running"]);
  const isSame = async () => expect(await opened()).toEqual(prints);

  const file = await download(page);
  expect(file).toMatch(/web-alb=5.*^variants:.*crash=swarm-worker2@10s.*web-alb=7/ms);
  const link = await share(page);
  await page.evaluate(() => localStorage.clear());
  await page.goto("about:blank");
  await page.goto(link);
  await isSame();

  await open(page, "?lang=en#node-lost@1");
  await drop(page, { "experiment.yaml": file });
  await isSame();

  await page.setViewportSize({ width: 720, height: 480 });
  await page.goto(link.replace("#", "?embed#"));
  await isSame();
  await expect.poll(() => unseen(page)).toEqual([]);
});

test("lines land at one moment, and a stuck update can be read in one layout", async ({ page }) => {
  await open(page, "#playground@10");
  await whatIf(page, "What if…", "I type something else");
  await type(page, "docker service update -d --image nginx:1.27 --update-order start-first web-alb");
  await button(page, "Console").click();
  await page.getByLabel("Lines go to").selectOption("as it is");
  await type(page, "docker service update -d --image nginx:1.27 web-alb");
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await expect(page.locator(".script time")).toHaveText(["1 s", "10 s"]);
  await page.getByLabel("Lines go to").selectOption("all columns");
  await seek(page, 12);
  await type(page, "crash swarm-worker2");
  await expect(page.getByRole("article", { name: /no power/ })).toHaveCount(2);
  await answered(page, 2);
  await fingerprints(page, 17);
  await counted(page);
  await expect(page.locator(".board")).toContainText(/stuck/);
  await expect.poll(() => unseen(page)).toEqual([]);

  await page.setViewportSize({ width: 1920, height: 1080 });
  await button(page, "Full screen").click();
  await expect(button(page, "Share")).toBeHidden();
  await expect.poll(() => unseen(page)).toEqual([]);
  const [one, other] = await columns(page).evaluateAll((all) =>
    all.map((column) => [...column.querySelectorAll("article")].map((tile) => [tile.offsetTop, tile.offsetHeight])),
  );
  expect(one).toEqual(other);
  expect(
    await answers(page)
      .first()
      .evaluate((it) => parseFloat(getComputedStyle(it).fontSize) * it.currentCSSZoom),
  ).toBeGreaterThan(22);
});

test("five managers against four differ in their quorum", async ({ page }) => {
  await open(page, "#even-managers@45");
  await whatIf(page, "What to do with manager1", "there are 5 managers: from the start");
  await showSheet(page, "Details");
  await expect(outcomes(page).getByRole("row", { name: /^quorum lost.*kept/ })).toBeVisible();
});

test("services and steps make variants, up to four, and undo leads back", async ({ page }) => {
  await open(page, "#playground@10");
  await whatIf(page, "Change web-alb", "has 8 replicas: from the start");
  await whatIf(page, "Change web-alb", "is updated start-first: now", 3);
  await showSheet(page, "Script");
  await whatIf(page, "What if… (1 s)", "swarm-worker1 fails at", 4);
  await whatIf(page, "Change web-alb", "has 1 replica: now", 4);
  await expect(page.getByRole("alert")).toContainText("Remove one first");
  await button(page, "Close").click();
  await button(page, "The variant “as it is”").click();
  await page.getByRole("menuitem", { name: "Rename" }).click();
  await page.getByRole("textbox", { name: "Rename" }).fill("<b>today</b>");
  await page.keyboard.press("Enter");
  await whatIf(page, "The variant “<b>today</b>”", "Remove", 3);
  for (const [word, count] of [
    ["Undo", 4],
    ["Undo", 4],
    ["Undo", 3],
    ["Redo", 4],
    ["Undo", 3],
    ["Undo", 2],
  ] as const) {
    await button(page, word).click();
    await answered(page, count);
  }
  await button(page, "Undo").click();
  await expect(page.getByRole("article")).toHaveCount(3);
  await showSheet(page, "Events");
  await whatIf(page, "What if… (1.00 s)", "is left out");
  await button(page, "The variant “as it is”").click();
  await page.getByRole("menuitem", { name: "Open it alone" }).click();
  await expect(button(page, "Break it")).toBeVisible();
  await expect.poll(() => kept(page)).toContain("skip=1s");
});

test("a change that the core refuses says why", async ({ page }) => {
  await open(page, "#playground@10");
  await button(page, "What if…").click();
  await page.getByLabel("Changes").fill("managers=many");
  await button(page, "Add").click();
  await expect(page.getByRole("alert")).toContainText("is not a number");
  await page.getByLabel("Changes").fill("managers=3 web-alb.replicas=2");
  await button(page, "Add").click();
  await expect(columns(page)).toContainText(["4 of 4 running", "2 of 2 running"]);
});

test("variants without a column get the lines for all", async ({ page }) => {
  await open(page);
  const variants = [1, 2, 3, 4, 5].map((count) => `  - {name: w${count}, set: [workers=${count}]}\n`).join("");
  await drop(page, { "a.yaml": `version: 1\ncluster: {managers: 1, workers: 1}\nvariants:\n${variants}` });
  await answered(page, 4);
  await expect(page.getByRole("note")).toContainText("4 of 5 variants");
  await pause(page);
  await seek(page, 0);
  await type(page, "docker service create -d --name web nginx");
  expect((await download(page)).match(/--name web/g)).toHaveLength(1);
  // The editor has the whole file, too.
  await showSheet(page, "File");
  await page.getByRole("button", { name: /^Run:/ }).click();
  await answered(page, 4);
  await seek(page, 3);
  await expect(page.getByText("1 of 1 running")).toHaveCount(4);
});

test("a class guesses before it sees the outcomes", async ({ page }) => {
  await open(page, `#${MANAGERS}@60`);
  await choose(page, "Change the experiment", "Hide outcomes");
  await expect(button(page, "Reveal")).toBeVisible();
  const link = await share(page);
  await page.goto("about:blank");
  await page.goto(link);
  await expect(page.locator(".board")).toHaveAttribute("aria-busy", "false");
  await expect(state(page)).toHaveAttribute("data-playing", "false");
  await expect(page.locator(".board")).not.toContainText(/lost|kept|refused/);
  await expect(page.locator(".stretch, .plate.bad, .plate.warning, .plate.good")).toHaveCount(0);
  await expect.poll(() => violations(page)).toEqual([]);
  await page.getByRole("button", { name: "Reveal “4 managers”" }).click();
  await expect(page.locator(".answer:not(.muted)")).toHaveCount(1);
  await button(page, "Reveal").click();
  await answered(page, 3);
  expect(await download(page)).toContain("hide_outcomes: true");
});

test("a classic question opens without its answers, just before its failure", async ({ page }) => {
  await open(page);
  await button(page, "What if…").click();
  await button(page, "What if two managers fail?").click();
  await expect(page.getByText("Your guess?")).toHaveCount(3);
  await expect(state(page)).toHaveAttribute("data-at", String(8e9));
  await expect(state(page)).toHaveAttribute("data-playing", "false");
});

test("axe-core finds nothing in an experiment", async ({ page }) => {
  await open(page, `#${UPDATE}@25`);
  await counted(page);
  await expect.poll(() => unseen(page)).toEqual([]);
  await expectAccessible(page);
  await columns(page).last().locator(".task").first().click();
  await expect(sheet(page)).toContainText("Placed on");
  await button(page, "Details").click();
  await expectAccessible(page);
});

test("an experiment on a phone, in Korean", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, `?lang=ko#${MANAGERS}@60`);
  await answered(page, 3);
  await expect(page.locator(".board")).not.toContainText(/managers|quorum|lost/);
  await expect.poll(() => misplaced(page)).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);

  // All three answers are in view, with one picture at a time.
  await expect(columns(page).last().locator(".stage")).toBeHidden();
  await columns(page)
    .last()
    .getByRole("button", { name: /그림 보기/ })
    .click();
  await expect(page.getByRole("article", { name: /^manager/ })).toHaveCount(5);
  for (const column of await columns(page).all()) await expect(column).toBeInViewport({ ratio: 0.99 });
  expect(await misplaced(page)).toEqual([]);

  // The picture follows the narrator, whose note is about four managers.
  await seek(page, 41);
  await expect(page.locator(".happened [data-variants] .names")).toContainText("4");
  await expect(page.getByRole("article", { name: /^manager/ })).toHaveCount(4);
  await expect(page.locator(".happened p:not(.hidden)", { hasText: "5대" })).toHaveCount(0);
});

test("an answer judges whole runs, the rows tell the played one, and the lanes show the update and the outage", async ({
  page,
}) => {
  await open(page, `#${UPDATE}@25`);
  await counted(page);
  await expect(answers(page)).toHaveText([
    /^\s*✗\s+shop is down for about 16s in \d+ of 100 runs\.\s*$/,
    /^\s*!\s+shop stays up\. The update of shop is stuck in \d+ of 100 runs\.\s*$/,
  ]);
  await expect(page.locator(".spread [aria-pressed=true]")).toContainText(["down", "requests fail"]);

  await showSheet(page, "Details");
  await expect(page.locator(".whole-answer")).toContainText([
    /shop is down for 16s in \d+ of 100 runs/,
    /shop stays up.* requests fail/s,
  ]);
  const [, seconds] = /health check after (\d+)s/.exec(await page.locator(".premise").innerText()) ?? [];
  await expect(outcomes(page)).toContainText(`${seconds}s until shop.1 had passed its health check`);
  const requests = outcomes(page).getByRole("row", { name: /^requests/ });
  await expect(requests.locator(".value")).toHaveText([/^\d+ of 800 fail$/, /^\d+ of 800 fail$/]);
  await expect(page.locator('[data-topic="update"]')).toHaveCount(2);
  await expect(page.locator('[data-topic="outage"]')).toHaveCount(1);
  await expect.poll(() => unseen(page)).toEqual([]);
});

for (const [width, height] of [
  [1280, 720],
  [390, 844],
] as const) {
  test(`a variant names its origin, and no label or step is sliced (${width})`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.addInitScript(() => localStorage.removeItem("swarmlab.layout"));
    await open(page, `#${UPDATE}@15`);
    await answered(page, 2);
    await showSheet(page, "Script");
    await whatIf(page, "+ Variant", "there is one worker more", 3);
    await expect(page.locator(".names .variant").last()).toHaveText("stop-first + there is one worker more");
    const label = page.locator(".lane-names div").last();
    await expect(label).toHaveText(width > 1000 ? "stop-first + there is one worker more" : /… (one )?(worker )?more$/);
    expect(await label.evaluate((name) => name.scrollWidth - name.clientWidth)).toBeLessThanOrEqual(1);
    await expect(page.locator(".script li").first()).toBeInViewport({ ratio: 0.999 });
    expect(await violations(page)).toEqual([]);
  });
}

test("the lane and the rows follow a replayed run", async ({ page }) => {
  await open(page, "#what-if-a-worker-dies-during-the-update");
  const bar = page.locator('[data-topic="update"]').last();
  await counted(page);
  await reveal(page);
  await showSheet(page, "Details");
  const played = outcomes(page)
    .getByRole("row", { name: /^update of shop/ })
    .locator(".value")
    .last();
  await expect(played).not.toHaveText("stuck");
  const usualWidth = (await bar.boundingBox())?.width ?? 0;

  const other = page.getByRole("button", { name: /^stuck/ }).last();
  await other.click();
  await expect(other).toHaveAttribute("aria-pressed", "true");
  await expect(played).toHaveText("stuck");
  await expect.poll(async () => (await bar.boundingBox())?.width).toBeGreaterThan(usualWidth);
});

test("an own question about managers is answered with the quorum, above the elections that are played", async ({
  page,
}) => {
  await open(page, "#zone-lost@5");
  await whatIf(page, "What to do with manager-a", "there are 5 managers: from the start");
  await counted(page);
  await showSheet(page, "Details");
  await expect(outcomes(page)).toContainText(/Over 100 runs of each\.\s+A range covers all/);
  for (const text of await answers(page).allInnerTexts()) expect(text).toMatch(/^✓\s+The quorum is kept/s);
  const row = outcomes(page).locator("tr", { hasText: /^\s*leader\s.*lost for/s });
  await expect(row.locator(".value")).toHaveText(["lost for 13.6s", "lost for 10.4s"]);
  await expect(row.locator(".cause")).toContainText(["13.6s", "10.4s"]);
  // The zone fails at 10 s.
  const leader = columns(page).first().getByRole("img", { name: "leader" });
  await fingerprints(page, 23.5);
  await expect(leader).toHaveCount(0);
  await fingerprints(page, 23.75);
  await expect(leader).toBeVisible();
});

test("a typing error is no outcome, in all columns or in one", async ({ page }) => {
  await open(page, "#playground@10");
  await type(page, "docker node add worker3");
  await type(page, "docker service scale wbe=3");
  await whatIf(page, "What to do with swarm-worker1", "one more like swarm-worker1: now");
  await button(page, "Console").click();
  await page.getByLabel("Lines go to").selectOption("as it is");
  await type(page, "docker service scael web-alb=3");
  await answered(page, 2);
  await counted(page);
  await expect(page.locator(".board")).not.toContainText(/refused|node add|wbe|scael|✗/);
});

test("a number is dragged, the answer and the picture follow, and undo takes the drag back", async ({ page }) => {
  await open(page, `#${MANAGERS}@60`);
  await answered(page, 3);
  const slider = page.getByRole("slider", { name: "managers in column 2" });
  const managers = columns(page)
    .nth(1)
    .getByRole("article", { name: /^manager/ });
  await expect(page.locator(".answer").nth(1)).toContainText("The quorum is lost");
  await slider.hover();
  await page.mouse.down();
  await page.mouse.move(1270, 200, { steps: 20 });
  await expect(managers).toHaveCount(7);
  await page.mouse.up();
  await expect(answers(page).nth(1)).toContainText(/^\s*✓\s+The quorum is kept/s);
  await expect(answers(page).nth(1)).not.toContainText("drained");
  await expect.poll(() => kept(page)).toContain("managers=7");
  await button(page, "Undo").click();
  await expect(slider).toHaveValue("4");
  await slider.press("ArrowLeft");
  await expect(managers).toHaveCount(3);
  await expect(slider).toBeFocused();
  await answered(page, 3);
  await expect.poll(() => violations(page)).toEqual([]);
});

test("the zone experiment has nodes on the first screen of a phone", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.addInitScript(() => localStorage.removeItem("swarmlab.layout"));
  await open(page, "#what-if-a-zone-is-lost@15");
  await answered(page, 2);
  for (const column of await columns(page).all()) {
    // The narrator may cover what is within the viewport.
    const isSeen = await column
      .getByRole("article", { name: /^worker/ })
      .first()
      .evaluate((tile) => {
        const { left, width, bottom } = tile.getBoundingClientRect();
        return tile.contains(document.elementFromPoint(left + width / 2, bottom - 2));
      });
    expect(isSeen).toBe(true);
  }
});
