/**
 * Where cards stand, and how large their letters are. Columns and widths follow from the room and the number of nodes
 * alone, and the cards are then pinned: tasks that come and go change the letters, and move no node. The letters are as
 * large as lets everything be seen.
 */
import { claimHeight } from "./height";
import { isClear, pin, unpin } from "./pins";

interface Size {
  /** Of the letters; everything else on a card is measured in them. */
  scale: number;
  /** What a card needs, in letters. */
  width: number;
  /** Whether each task has a row with its state, only its name, or only its sign. */
  tasks: "rows" | "names" | "signs";
}

const sizes = (scales: number[], width: number, tasks: Size["tasks"]) =>
  scales.map((scale) => ({ scale, width, tasks }));

/** Only the whole screen has these. */
const HUGE = sizes([3.2, 2.9, 2.6, 2.35, 2.1, 1.92, 1.75], 19.5, "rows");
/** From the largest on. */
const SIZES: Size[] = [
  ...HUGE,
  ...sizes([1.6, 1.46, 1.34, 1.23, 1.13], 19.5, "rows"),
  ...sizes([1.04, 0.96, 0.9], 17.5, "rows"),
  ...sizes([1.04, 0.96, 0.88], 14.5, "names"),
  ...sizes([1.1, 1, 0.9], 14.5, "signs"),
  ...sizes([0.95, 0.88], 11.5, "signs"),
];
/** Narrower cards show the state of their node by sign and colour alone. */
const WORDS_WIDTH_MIN = 14;
const PLAIN = SIZES.findIndex(({ scale }) => scale < 1.1);
/** A name that is cut is better than none. */
const LAST_NAMED = SIZES.findLastIndex(({ tasks }) => tasks === "names");
const SMALLEST = SIZES.length - 1;
/** The size of letters at scale 1, in pixels. */
const LETTER = 12.5;
/** The height of a task with its name, at scale 1. */
const ROW = 1.75 * LETTER;
/** More nodes than this are small where the page scrolls. */
const PLAIN_COUNT_MAX = 10;

/** In pixels: beside the map, between cards, and a column that is comfortable or only possible. */
const [PADDING, GAP, COLUMN, COLUMN_MIN] = [20, 20, 195, 140];
/** With more rows, columns are as narrow as possible. */
const ROW_COUNT_MAX = 2;
/** The share of the width for the clients, and for the waiting tasks beside a single manager. */
const SIDE = 0.24;

/** Managers often have no tasks, so their cards may be this much narrower than letters need. */
const MANAGER_EASE = 1.3;

/** So many sizes make a difference. */
const WORTH = 2;
/** On the whole screen, a comfortable column is this share of the width, so that many nodes fill the height too. */
const WHOLE_COLUMN = 0.26;

/** The width of so many cards in rows of about the same length. */
function cardWidth(count: number, room: number, column: number, gap: number): number {
  const rows = Math.ceil(count / Math.max(1, Math.floor((room + gap) / column)));
  return Math.floor((room + gap) / (Math.ceil(count / rows) || 1) - gap);
}

export class Sizes {
  #size = PLAIN;
  /** Of a card, in pixels; 0 in groups, whose cards are as wide as their letters need. */
  #width = 0;
  /** The size at which the cards were pinned; null while they flow. */
  #pinned: number | null = null;
  /** On narrow pages the cluster is as high as it likes. */
  #isNarrow = matchMedia("(max-width: 1000px)");

  constructor(
    private stage: HTMLElement,
    private map: HTMLElement,
    private content: HTMLElement,
  ) {}

