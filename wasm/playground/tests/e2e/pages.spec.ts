/** The first minute, and Markdown pages beside the cluster. */
import { expect, test, type Page } from "@playwright/test";
import { origin } from "../../playwright.config";
import { pack } from "../../src/works/share";
import { drop, paste } from "./bring";
import {
  idle,
  line,
  open,
  pause,
  settled,
  showSheet,
  state,
  storedWorks,
  takeStep,
  type,
  violations,
  watch,
} from "./page";

watch(test);
test.use({
  viewport: { width: 1280, height: 720 },
  storageState: {
    cookies: [],
    origins: [{ origin, localStorage: [{ name: "swarmlab.pace", value: "through" }] }],
  },
  permissions: ["clipboard-read", "clipboard-write"],
});

const block = (page: Page, number: number) => page.getByRole("group", { name: `Block ${number}`, exact: true });

async function press(page: Page, name: string | RegExp, number?: number) {
  await (number ? block(page, number) : page).getByRole("button", { name, exact: true }).click();
  await idle(page);
}

/** Runs a block, with a value for its placeholder. */
async function run(page: Page, number: number, value?: RegExp) {
  await press(page, /^(Run|Save)/, number);
  if (value) await press(page, value, number);
}

for (const [width, height, colorScheme] of [
  [1280, 720, "light"],
  [390, 844, "dark"],
] as const) {
  test(`the first minute leads through a drain, a crash and an update (${width})`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await open(page);
    await expect(page.getByText("Docker Swarm simulator")).toBeVisible();
    expect(
      await page.locator(":is(button, a, select, input, textarea, [tabindex]):not(.node):visible").count(),
    ).toBeLessThanOrEqual(16);
    const sizes = await page
      .locator(".narrator :is(p, button), .card, .page > header button")
      .evaluateAll((all) => all.map((one) => parseFloat(getComputedStyle(one).fontSize)));
    expect(Math.min(...sizes)).toBeGreaterThanOrEqual(14);
    await expect(page.getByRole("article").last()).toBeInViewport({ ratio: 0.999 });
    expect(await violations(page)).toEqual([]);

    await takeStep(page, "Drain swarm-worker2");
    await takeStep(page, "Bring swarm-worker2 back");
    await expect(page.getByRole("slider")).toBeHidden();
    await takeStep(page, "Cut the power of swarm-worker1");
    await expect(page.getByRole("slider")).toBeVisible();
    await expect(page.getByRole("button", { name: /was running/ })).toHaveCount(4);
    expect(await violations(page)).toEqual([]);
    await takeStep(page, "Switch swarm-worker1 on");
    await takeStep(page, "Update to nginx 1.27");
    await expect(page.locator(".replicas")).toContainText("updated");
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
    if (width < 700) await press(page, "More");
    await press(page, "A day with Docker Swarm");
    await run(page, 1);
    await expect(block(page, 1)).toContainText("Leader");
    expect(await violations(page)).toEqual([]);
  });
}

test("half of the core is enough for the first step", async ({ page }) => {
  // The second half never arrives, and nothing here may ask for it.
  const needed: string[] = [];
  await page.route(/rest-.*\.wasm$/, (_, request) => {
    if (request.resourceType() === "xhr") needed.push(request.url());
  });
  await page.goto("./");
  await takeStep(page, "Drain swarm-worker2");
  await expect(page.getByRole("article", { name: /swarm-worker2.*drain/ })).toBeVisible();
  await expect(page.getByRole("article", { name: /swarm-worker1/ }).locator(".task")).toHaveCount(4);
  expect(needed).toEqual([]);
});

test("an experiment is two clicks away, and the first minute can be left for good", async ({ page }) => {
  await open(page);
  await press(page, "What if…");
  await press(page, /worker dies during the update/);
  await expect(page.locator(".column").first()).toBeVisible();
  await page.goBack();
  await press(page, "Free play");
  await expect(line(page)).toBeVisible();
  await page.reload();
  await expect(line(page)).toBeVisible();
  await showSheet(page, "Events");
  await expect(page.getByRole("list", { name: "Events" })).toBeVisible();
});

const sh = (code: string) => `\n\`\`\`sh\n${code}\n\`\`\`\n`;
const copy = (name: string) =>
  sh(`echo '<h1>${name}</h1>' > a.html\ndocker cp a.html <container ID>:/usr/share/nginx/html/index.html`);
const NOTES = `# My notes
${sh("docker node rm <worker>")}
On a worker:${sh("docker swarm leave")}
${sh("docker service create --name web --replicas 2 --constraint node.role==worker -p 81:80 nginx")}
On worker1:${copy("One")}
On the other:${copy("Two")}
See \`http://<IP>:81\`.${sh("curl -s 192.168.56.10:81")}
${sh("docker stack deploy -d -c absent.yml a")}
Write b.yml:
\`\`\`yaml
services: { db: { image: redis } }
\`\`\`
${sh("docker stack deploy -d -c b.yml b")}`;

