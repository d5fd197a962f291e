/** What the user has chosen about the page itself. The browser remembers it. */

/** Any value under this key means that the first minute was seen. Earlier releases kept their layout there. */
const LAYOUT_KEY = "swarmlab.layout";
const PACE_KEY = "swarmlab.pace";

const embed = typeof location === "undefined" ? null : new URLSearchParams(location.search).get("embed");
/** Whether the page is a part of another one, and shows only what its address names. */
export const isEmbedded = embed !== null;
/** Whether that part is only the picture and its sentence. */
export const isFigure = embed === "picture";

function readPreference(key: string): string | null {
  try {
    return isEmbedded ? null : localStorage.getItem(key);
  } catch {
    // With a closed store, every visit is the first.
    return null;
  }
}

function writePreference(key: string, value: string) {
  try {
    if (!isEmbedded) localStorage.setItem(key, value);
  } catch {
    // The choice lasts for this visit.
  }
}

/** A page that embeds the whole playground counts on a run that plays by itself. */
const isWholeEmbed = isEmbedded && !isFigure;

class Preferences {
  /** Whether the clock runs past stops. */
  playsThrough = $state(isWholeEmbed || readPreference(PACE_KEY) === "through");

  /** Whether the user has yet to leave the first minute. */
  get isFirstVisit() {
    return !isEmbedded && readPreference(LAYOUT_KEY) === null;
  }

  endFirstVisit() {
    writePreference(LAYOUT_KEY, "folded");
  }

  playThrough(playsThrough: boolean) {
    this.playsThrough = playsThrough;
    writePreference(PACE_KEY, playsThrough ? "through" : "stops");
  }
}

export const preferences = new Preferences();
