/** How large cards are: as large as the room for the cluster allows, so that all of them are seen. */

interface Size {
  /** Of the letters; everything else on a card is measured in them. */
  scale: number;
  /** Of a card, in letters; 0 for as wide as its row allows. */
  width: number;
  /** Whether each task has a row with its state, only its name, or only its sign. */
  tasks: "rows" | "names" | "signs";
}

const sizes = (scales: number[], width: number, tasks: Size["tasks"]) =>
  scales.map((scale) => ({ scale, width, tasks }));

/** From the largest on. */
const SIZES: Size[] = [
  ...sizes([2.1, 1.92, 1.75, 1.6, 1.46, 1.34, 1.23, 1.13], 19.5, "rows"),
  ...sizes([1.04, 0.96, 0.9], 17.5, "rows"),
  ...sizes([1.04, 0.96, 0.88], 0, "names"),
  ...sizes([1.1, 1, 0.9], 14.5, "signs"),
  ...sizes([0.95, 0.88], 11.5, "signs"),
];
/** The limits of a card that is as wide as its row allows. */
const [WIDTH_MIN, WIDTH_MAX] = [17.5, 38];
/** Narrower cards show the state of their node by sign and colour alone. */
const WORDS_WIDTH_MIN = 14;
const PLAIN = 8;
const SMALLEST = SIZES.length - 1;
/** The size of letters at scale 1, in pixels. */
const LETTER = 12.5;
/** The height of a task with its name, at scale 1. */
const ROW = 1.75 * LETTER;
/** More nodes than this are small where the page scrolls. */
const PLAIN_COUNT_MAX = 10;

/** So many sizes make a difference. */
const WORTH = 2;
/** They make the cards about this much higher, at least. */
const GROWTH_MIN = 1.1;

export class Sizes {
  #size = PLAIN;
  /** On narrow pages the cluster is as high as it likes. */
  #isNarrow = matchMedia("(max-width: 1000px)");

  constructor(
    private stage: HTMLElement,
    private map: HTMLElement,
    private content: HTMLElement,
  ) {}

  /** Takes the largest size at which everything is seen, with room for so many more tasks on a card. */
  fit(nodeCount: number, spareRows: number, smallest = SMALLEST) {
    if (this.#isNarrow.matches) return this.#take(nodeCount > PLAIN_COUNT_MAX ? SMALLEST : PLAIN);
    let [low, high] = [0, smallest];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#fits(middle, spareRows)) high = middle;
      else low = middle + 1;
    }
    this.#take(low);
  }

  /**
   * Takes the next smaller size if something is cut off, and says whether it did. Each size that is tried costs a
   * layout of all cards, and there is time for one in a frame.
   */
  shrink(): boolean {
    if (this.#isNarrow.matches || this.#size === SMALLEST || this.#fits(this.#size, 0)) return false;
    this.#take(this.#size + 1);
    return true;
  }

  /** Takes a larger size if that has become possible, and is worth the change. */
  grow(nodeCount: number, spareRows: number) {
    const before = this.#size;
    const hasRoom = this.content.offsetHeight * GROWTH_MIN <= this.stage.clientHeight;
    if (this.#isNarrow.matches || before < WORTH || !hasRoom) return;
    if (this.#fits(before - WORTH, spareRows)) this.fit(nodeCount, spareRows, before - WORTH);
    else this.#take(before);
  }

  #fits(size: number, spareRows: number): boolean {
    const { tasks, scale } = this.#take(size);
    return this.content.offsetHeight + (tasks === "rows" ? spareRows * ROW * scale : 0) <= this.stage.clientHeight;
  }

  /** How wide cards can be, in letters, without one more row of them. */
  #widest(scale: number): number {
    const count = (selector: string) => this.content.querySelectorAll(selector).length;
    // Clients and waiting tasks stand beside the managers.
    const beside = count("[data-client], .tray > *") > 0 ? 1 : 0;
    const columns = Math.max(count(".top .row > *") + beside, count(":scope > .row > *, .members > *"));
    // The padding of the map and the gaps between the cards.
    const width = (this.stage.clientWidth / (LETTER * scale) - 4) / columns - 2;
    return Math.max(WIDTH_MIN, Math.min(WIDTH_MAX, width));
  }

  #take(size: number): Size {
    this.#size = size;
    const it = SIZES[size] ?? { scale: 1, width: 17.5, tasks: "rows" };
    const width = it.width || this.#widest(it.scale);
    this.map.style.setProperty("--scale", String(it.scale));
    this.map.style.setProperty("--card", `${width}em`);
    this.map.dataset["signs"] = String(it.tasks === "signs");
    this.map.dataset["rows"] = String(it.tasks === "rows");
    this.map.dataset["small"] = String(width < WORDS_WIDTH_MIN);
    return it;
  }
}
