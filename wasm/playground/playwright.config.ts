import { defineConfig } from "@playwright/test";

/** Debian's browser where Playwright's own cannot be fetched. */
const executablePath = process.env["CHROMIUM"];

/** Checkouts that test at the same time need a port each. */
const port = process.env["PLAYGROUND_PORT"] ?? "4187";
export const origin = `http://127.0.0.1:${port}`;

export default defineConfig({
  testDir: "tests/e2e",
  timeout: 180_000,
  expect: { timeout: 30_000 },
  fullyParallel: false,
  // One browser leaves much of a second core idle. More would compete with the other test stages.
  workers: 2,
  reporter: "line",
  use: {
    baseURL: `${origin}/`,
    viewport: { width: 1280, height: 860 },
    // As after the first minute, with "Play through". The tests of the first minute and the narrator begin without them.
    storageState: {
      cookies: [],
      origins: [
        {
          origin,
          localStorage: [
            { name: "swarmlab.layout", value: "all" },
            { name: "swarmlab.pace", value: "through" },
          ],
        },
      ],
    },
    reducedMotion: "reduce",
    // It would copy the whole page for use offline in each test. Those that need it allow it.
    serviceWorkers: "block",
    launchOptions: {
      ...(executablePath ? { executablePath } : {}),
      args: ["--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"],
    },
  },
  webServer: {
    command: `npx vite preview --host 127.0.0.1 --port ${port} --strictPort`,
    url: `${origin}/`,
    timeout: 60_000,
  },
});
