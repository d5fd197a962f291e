/** The outcomes of an experiment, from a worker of its own: first those of the columns' runs, then their odds. */
import type { ExperimentBoard, Message } from "../core";
import { t } from "../messages";
import { Sim } from "../simulation/sim";
import { reason } from "./texts";

export class Outcomes {
  board = $state.raw<ExperimentBoard | null>(null);
  result = $derived(this.board?.result ?? null);
  /** Whether the result is that of an earlier file. */
  isStale = $state(true);
  /** Whether runs for the odds are still being played. */
  isCounting = $state(false);
  failure = $state("");
  isFinal = $derived(this.board !== null && !this.isStale && !this.isCounting);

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
      if (!isCurrent()) return;

      this.board = board;
      this.isStale = false;
      this.isCounting = playedCount < runCount;
    }
  }

  answer(variant: number) {
    return this.board?.answers.find(({ variants }) => variants.includes(variant));
  }

  /** Returns the first sentence of a variant's answer. */
  headline(variant: number): Message | undefined {
    const answer = this.answer(variant);
    return answer?.sentences[answer.headline[0] ?? 0];
  }

  /** Returns the seed of a run with some outcome; null for the run of the file. */
  seedOf(variant: number, outcome: number): number | null {
    return this.board?.runs[variant]?.find((run) => run.outcome === outcome)?.seed ?? null;
  }

  /** Returns the seed of a run with the outcome that the headline names. If it names none, the file's run will do. */
  headlineSeed(variant: number): number | null {
    const headline = this.headline(variant)?.text ?? "";
    const outcomes = this.result?.variants[variant]?.outcomes ?? [];
    return this.seedOf(
      variant,
      outcomes.findIndex(({ worst }) => headline.includes(worst.text)),
    );
  }

  /** Returns the cause of the worst thing in the run that a column plays. */
  cause(column: { index: number; seed: number | null }): Message | undefined {
    const run = this.run(column);
    const topic = this.result?.variants[column.index]?.outcomes?.[run?.outcome ?? -1]?.topic;
    return run?.facts.find(({ row, cause }) => cause && this.result?.rows[row]?.topic === topic)?.cause ?? undefined;
  }

  /** Returns the run that a variant plays with a seed. Without one, that is the run of the file. */
  run({ index, seed }: { index: number; seed: number | null }) {
    return this.board?.runs[index]?.find((run) => run.seed === seed);
  }

  /** Returns the run of a variant with a seed, as a scenario. */
  replay(index: number, seed: number) {
    return this.#sim?.ask("replay", this.result?.variants[index]?.name ?? "", seed);
  }

  /** Ends the worker once it has answered what is on its way, since typed lines may wait for that. */
  close() {
    const sim = this.#sim;
    this.#turn += 1;
    void sim?.ask("check", "").finally(() => sim.close());
  }
}