test("a page without marks is followed by clicks, rewound, kept, shared and embedded", async ({ page }) => {
  await open(page);
  await drop(page, { "notes.md": NOTES });
  await run(page, 1, /^swarm-worker2/);
  await expect(block(page, 1)).toContainText("is not down");
  await run(page, 2);
  await expect(page.getByRole("article", { name: "swarm-worker2, worker, left" })).toBeVisible();
  await page.getByRole("status").getByRole("button", { name: "Let swarm-worker2 join again" }).click();
  await idle(page);
  await run(page, 3);
  await run(page, 4);
  await block(page, 5).getByLabel("Machine").selectOption("swarm-worker2");
  await run(page, 5);
  for (let count = 0; count < 4; count += 1) await run(page, 6);
  await expect(block(page, 6)).toContainText(/(One.*Two.*){2}|(Two.*One.*){2}/s);

  await press(page, "http://<IP>:81");
  const shown = page.getByRole("region", { name: "Browser" }).getByText(/^\s*(One|Two)\s*$/);
  const before = await shown.innerText();
  await press(page, "Reload");
  await expect(shown).toHaveText(before === "One" ? "Two" : "One");
  await run(page, 7);
  await press(page, "Use an example stack", 7);
  await run(page, 8);
  await run(page, 9);
  const services = page.locator(".services strong");
  await expect(services).toHaveText(["web", "a_cache", "a_web", "b_db"]);
  await pause(page);
  expect(await violations(page)).toEqual([]);

  await press(page, "Back to here", 7);
  await expect(services).toHaveText(["web"]);
  await expect(block(page, 9)).not.toContainText("Creating");
  await settled(page);
  const fingerprint = (await state(page).getAttribute("data-fingerprint")) ?? "";
  await expect.poll(async () => (await storedWorks(page))[0]?.yaml).not.toContain("cache");
  await press(page, "Share");
  await expect(page.getByText("The link is in your clipboard.")).toBeVisible();
  for (const address of [`?embed${new URL(page.url()).hash}`, ""]) {
    await open(page, address);
    await expect(block(page, 6)).toContainText("Two");
    await expect(block(page, 7)).toBeInViewport();
    await expect(state(page)).toHaveAttribute("data-fingerprint", fingerprint);
  }
});

test("a foreign page and a served one stay text", async ({ page }) => {
  const html = `<style>*{color:red}</style><script>console.error(1)</script><img src="/x.png" onerror="console.error(2)"><p style="top:0">Hi</p>`;
  await open(page);
  await paste(
    page,
    `# A\n\n${html}\n\nA <b>tag</b>, ![a cat](/x.png) and [a link](javascript:console.error(3)).
${sh(`echo '${html}' | docker config create c -
docker service create -d -p 80:80 --config src=c,target=/usr/share/nginx/html/index.html nginx
docker service create -d --name viz -p 70:8080 --constraint node.role==manager \\
  --mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock dockersamples/visualizer`)}${sh("true")}`,
  );
  await expect(page.locator(".article")).toContainText("A <b>tag</b>, [Image, not loaded: a cat] and a link.");
  await run(page, 1);
  await run(page, 2);
  await showSheet(page, "Services");
  await press(page, "80→80/tcp");
  await expect(page.locator(".window")).toHaveText("Hi");
  await expect(page.locator(":is(.reader, .window) :is(a, img, script, style, b, [style])")).toHaveCount(0);
  await press(page, "70→8080/tcp");
  await expect(page.locator(".window").getByRole("listitem").filter({ hasText: "viz.1" })).toBeVisible();

  await showSheet(page, "Page");
  await drop(page, { "b.md": `<!-- swarmlab on=worker1 -->${sh("true")}` });
  await expect(page.getByText(/line 2: .* on=swarm-worker1/)).toBeVisible();
  await expect(block(page, 2)).toBeVisible();
});

test("a tutorial founds its own swarm, on its author's machines", async ({ page }) => {
  await open(page);
  await drop(page, {
    "a.md": `${sh("docker swarm init --advertise-addr 10.0.0.5")}On worker1:${sh("docker swarm join --token SWMTKN-1-a 10.0.0.5:2377")}
${sh("docker service create -d --name <service name> nginx\ndocker service ps <ID>")}`,
  });
  await expect(page.getByText("The machines are inferred")).toBeVisible();
  await run(page, 1);
  await expect(block(page, 1)).toContainText("10.0.0.5:2377");
  await run(page, 1);
  await press(page, /^Dissolve/, 1);
  await run(page, 2);
  await expect(block(page, 2)).toContainText("joined a swarm as a worker");
  await run(page, 3, /^service-name/);
  await expect(block(page, 3)).toContainText("service-name.1");
  // Work is saved a moment after it changes.
  await expect.poll(() => page.evaluate(() => localStorage.getItem("swarmlab.works") ?? "")).toContain("service-name");
  await page.reload();
  await expect(block(page, 2)).toContainText("joined a swarm as a worker");
});