  get #isWhole() {
    return document.documentElement.classList.contains("whole");
  }

  get #largest() {
    if (this.#width === 0 && this.#pinned !== null) return this.#pinned;
    return this.#isWhole ? 0 : HUGE.length;
  }

  /** Gives the cards new places. They keep them, unless the picture has to scroll. */
  place(nodeCount: number, spareRows: number) {
    unpin(this.map);
    this.#pinned = null;
    this.#arrange();
    if (this.#isNarrow.matches) return void this.#take(nodeCount > PLAIN_COUNT_MAX ? SMALLEST : PLAIN);
    this.#claim(nodeCount);
    this.#fit(spareRows, SMALLEST);
    if (this.content.offsetHeight > this.stage.clientHeight) return;
    // Panes that open later take their room from a high picture.
    pin(this.map, Math.min(this.stage.clientHeight, this.#isWhole ? Infinity : innerHeight / 2), this.#isWhole);
    this.#pinned = this.#size;
  }

  /** Asks for the height with which a few cards can name their tasks. The cards must not be pinned. */
  #claim(nodeCount: number) {
    this.#take(LAST_NAMED);
    claimHeight(() => (nodeCount > PLAIN_COUNT_MAX ? 0 : this.content.offsetHeight - this.stage.clientHeight));
  }

  /** Takes the largest size at which everything is seen, with room for so many more tasks on a card. */
  #fit(spareRows: number, smallest: number) {
    // Large signs can need more room than small names, so the two are searched apart.
    const hasNames = smallest <= LAST_NAMED || this.#fits(LAST_NAMED, 0);
    let [low, high] = hasNames
      ? [Math.min(this.#largest, LAST_NAMED), Math.min(smallest, LAST_NAMED)]
      : [LAST_NAMED + 1, smallest];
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
  shrink(nodeCount: number): boolean {
    if (this.#isNarrow.matches || this.#fits(this.#size, 0)) return false;
    // The cards move only where that saves the names, or the last size.
    if (
      this.#pinned !== null &&
      (this.#size === SMALLEST || (this.#size === LAST_NAMED && this.#fitsLoosely(nodeCount)))
    ) {
      this.place(nodeCount, 0);
      return false;
    }
    if (this.#size === SMALLEST) return false;
    this.#take(this.#size + 1);
    return true;
  }

  /** Takes a larger size if that has become possible, and is worth the change. Names always are. */
  grow(spareRows: number) {
    const before = this.#size;
    if (this.#isNarrow.matches) return;
    if (before > LAST_NAMED) return this.#fit(spareRows, before);
    if (before < this.#largest + WORTH) return;
    if (this.#fits(before - WORTH, spareRows)) this.#fit(spareRows, before - WORTH);
    else this.#take(before);
  }

  /** Whether the names would fit if the cards could move. */
  #fitsLoosely(nodeCount: number): boolean {
    const pinAgain = unpin(this.map);
    this.#claim(nodeCount);
    const fits = this.content.offsetHeight <= this.stage.clientHeight;
    pinAgain();
    return fits;
  }

  #fits(size: number, spareRows: number): boolean {
    const { tasks, scale, width } = this.#take(size);
    const height = this.stage.clientHeight - (tasks === "rows" ? spareRows * ROW * scale : 0);
    const isCut = (part: Element) => part.scrollWidth > part.clientWidth;
    return (
      (this.#width === 0 || size === LAST_NAMED || width * scale * LETTER <= this.#width) &&
      (this.#pinned === null ? this.content.offsetHeight <= height : isClear(this.map, height)) &&
      (size >= LAST_NAMED || this.#width === 0 || ![...this.content.querySelectorAll("[data-cut]")].some(isCut))
    );
  }

  #arrange() {
    const count = (selector: string) => this.content.querySelectorAll(selector).length;
    const [managers, workers] = [count(".top .row > *"), count(":scope > .row > *")];
    // A scroll bar takes its room from the padding.
    const room = this.stage.offsetWidth - 2 * PADDING;
    const isTight = workers > ROW_COUNT_MAX * Math.floor((room + GAP) / COLUMN);
    const gap = isTight ? GAP / 2 : GAP;
    const column = this.#isWhole
      ? room / Math.max(1 / WHOLE_COLUMN, 1 + Math.sqrt(workers))
      : isTight
        ? COLUMN_MIN
        : COLUMN;
    const worker = cardWidth(Math.max(2, workers), room, column, gap);
    const sides = managers > 1 ? Math.sign(count("[data-client]")) : 2;
    const least = this.#isWhole && workers === 0 ? room * WHOLE_COLUMN : COLUMN_MIN + gap;
    const manager = Math.min(worker, cardWidth(managers, room * (1 - sides * SIDE), least, gap));
    this.#width = count(".members") > 0 ? 0 : Math.min(worker, manager * MANAGER_EASE);
    for (const [name, pixels] of Object.entries({ worker, manager, gap, room })) {
      this.map.style.setProperty(`--${name}`, `${pixels}px`);
    }
  }

  #take(size: number): Size {
    this.#size = size;
    const it = SIZES[size] ?? { scale: 1, width: 17.5, tasks: "rows" };
    this.map.style.setProperty("--scale", String(it.scale));
    this.map.style.setProperty("--card", `${it.width}em`);
    // Where the width limits the letters, the rows spread over the height.
    this.map.style.setProperty("--air", `${Math.max(0, HUGE.length - size) / 4}em`);
    this.map.dataset["signs"] = String(it.tasks === "signs");
    this.map.dataset["rows"] = String(it.tasks === "rows");
    this.map.dataset["small"] = String((this.#width / (it.scale * LETTER) || it.width) < WORDS_WIDTH_MIN);
    return it;
  }
}
