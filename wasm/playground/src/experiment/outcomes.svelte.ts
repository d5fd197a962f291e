/** The outcomes of an experiment, from a worker of its own: first those of the columns' runs, then their odds. */
import type { ExperimentBoard, ExperimentPlayback, Message } from "../core";
import { t } from "../messages";
import { Sim } from "../simulation/sim";
import { reason } from "./texts";

export class Outcomes {
  board = $state.raw<ExperimentBoard | null>(null);
  result = $derived(this.board?.result ?? null);
  /** The runs that the columns play, with their stops. */
  playback = $state.raw<ExperimentPlayback | null>(null);
  /** Whether the result is that of an earlier file. */
  isStale = $state(true);
  /** Whether runs for the odds are still being played. */
  isCounting = $state(false);
  failure = $state("");
  isFinal = $derived(this.board !== null && !this.isStale && !this.isCounting);

  /** The seed of the run that the core has chosen to show; null for the run of the file. */
  chosenSeed = $derived(this.result?.variants.find((variant) => variant.shown_run)?.shown_run?.seed ?? null);

  #sim: Sim | undefined;
  /** Counts the files. Only the last one is played on. */
  #turn = 0;

  async find(yaml: string, variantCount: number) {
    this.#turn += 1;
    const turn = this.#turn;
    const isCurrent = () => turn === this.#turn;

    if (this.result?.variants.length !== variantCount) this.board = null;
    this.isStale = true;
    this.failure = "";

    try {
      await this.#play(yaml, variantCount, isCurrent);
    } catch (why) {
      if (!isCurrent()) return;
      this.board = null;
      this.playback = null;
      this.failure = reason(why);
      this.isCounting = false;
    }
  }

  async #play(yaml: string, variantCount: number, isCurrent: () => boolean) {
    this.#sim ??= new Sim(
      () => undefined,
      (why) => (this.failure = why || t.crashed),
    );
    const runCount = await this.#sim.ask("experiment", yaml);
    let playedCount = 0;

    // The board is shown only twice: numbers that keep changing cannot be read, and a few runs give no odds.
    for (const goal of [variantCount, runCount]) {
      while (playedCount < goal && isCurrent()) playedCount = await this.#sim.ask("searchOn", goal);
      if (!isCurrent()) return;

      const board = await this.#sim.ask("outcomes");
      const playback = await this.#sim.ask("playback", null);
      if (!isCurrent()) return;

      this.board = board;
      this.playback = playback;
      this.isStale = false;
      this.isCounting = playedCount < runCount;
    }
  }

  answer(variant: number) {
    return this.board?.answers.find(({ variants }) => variants.includes(variant));
  }

  headline(variant: number) {
    return this.board?.headlines[variant];
  }

  /** Returns the sentences that answer the question for a variant. Without a measure, they name its worst harm. */
  summary(variant: number): Message[] {
    const measured = this.result?.variants[variant]?.measured_answer;
    const answer = this.answer(variant);
    return measured ? [measured] : (answer?.headline.flatMap((index) => answer.sentences[index] ?? []) ?? []);
  }

  /** Returns how the run that a variant plays ends. */
  ending(variant: number) {
    return this.result?.variants[variant]?.outcomes?.[this.playback?.runs[variant]?.outcome ?? -1];
  }

  /** Returns the seed of a run with some outcome; null for the run of the file. */
  seedOf(variant: number, outcome: number): number | null {
    return this.board?.runs[variant]?.find((run) => run.outcome === outcome)?.seed ?? null;
  }

  /** Returns the cause of the worst thing in the run that a variant plays. */
  cause(variant: number): Message | undefined {
    const run = this.playback?.runs[variant];
    const topic = this.ending(variant)?.topic;
    return run?.facts.find(({ row, cause }) => cause && this.result?.rows[row]?.topic === topic)?.cause ?? undefined;
  }

  /** Returns the run of a variant with a seed, as a scenario. */
  replay(index: number, seed: number) {
    return this.#sim?.ask("replay", this.result?.variants[index]?.name ?? "", seed);
  }

  /** Notes that the columns now play the runs with another seed. */
  async follow(seed: number | null) {
    const turn = this.#turn;
    const playback = await this.#sim?.ask("playback", seed);
    if (playback && turn === this.#turn) this.playback = playback;
  }

  /** Ends the worker once it has answered what is on its way, since typed lines may wait for that. */
  close() {
    const sim = this.#sim;
    this.#turn += 1;
    void sim?.ask("check", "").finally(() => sim.close());
  }
}
