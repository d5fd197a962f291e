/** How large cards are: as large as the room for the cluster allows, so that all of them are seen. */

interface Size {
  /** Of the letters; everything else on a card is measured in them. */
  scale: number;
  /** Of a card, in letters. */
  width: number;
  /** Whether tasks have names, or only signs. */
  hasRows: boolean;
}

/** From the largest on. */
const SIZES: Size[] = [
  ...[2.1, 1.92, 1.75, 1.6, 1.46, 1.34, 1.23, 1.13].map((scale) => ({ scale, width: 19.5, hasRows: true })),
  ...[1.04, 0.96, 0.9].map((scale) => ({ scale, width: 17.5, hasRows: true })),
  ...[1.1, 1, 0.9].map((scale) => ({ scale, width: 14.5, hasRows: false })),
  ...[0.95, 0.88].map((scale) => ({ scale, width: 11.5, hasRows: false })),
];
/** Narrower cards show the state of their node by sign and colour alone. */
const WORDS_WIDTH_MIN = 14;
const PLAIN = 8;
const SMALLEST = SIZES.length - 1;
/** The height of a task with its name, at scale 1. */
const ROW = 1.75 * 12.5;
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
    const { hasRows, scale } = this.#take(size);
    return this.content.offsetHeight + (hasRows ? spareRows * ROW * scale : 0) <= this.stage.clientHeight;
  }

  #take(size: number): Size {
    this.#size = size;
    const it = SIZES[size] ?? { scale: 1, width: 17.5, hasRows: true };
    this.map.style.setProperty("--scale", String(it.scale));
    this.map.style.setProperty("--card", `${it.width}em`);
    this.map.dataset["signs"] = String(!it.hasRows);
    this.map.dataset["small"] = String(it.width < WORDS_WIDTH_MIN);
    return it;
  }
}
