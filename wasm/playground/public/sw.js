// Keeps the files of the page, so that it works without a network once it was loaded.
const NAME = "swarmlab";
/** Files in this folder have a name that tells their content. */
const ASSETS = new URL("assets/", self.registration.scope).href;

// Firefox logs an error if a page is left while it reads an answer of a service worker. So while a page that has
// just come from the network is loading, the browser fetches its files itself.
const LOADING_MS = 10_000;
let onlineUntil = 0;
/** The core can take longer. If the network fails meanwhile, the page finds it in the cache. */
const isLoading = ({ url }) => navigator.onLine && onlineUntil > (url.endsWith(".wasm") ? 0 : Date.now());

/** Makes the cache hold the version that the server has now. `addAll` stores all files or none. */
async function keep() {
  const list = await (await fetch("./files.json", { cache: "no-store" })).json();
  const wanted = list.files.map((file) => new URL(file, self.registration.scope).href);
  const cache = await caches.open(NAME);
  const kept = (await cache.keys()).map((request) => request.url);
  const missing = wanted.filter((url) => url.startsWith(ASSETS) && !kept.includes(url));
  const changing = wanted.filter((url) => !url.startsWith(ASSETS));
  await cache.addAll([...missing, ...changing.map((url) => new Request(url, { cache: "no-cache" }))]);
  await Promise.all(kept.filter((url) => !wanted.includes(url)).map((url) => cache.delete(url)));
}

const find = (request) => caches.match(request, { cacheName: NAME, ignoreVary: true });

/** The page itself comes from the network if there is one. */
async function navigate(event) {
  try {
    const fresh = await fetch(event.request, { cache: "no-cache" });
    onlineUntil = Date.now() + LOADING_MS;
    // With a full disk, the version that is kept stays.
    event.waitUntil(keep().catch(() => {}));
    return fresh;
  } catch {
    onlineUntil = 0;
    return (await find(self.registration.scope)) ?? Response.error();
  }
}

self.addEventListener("install", (event) => event.waitUntil(keep().then(() => self.skipWaiting())));
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));

self.addEventListener("fetch", (event) => {
  const { request } = event;
  if (request.method !== "GET" || !request.url.startsWith(self.registration.scope)) return;
  if (request.mode === "navigate") event.respondWith(navigate(event));
  else if (!isLoading(request)) {
    event.respondWith(find(request).then((kept) => kept ?? fetch(request)));
  }
});
