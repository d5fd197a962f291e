/** The time of the page. The columns of an experiment share it. */
export class Clock {
  /** The moment that is wanted; frames follow it. */
  now = $state(0);
  isPlaying = $state(false);
  /** Lines that have been typed and are not answered yet. No frame is requested meanwhile. */
  typing = $state(0);
  /** Up to this moment, lines have been given that the clock has not reached. A line before them would drop them. */
  queuedUntil = 0;
}
