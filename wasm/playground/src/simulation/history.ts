/** Which of the typed lines make up the run as it is now, after undo, redo, rewinds and changes in the past. */

/** A line that is in effect. */
export interface Standing {
  /** Its place in the terminal's log. */
  place: number;
  /** When it began in the swarm. */
  beganAt: number;
}

/** The entries of a terminal's log. One with `returnsTo` makes the run what it was before that place. */
type Log = { returnsTo?: number }[];

/** The places to which `undo` and `redo` return, if their turn is a rewind. The core knows only of the other changes. */
export type Returns = Partial<Record<"undo" | "redo", number>>;

export class History {
  lines: Standing[] = [];
  /** The core's number for the present state. */
  revision = 0;

  /** The lines of each state that undo and redo can lead to. */
  #linesByRevision: Standing[][] = [[]];
  /** The last rewind and the last undo of one, each with the revision that it has led to. */
  #lastReturns: Partial<Record<keyof Returns, { place: number; revision: number }>> = {};

  get returns(): Returns {
    const due = Object.entries(this.#lastReturns).filter(([, { revision }]) => revision === this.revision);
    return Object.fromEntries(due.map(([word, { place }]) => [word, place]));
  }

  /** Notes an entry that has returned to a line, which is a rewind, or to such an entry, which undoes that. */
  noteReturn(log: Log, place: number) {
    const targetOf = (entry: Log[number] | undefined) => log[entry?.returnsTo ?? -1];
    const target = targetOf(log[place]);
    const reached = { place, revision: this.revision };

    if (target?.returnsTo === undefined) this.#lastReturns = { undo: reached };
    else if (targetOf(target)?.returnsTo === undefined) this.#lastReturns.redo = reached;
  }

  /** Notes a line that has led to a revision. The run no longer has the lines that began after `keepsUntil`. */
  note(line: Standing, revision: number, keepsUntil: number) {
    const states = this.#linesByRevision;
    const returnedTo = revision === this.revision ? undefined : states[revision];

    // A new change ends what could be redone.
    if (revision >= states.length) delete this.#lastReturns.redo;

    if (returnedTo) {
      this.lines = returnedTo;
    } else {
      const kept = this.lines.filter(({ beganAt }) => beganAt <= keepsUntil);
      // A line of several commands has a revision for each, and is in effect only with the last.
      while (states.length < revision) states.push(kept);
      this.lines = [...kept, line];
      states[revision] = this.lines;
    }
    this.revision = revision;
  }
}

/** Returns the places of a log that lead to its present run. */
export function placesOfRun(log: Log): number[] {
  const places: number[] = [];
  for (let place = log.length - 1; place >= 0; place -= 1) {
    places.push(place);
    place = Math.min(place, log[place]?.returnsTo ?? place);
  }
  return places.reverse();
}
