/** The swarm of one variant. It follows the clock of the page, and leaves it to the experiment where lines go. */
import type { Named } from "../works/files";
import { lastStop } from "../narrator/sentences";
import { Player } from "../simulation/player.svelte";

export class Column extends Player {
  /** The name of its variant, in the language of the page. */
  name = $state("");
  /** Whether its outcome is still to be guessed. */
  isHidden = $state(false);
  /** Whether the user has asked for its answer before the end of the run. */
  isRevealed = $state(false);

  /** The moment for which a frame was last requested. */
  #followed: number | null = null;
  #isGone = false;

  constructor(
    readonly lead: Player,
    readonly index: number,
  ) {
    super(lead.clock);
  }

  /** Whether its answer is shown, and all that lies ahead on the timeline. */
  get isAnswered() {
    return !this.isHidden && (this.isRevealed || !this.lead.experiment?.isAsking);
  }

  reveal() {
    this.isHidden = false;
    this.isRevealed = true;
  }

  /** A console may still have questions after its column has gone. */
  override get sim() {
    return this.#isGone ? this.lead.sim : super.sim;
  }

  override get canAddNodes() {
    return false;
  }

  override get isExample() {
    return this.lead.example !== null;
  }

  /** The description of an experiment is its conclusion, which comes last. */
  override get description() {
    return "";
  }

  /** The narrator tells the notes of an experiment, and only where they hold. */
  override get tellsNotes() {
    return false;
  }

  /** Those of its own stops whose scene a stop of the experiment tells of. */
  protected override findHalts() {
    return (this.lead.experiment?.playback?.stops ?? []).flatMap(({ at_ns, events }) => {
      const own = lastStop(this.stops, at_ns);
      const told = events.filter(({ variants }) => variants.includes(this.index));
      return own && told.some(({ scene }) => (scene ?? null) === own.scene) ? own : [];
    });
  }

  /** Where the experiment waits, the verdicts of a routine placement would distract from what is said. */
  protected override get pointsOut() {
    const isWaiting = this.lead.waits.some(({ at_ns }) => at_ns === this.now);
    return !isWaiting || this.halts.some((halt) => halt === this.stop);
  }

  override type(line: string, wanted?: number, isAtPrompt?: boolean) {
    return this.lead.type(line, wanted, isAtPrompt);
  }

  override write(file: Named) {
    return this.lead.write(file);
  }

  /** The clock may stand still after a line, and the frame changes all the same. */
  override changeAfter(at: number) {
    super.changeAfter(at);
    this.refresh();
  }

  /** Ends when the questions that are on their way are answered. */
  override close() {
    void this.sim.ask("check", "").finally(() => super.close());
    this.#isGone = true;
  }

  protected override turn() {
    if (this.#followed !== this.now) this.refresh(this.isPlaying ? undefined : "jump");
    this.#followed = this.now;
  }
}
