import { mount } from "svelte";
import "./style.css";
import App from "./App.svelte";
import { isEmbedded } from "./frame/preferences.svelte";
import { language } from "./messages";
import { Opened } from "./works/opened.svelte";
import { checkValuesWith } from "./works/values";
import { Player } from "./simulation/player.svelte";
import { settled } from "./simulation/sim";
import { begun } from "./simulation/start";
import { restoreTheme } from "./frame/theme";

/** How long the page waits at most for the worker to begin, before it occupies this thread. */
const HEAD_START_MS = 250;

// The worker computes the first picture while this thread builds the page for it.
const player = new Player();
checkValuesWith(player.sim);
const opened = new Opened(player);
opened.listen();

restoreTheme();
document.documentElement.lang = language;

async function mountPage() {
  const headStart = new Promise((resolve) => setTimeout(resolve, HEAD_START_MS));
  await Promise.race([begun, headStart]);

  if (isEmbedded) {
    const { embed } = await import("./frame/embed");
    embed(player, opened);
  }

  const target = document.getElementById("app");
  if (target) mount(App, { target, props: { player, opened } });
}
void mountPage();

if ("serviceWorker" in navigator && import.meta.env.PROD && !globalThis.packedPage) {
  // If the service worker is refused, the page still works, but only with a network.
  void settled.then(() => navigator.serviceWorker.register("./sw.js")).catch(() => {});
}
