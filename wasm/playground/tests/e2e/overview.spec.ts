/** Finding services, grouping nodes and reading free capacity in a cluster of an operator's size. */
import { expect, test, type Page } from "@playwright/test";
import { drop } from "./bring";
import { choose, open, pause, seek, settled, sheet, showSheet, violations, watch } from "./page";

watch(test);

const STACKS = { shop: "shop/app:2", edge: "traefik:v3", logs: "loki:3", mail: "postfix:3", data: "redis:7" };
const PARTS = ["web", "api", "worker", "cron", "cache"];

/**
 * 25 services with 3 tasks each, which reserve 0.25 CPU and 256 MiB, on three zones of workers. The managers take no
 * tasks, and `spare` has no zone. At 30 s a worker loses power, and at 60 s the quorum is lost.
 */
function cluster(perZone: number) {
  const reservations = { NanoCPUs: 25e7, MemoryBytes: 2 ** 28 };
  const services = Object.entries(STACKS).flatMap(([stack, Image]) =>
    PARTS.map((part) => ({
      Name: `${stack}_${part}`,
      Mode: { Replicated: { Replicas: 3 } },
      TaskTemplate: {
        ContainerSpec: { Image },
        Resources: { Reservations: reservations },
        Placement: { Constraints: ["node.hostname!=spare"] },
      },
    })),
  );
  const zones = ["a", "b", "c"].map((zone) => ({ name: zone, count: perZone, labels: { zone } }));
  const nodes = {
    managers: [{ count: 3, availability: "drain" }],
    workers: [...zones, { name: "spare", cpus: 6, memory: "16GiB" }],
  };
  return `version: 1
title: Zones of ${perZone}
cluster: ${JSON.stringify({ ...nodes, services, tasks: { shop_web: ["a1", "a1", "b2"] } })}
steps: [{at: 30s, crash: b2}, {at: 60s, crash: manager1}, {at: 60s, crash: manager2}]
`;
}

/** Opens a scenario with the clock standing at 10 s. */
async function bring(page: Page, yaml: string) {
  await open(page);
  await drop(page, { "cluster.yaml": yaml });
  await expect(page).toHaveTitle(new RegExp(`^${/^title: (.*)$/m.exec(yaml)?.[1]}`));
  await settled(page);
  await pause(page);
  await seek(page, 10);
}

const services = (page: Page) => page.getByRole("list", { name: "Services" });
const service = (page: Page, name: string) => services(page).getByRole("button", { name, exact: true });
const field = (page: Page) => page.getByRole("searchbox", { name: "Find a service" });
const groupBy = (page: Page) => page.getByRole("combobox", { name: "Group by" });
const capacity = (page: Page) => page.locator(".capacity");
const marked = (page: Page) => page.locator(".task.marked");

/** Of any weight, in the part of the page that shows the cluster. */
test("a small cluster gets no more controls, but its service can be selected", async ({ page }) => {
  await open(page);
  await pause(page);
  await seek(page, 10);
  await expect(page.getByRole("button", { name: "Details" })).toBeVisible();
  await expect(page.locator(".overview, .finder")).toHaveCount(0);
  await service(page, "web-alb").click();
  await expect(marked(page)).toHaveCount(4);
  await expect(services(page)).toContainText("Runs on swarm-worker1 ×2, swarm-worker2 ×2.");
  await service(page, "web-alb").click();
  await expect(marked(page)).toHaveCount(0);
});

