/** Pastes and drops, as the browser makes them. */
import type { Page } from "@playwright/test";
import { idle, settled } from "./page";

/** Pastes a text into the focused element, and waits until the page has taken it. */
export async function paste(page: Page, text: string) {
  await page.evaluate((pasted) => {
    const data = new DataTransfer();
    data.setData("text/plain", pasted);
    const event = new ClipboardEvent("paste", { clipboardData: data, bubbles: true, cancelable: true, composed: true });
    (document.activeElement ?? document.body).dispatchEvent(event);
  }, text);
  await idle(page);
}

/** Drops files, given as their texts by name. */
export async function drop(page: Page, files: Record<string, string>) {
  await page.evaluate((texts) => {
    const data = new DataTransfer();
    for (const [name, text] of Object.entries(texts)) data.items.add(new File([text], name));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer: data, bubbles: true, cancelable: true }));
  }, files);
  await idle(page);
}

/** Drops a folder of the disk. A script cannot make one: the browser has to drag it. */
export async function dropFolder(page: Page, path: string) {
  const browser = await page.context().newCDPSession(page);
  const data = { items: [], files: [path], dragOperationsMask: 1 };
  for (const type of ["dragEnter", "dragOver", "drop"] as const) {
    await browser.send("Input.dispatchDragEvent", { type, x: 300, y: 200, data });
  }
}

/** Goes to the end of what is known, where every line has returned. */
export async function finish(page: Page) {
  await settled(page);
  await page.locator("body").dispatchEvent("keydown", { key: "End" });
  await settled(page);
}