test("a usage line is only shown, and a container is a place that docker commands leave", async ({ page }) => {
  await open(page);
  const blocks = [
    "docker node rm [OPTIONS] NODE",
    "docker run -d --name box nginx\ndocker exec -it box bash",
    "docker service create -d --replicas <NUMBER-OF-TASKS> nginx\ndocker service ls",
  ];
  await drop(page, { "a.md": blocks.map(sh).join("") });
  await run(page, 1);
  await expect(block(page, 2).getByLabel("Machine")).toContainText("the open container");
  await run(page, 2, /^3/);
  await expect(block(page, 2)).toContainText("/3");
  await expect(block(page, 3)).toBeHidden();
});

test("a page that version 0.3 has stored keeps its cluster and its output", async ({ page }) => {
  const markdown = sh("docker node ls [OPTIONS]") + sh("me@alpha:~$ docker node ls") + sh("docker swarm init");
  const reading = {
    source: { markdown },
    log: [{ at: 0, to: 0, line: "docker node ls", undoCount: 0 }],
    runs: [{ block: 1, start: 0, end: 1 }],
  };
  await open(page, `#${await pack({ yaml: "cluster: {managers: 1}", at: 1e9, page: reading })}`);
  await expect(block(page, 1)).toContainText("swarm-worker2");
});

test("a block says where its run is not what the page prints, also after a reload", async ({ page }) => {
  await open(page);
  const listed = (replicas: string) =>
    sh(
      `$ docker service ls\nID  NAME  MODE  REPLICAS  IMAGE\nq1w2e3r4t5y6  web  replicated  ${replicas}  nginx:latest`,
    );
  const dropped = "\n```ruby\ndocker service scale web=3\n```\n";
  await drop(page, {
    "a.md": sh("docker service create --name web --replicas 2 nginx") + listed("2/2") + dropped + listed("3/3"),
  });
  await expect(page.getByRole("note").filter({ hasText: "is not run" })).toContainText("docker service");
  for (const number of [1, 2, 3]) await run(page, number);
  const warning = block(page, 3).getByRole("note");
  await expect(warning).toContainText("the page shows web 3/3 nginx:latest, but the run shows web 2/2 nginx:latest");
  await expect(block(page, 2).getByRole("note")).toHaveCount(0);
  await pause(page);
  expect(await violations(page)).toEqual([]);
  await expect.poll(() => page.evaluate(() => localStorage.getItem("swarmlab.works") ?? "")).toContain("the run shows");
  await page.reload();
  await expect(warning).toContainText("web 3/3");
});

test("a page that needs the timing of 0.4 gets it, also after a reload", async ({ page }) => {
  await open(page);
  await drop(page, {
    "a.md": sh("docker service create -d --name web --replicas 3 nginx\ndocker service ls | grep 0/3"),
  });
  await expect(page.getByText("runs as in swarmlab 0.4")).toBeVisible();
  await run(page, 1);
  await expect(block(page, 1)).toContainText(/replicated\s+0\/3/);

  await expect.poll(() => page.evaluate(() => localStorage.getItem("swarmlab.works") ?? "")).toContain('"end":2');
  await page.reload();
  await expect(page.getByText("runs as in swarmlab 0.4")).toBeVisible();
  await expect(block(page, 1)).toContainText(/replicated\s+0\/3/);
});

test("the sentence belongs to the block that has just run, or is empty", async ({ page }) => {
  await open(page);
  const blocks = ["docker service create --name web nginx", "docker service ls"];
  await drop(page, { "day.md": `# Day\n\n${blocks.map((line) => `\`\`\`sh\n${line}\n\`\`\`\n`).join("\n")}` });
  const sentence = page.locator(".sentence");

  await run(page, 1);
  await expect(sentence).toContainText("web.1 started");
  await run(page, 2);
  await expect(sentence).toHaveText("");
});

test("a command that only reads leaves the opening of Free play", async ({ page }) => {
  await open(page, "#playground@10");
  const opening = await page.locator(".sentence").innerText();
  await type(page, "docker node ls");
  await expect(page.locator(".sentence")).toHaveText(opening);
});

test("beside a page, a table of the console does not wrap into single words", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 800 });
  await open(page, "#page=course-day");
  await type(page, "docker service create -d --name my-database --replicas 2 redis:6.2.5-alpine");
  await type(page, "docker service ps my-database");
  await expect(page.getByRole("log").locator(".table")).toHaveClass(/stacked/);
});
