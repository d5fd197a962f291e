/**
 * Measures the built page in a browser: `npm run measure`. It prints figures and never fails.
 */
import { setTimeout } from "node:timers/promises";
import { chromium } from "@playwright/test";
import { preview } from "vite";

/** How often each page load is measured. */
const LOADS = 11;
/** How long a new tab gets to start its processes before the page is requested. */
const TAB_START_MS = 700;
const FRAMES = 200;
/** Long enough for all steps of the scenario. */
const PLAY_MS = 14_000;

/** Services, an update, a drain, a lost node, and requests. */
const scenario = (nodes, tasks) => `version: 1
title: Large
cluster: {managers: 3, workers: ${nodes - 3}}
traffic:
  - {name: people, to: 8080, rate: 200, from: 4s, until: 40s}
steps:
  - {at: 1s, run: docker service create --detach --replicas 40 --name a -p 8080:80 nginx}
  - {at: 2s, run: docker service create --detach --replicas ${tasks / 2 - 40} --name b nginx}
  - {at: 3s, run: docker service create --detach --replicas ${tasks / 2} --name c nginx}
  - {at: 10s, run: docker node update --availability drain worker1}
  - {at: 12s, crash: worker2}
`;

/** In the page: moves the slider and waits for the frame of that moment, again and again. */
async function scrub({ from, step, frames }) {
  const slider = document.querySelector("input[type=range]");
  const page = document.querySelector(".page");
  const painted = () => new Promise((resolve) => requestAnimationFrame(resolve));
  const times = [];
  for (let frame = 0; frame < frames; frame++) {
    const at = String((from + frame * step) * 1e6);
    const began = performance.now();
    slider.value = at;
    slider.dispatchEvent(new Event("input", { bubbles: true }));
    while (page.dataset.at !== at) await painted();
    times.push(performance.now() - began);
  }
  return times;
}

/** In the page: the time between animation frames, and the longest task, while the run plays. */
async function play(duration) {
  let longest = 0;
  const observer = new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) longest = Math.max(longest, entry.duration);
  });
  observer.observe({ type: "longtask" });
  const times = [];
  const until = performance.now() + duration;
  let last = await new Promise((resolve) => requestAnimationFrame(resolve));
  while (last < until) {
    const now = await new Promise((resolve) => requestAnimationFrame(resolve));
    times.push(now - last);
    last = now;
  }
  observer.disconnect();
  return { times, longest };
}

const ms = (value) => `${value.toFixed(1)} ms`;
const share = (times, part) => times.toSorted((a, b) => a - b)[Math.floor((times.length - 1) * part)];
const spread = (times) => `half within ${ms(share(times, 0.5))}, 95% within ${ms(share(times, 0.95))}`;

const server = await preview({ preview: { host: "127.0.0.1", port: 4188, strictPort: true } });
const executablePath = process.env["CHROMIUM"];
const browser = await chromium.launch(executablePath ? { executablePath } : {});

/** A page in a browser without a cache, and when it became interactive. */
async function load(slowdown = 1) {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  const page = await context.newPage();
  const session = await context.newCDPSession(page);
  await session.send("Emulation.setCPUThrottlingRate", { rate: slowdown });
  await page.addInitScript(() => {
    new MutationObserver((_, observer) => {
      if (!document.querySelector('.page[data-ready="true"]')) return;
      observer.disconnect();
      requestAnimationFrame(() => {
        const ready = performance.now();
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => console.info(JSON.stringify({ ready, painted: performance.now() }));
        port2.postMessage(null);
      });
    }).observe(document, { subtree: true, childList: true, attributes: true, attributeFilter: ["data-ready"] });
  });
  await setTimeout(TAB_START_MS);
  // Polling would run Playwright's own scripts in the page while it loads.
  const [message] = await Promise.all([page.waitForEvent("console"), page.goto("http://127.0.0.1:4188/")]);
  return { context, page, session, moments: JSON.parse(message.text()) };
}

for (const slowdown of [1, 4]) {
  const times = [];
  for (let count = 0; count < LOADS; count++) {
    const { context, moments } = await load(slowdown);
    times.push(moments);
    await context.close();
  }
  const how = slowdown > 1 ? `, ${slowdown} times slower processor` : "";
  const median = (key) =>
    ms(
      share(
        times.map((one) => one[key]),
        0.5,
      ),
    );
  console.log(`interactive after ${median("ready")}, painted after ${median("painted")}${how}`);
}

for (const [nodes, tasks] of [
  [20, 200],
  [100, 1_000],
  [1_000, 10_000],
]) {
  const { context, page, session } = await load();
  await page.getByRole("button", { name: "Free play" }).click();
  await page.getByRole("button", { name: "Menu" }).click();
  await page.getByRole("menuitemcheckbox", { name: "Play through" }).click();
  await page.getByRole("button", { name: "File", exact: true }).click();
  await page.getByRole("textbox", { name: "The scenario as YAML" }).waitFor();
  const buffer = Buffer.from(scenario(nodes, tasks));
  await page.locator("input[type=file]").setInputFiles({ name: "a.yaml", mimeType: "text/yaml", buffer });
  await page.getByRole("button", { name: /^Run/ }).click();
  await page.getByRole("button", { name: "Services" }).click();
  await page
    .getByRole("article")
    .nth(nodes - 1)
    .or(page.getByRole("img", { name: `${nodes} nodes` }))
    .waitFor();
  console.log(`${nodes} nodes, ${tasks} tasks`);
  await page.locator('.page[data-known="true"]').waitFor({ timeout: 600_000 });
  const { times, longest } = await page.evaluate(play, PLAY_MS);
  const rate = ((1_000 * times.length) / times.reduce((sum, time) => sum + time)).toFixed(1);
  console.log(`  playing: ${rate} frames a second, ${spread(times)}; longest task ${ms(longest)}`);
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const work = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return 1_000 * (metrics.find((one) => one.name === "TaskDuration")?.value ?? 0);
  };
  for (const [way, from, step] of [
    ["forward", 5_000, 50],
    ["back", 25_000, -50],
  ]) {
    const before = await work();
    const moves = await page.evaluate(scrub, { from, step, frames: FRAMES });
    const main = (await work()) - before;
    console.log(`  scrubbing ${way}: ${spread(moves)}; work of the page ${ms(main / FRAMES)} each`);
  }
  await context.close();
}
await browser.close();
await server.close();
