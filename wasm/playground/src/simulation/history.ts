/** Which of the typed lines make up the run as it is now, after undo, redo and changes in the past. */

/** A line that is in effect. */
export interface Standing {
  /** Its place in the terminal's log. */
  place: number;
  /** When it began in the swarm. */
  beganAt: number;
}

export class History {
  lines: Standing[] = [];

  /** The core's number for the present state, and the lines of each state that undo and redo can lead to. */
  #revision = 0;
  #linesByRevision: Standing[][] = [[]];

  /** Notes a line that has led to a revision. The run no longer has the lines that began after `keepsUntil`. */
  note(line: Standing, revision: number, keepsUntil: number) {
    const states = this.#linesByRevision;
    const returnedTo = revision === this.#revision ? undefined : states[revision];

    if (returnedTo) {
      this.lines = returnedTo;
    } else {
      const kept = this.lines.filter(({ beganAt }) => beganAt <= keepsUntil);
      // A line of several commands has a revision for each, and is in effect only with the last.
      while (states.length < revision) states.push(kept);
      this.lines = [...kept, line];
      states[revision] = this.lines;
    }
    this.#revision = revision;
  }
}
