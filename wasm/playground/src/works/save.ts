/** Downloads: scenarios, traces, pictures and the playground itself. */
import type { Player } from "../simulation/player.svelte";
import { PACKED_FILE, withStart } from "./packed-format";

function download(name: string, blob: Blob) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

export function saveText(name: string, text: string) {
  download(name, new Blob([text], { type: "text/plain;charset=utf-8" }));
}

/** Downloads the playground as one file that opens what the fragment of a link holds or names. */
export async function savePlayground(fragment: string) {
  const html = globalThis.packedPage?.html ?? (await (await fetch(PACKED_FILE)).text());
  download(PACKED_FILE, new Blob([withStart(html, { fragment })], { type: "text/html" }));
}

/** How much larger than the drawing a PNG is: sharp on every screen. */
const PNG_SCALE = 2;

/** Downloads the cluster at the present moment as an image file. */
export async function savePicture(player: Player, format: "svg" | "png") {
  const blob = new Blob([await player.sim.ask("picture", player.now)], { type: "image/svg+xml" });
  if (format === "svg") return download("cluster.svg", blob);

  const image = new Image();
  image.src = URL.createObjectURL(blob);
  await image.decode();

  const canvas = document.createElement("canvas");
  canvas.width = image.naturalWidth * PNG_SCALE;
  canvas.height = image.naturalHeight * PNG_SCALE;
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  URL.revokeObjectURL(image.src);

  canvas.toBlob((png) => png && download("cluster.png", png));
}