test("services are found and selected, on the cards and in the table", async ({ page }) => {
  await bring(page, cluster(4));
  await field(page).fill("REDIS");
  await expect(services(page).locator("strong")).toHaveText(PARTS.map((part) => `data_${part}`));
  await expect(marked(page)).toHaveCount(15);
  await field(page).fill("nothing");
  await expect(page.getByText("No service matches.")).toBeVisible();
  await field(page).fill("web shop");
  await field(page).press("Enter");
  await expect(service(page, "shop_web")).toHaveAttribute("aria-pressed", "true");
  await expect(services(page)).toContainText("Runs on a1 ×2, b2.");
  await expect(page.getByRole("button", { name: "Add a replica to shop_web" })).toBeVisible();
  await expect(page.locator(".task.dimmed")).toHaveCount(72);
  await groupBy(page).selectOption("zone");
  await expect(page.getByRole("group", { name: "zone a" })).toBeVisible();
  await expect(page.getByRole("article", { name: /^a\d/ }).locator(".marked")).toHaveCount(2);
  await expect.poll(() => violations(page)).toEqual([]);

  await choose(page, "Menu", "Table");
  await expect(page.locator("tr.marked th")).toHaveText(["a1", "b2", "shop_web.1", "shop_web.2", "shop_web.3"]);
  await seek(page, 31);
  await expect(services(page)).toContainText("Runs on a1 ×2. Last seen on b2.");
  await expect.poll(() => violations(page)).toEqual([]);
  await page.keyboard.press("Escape");
  await expect(service(page, "shop_web")).toHaveAttribute("aria-pressed", "false");
  await expect(field(page)).toHaveValue("web shop");
  await field(page).press("Escape");
  await expect(services(page).locator("strong")).toHaveCount(25);
  await expect(page.locator("tr.marked")).toHaveCount(0);
});

test("free capacity counts the nodes that take tasks, and is not known without a leader", async ({ page }) => {
  await bring(page, cluster(4));
  // 12 workers with 4 CPU and 8 GiB, and the spare one, minus 75 reservations.
  await expect(capacity(page)).toContainText("35.25 of 54 CPU, 93.3 GiB of 112 GiB");
  await expect(capacity(page)).toContainText("most on one node: 6 CPU, 16 GiB (spare)");
  for (const [node, words] of [
    ["spare", "6 CPU, 16 GiB free"],
    ["manager1", "takes no tasks"],
  ] as const) {
    await page.getByRole("button", { name: `Explain ${node}` }).click();
    await expect(sheet(page)).toContainText(words);
  }
  await showSheet(page, "Services");
  await choose(page, "Menu", "Table");
  await groupBy(page).selectOption("zone");
  const headings = page.locator(".stage th.group");
  await expect(headings).toHaveText([/zone=a 4 nodes/, /zone=b/, /zone=c/, /without zone 4 nodes, 0 tasks\s+· 6 CPU/]);
  await groupBy(page).selectOption("node role");
  await expect(headings).toHaveText([/role=manager.*takes no tasks/s, /role=worker 13 nodes, 75 tasks\s+· 35.25 CPU/]);
  await seek(page, 31);
  await expect(capacity(page)).toContainText("of 50 CPU");
  await seek(page, 80);
  await expect(capacity(page)).toHaveText("Free: not known without a leader");
  await expect(page.locator(".stage")).not.toContainText("free");
});

test("the canvas marks and groups, and says what it leaves out", async ({ page }) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await page.setViewportSize({ width: 390, height: 844 });
  await bring(page, cluster(9));
  await showSheet(page, "Services");
  await expect(page.getByText("Left out at this size: networks")).toBeVisible();
  await groupBy(page).selectOption("zone");
  await expect(page.getByRole("heading", { name: /^zone=a 9 nodes/ })).toBeVisible();
  /** Whether anything has the colour of the second service. */
  const hasOrange = () =>
    page.locator(".cells canvas").evaluate((canvas: HTMLCanvasElement) => {
      // The browser warns if one canvas is read again and again.
      const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext("2d");
      copy?.drawImage(canvas, 0, 0);
      const data = copy?.getImageData(0, 0, canvas.width, canvas.height).data ?? [];
      return data.some((red, at) => at % 4 === 0 && red === 0xe6 && data[at + 1] === 0x9f);
    });
  await expect.poll(hasOrange).toBe(true);
  await service(page, "shop_web").press("Enter");
  await expect(page.getByRole("heading", { name: /^zone=a.*2 marked/ })).toBeVisible();
  await expect.poll(hasOrange).toBe(false);
  await expect.poll(() => violations(page)).toEqual([]);
});

test("thousands of tasks are said to hide updates", async ({ page }) => {
  await bring(
    page,
    `version: 1
title: Thousands
cluster: {managers: 1, workers: 24}
steps: [{at: 0s, run: docker service create --detach --replicas 3001 --name many nginx}, {at: 20s, crash: worker1}]
`,
  );
  await expect(page.getByText("Left out at this size: the progress of updates")).toBeVisible();
});
