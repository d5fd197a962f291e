import { mount } from "svelte";
import "./style.css";
import App from "./App.svelte";
import { isEmbedded } from "./frame/preferences.svelte";
import { language } from "./messages";
import { Opened } from "./works/opened.svelte";
import { Player } from "./simulation/player.svelte";
import { settled } from "./simulation/sim";
import { begun } from "./simulation/start";
import { restoreTheme } from "./frame/theme";

/** How long the page is not built, for the worker to begin. */
const HEAD_START_MS = 250;

// The worker computes the first picture while this thread builds the page for it.
const player = new Player();
const opened = new Opened(player);
opened.listen();

restoreTheme();
document.documentElement.lang = language;
void Promise.race([begun, new Promise((resolve) => setTimeout(resolve, HEAD_START_MS))]).then(async () => {
  if (isEmbedded) (await import("./frame/embed")).embed(player, opened);
  const target = document.getElementById("app");
  if (target) mount(App, { target, props: { player, opened } });
});

if ("serviceWorker" in navigator && import.meta.env.PROD && !globalThis.packedPage) {
  // Without it the page works as well, but not without a network.
  void settled.then(() => navigator.serviceWorker.register("./sw.js")).catch(() => {});
}
