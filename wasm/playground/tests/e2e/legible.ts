/** Finds what keeps a class from reading the pictures of an experiment. */
import type { Page } from "@playwright/test";

/** Runs in the browser, and so has all its helpers inside. */
async function findFlaws(): Promise<string[]> {
  // A picture learns the new size of its box at the end of the next animation frame.
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));

  const all = (selector: string, root: ParentNode = document) => [...root.querySelectorAll<HTMLElement>(selector)];
  const isShown = (element: Element) =>
    element.checkVisibility({ visibilityProperty: true }) && !element.closest(".hidden");

  /** Returns the part of a box that the ancestors of its element do not cut off. */
  function clipped({ left, top, right, bottom }: DOMRect, element: Element | null) {
    for (; element; element = element.parentElement) {
      if (getComputedStyle(element).overflow === "visible") continue;
      const frame = element.getBoundingClientRect();
      left = Math.max(left, frame.left);
      top = Math.max(top, frame.top);
      right = Math.min(right, frame.right);
      bottom = Math.min(bottom, frame.bottom);
    }
    return new DOMRect(left, top, Math.max(0, right - left), Math.max(0, bottom - top));
  }

  /** Returns each line of each text, without the room above and below its letters. */
  function linesOfTexts() {
    const lines: { text: string; element: Element; box: DOMRect }[] = [];
    const add = (text: string, element: Element, { x, y, width, height }: DOMRect) => {
      const box = clipped(new DOMRect(x + 0.5, y + 0.15 * height, width - 1, 0.7 * height), element);
      if (box.width > 0 && box.height > 0) lines.push({ text, element, box });
    };

    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      const text = node.textContent?.trim();
      if (!text || !node.parentElement || !isShown(node.parentElement)) continue;

      const range = document.createRange();
      range.selectNode(node);
      for (const box of range.getClientRects()) add(text, node.parentElement, box);
    }
    for (const word of all("[data-word]")) add(word.dataset["word"] ?? "", word, word.getBoundingClientRect());
    return lines;
  }

  /** Whether all letters of an element are on the screen. */
  function isWhole(element: HTMLElement | null): boolean {
    if (!element || !isShown(element)) return false;

    const box = element.getBoundingClientRect();
    const isCut = [element, ...all("[data-cut]", element)].some((part) => part.scrollWidth > part.clientWidth + 1);
    const visible = clipped(box, element.parentElement);
    return !isCut && visible.width > box.width - 1 && visible.height > box.height - 1;
  }

  function missingNames(): string[] {
    const nodes = all(".card").filter((card) => !isWhole(card.querySelector("strong")));
    const tasks = all(".card .task").filter((task) => !isWhole(task.querySelector(".name")));
    const cells = all(".stage").filter((stage) => isShown(stage) && !stage.querySelector(".card"));
    return [...nodes, ...tasks, ...cells].map((thing) => `${thing.ariaLabel ?? "a picture"} has no name`);
  }

  function overlaps(): string[] {
    const meet = (a: DOMRect, b: DOMRect) => a.right > b.x && b.right > a.x && a.bottom > b.y && b.bottom > a.y;
    return lines.flatMap((line, index) =>
      lines
        .slice(0, index)
        .filter((other) => other.element !== line.element && meet(line.box, other.box))
        .map((other) => `"${line.text}" overlaps "${other.text}"`),
    );
  }

  function crossedTexts(): string[] {
    const points = [...document.querySelectorAll<SVGPathElement>(".wire, .band, .hop")].flatMap((path) => {
      const matrix = path.getScreenCTM() ?? undefined;
      const count = Math.ceil(path.getTotalLength() / 6);
      return Array.from({ length: count }, (_, step) => path.getPointAtLength(6 * step).matrixTransform(matrix));
    });

    // The words of an arrow stand on their wire, and cover it.
    return lines
      .filter(({ element }) => !element.closest(".messages"))
      .filter(({ box }) => points.some(({ x, y }) => box.x < x && x < box.right && box.y < y && y < box.bottom))
      .map(({ text }) => `a wire crosses "${text}"`);
  }

  /** Returns the nodes, tasks and services that a text names, and that none of some columns shows. */
  function unseen(speaker: HTMLElement, columns: HTMLElement[]): string[] {
    const services = all(".column > p.hidden").map((count) => count.textContent.split(":")[0]);
    const isName = (word: string) => /^(worker|manager)(\d|-\w$)|^[a-z]\w*\.\d+$/.test(word) || services.includes(word);
    const wordsOf = (element: HTMLElement) => element.textContent.match(/\w(?:[\w.-]*\w)?/g) ?? [];

    const labels = ".card strong, .task .name, .tray .clipped, .replicas .clipped";
    const shown = columns.flatMap((column) => all(labels, column).filter(isWhole).flatMap(wordsOf));
    return wordsOf(speaker)
      .filter((word) => isName(word) && !shown.includes(word))
      .map((name) => `${name} is named, but not visible`);
  }

  function unseenNames(): string[] {
    const columns = all(".column");
    const inSentences = all(".happened p:not(.hidden)").flatMap((sentence) => {
      const variants = sentence.dataset["variants"]?.split(" ").map(Number);
      const spokenOf = columns.filter((_, index) => variants?.includes(index) ?? true);
      return unseen(sentence, spokenOf);
    });
    const inLines = columns.flatMap((column) => all(".plate .note", column).flatMap((line) => unseen(line, [column])));
    return [...inSentences, ...inLines];
  }

  const lines = linesOfTexts();
  return [...missingNames(), ...overlaps(), ...crossedTexts(), ...unseenNames()];
}

export const flaws = (page: Page) => page.evaluate(findFlaws);

/** Lets full screen fill only the window, whose size a test can then still change. */
export const refuseFullScreen = (page: Page) =>
  page.addInitScript(() => Object.defineProperty(document, "fullscreenEnabled", { value: false }));
