/** What the user has chosen about the page itself. The browser remembers it. */
const LAYOUT = "swarmlab.layout";
const PACE = "swarmlab.pace";

const embed = typeof location === "undefined" ? null : new URLSearchParams(location.search).get("embed");
/** Whether the page is a part of another one, and shows only what its address names. */
export const isEmbedded = embed !== null;
/** Whether that part is only the picture and its sentence. */
export const isFigure = embed === "picture";

function kept(key: string): string | null {
  try {
    return isEmbedded ? null : localStorage.getItem(key);
  } catch {
    // With a closed store, every visit is the first.
    return null;
  }
}

function keep(key: string, value: string) {
  try {
    if (!isEmbedded) localStorage.setItem(key, value);
  } catch {
    // The choice lasts for this visit.
  }
}

/** A page that embeds the whole playground counts on its panes, and on a run that plays by itself. */
const isWholeEmbed = isEmbedded && !isFigure;

class Layout {
  /** Whether the events, the editor and all controls are unfolded. */
  showsAll = $state(isWholeEmbed || kept(LAYOUT) === "all");
  /** Whether the clock runs past stops. */
  playsThrough = $state(isWholeEmbed || kept(PACE) === "through");

  /** Whether the user has yet to leave the first minute. */
  get isFirstVisit() {
    return !isEmbedded && kept(LAYOUT) === null;
  }

  showAll(showsAll: boolean) {
    this.showsAll = showsAll;
    keep(LAYOUT, showsAll ? "all" : "folded");
  }

  playThrough(playsThrough: boolean) {
    this.playsThrough = playsThrough;
    keep(PACE, playsThrough ? "through" : "stops");
  }
}

export const preferences = new Layout();
