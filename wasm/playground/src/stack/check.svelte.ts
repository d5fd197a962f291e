/** One check of stack files, in a worker of its own. It lints them at once, and tries failures when it is asked to. */
import type { LintView, StackMistake } from "../core";
import { asPairs, type Named } from "../works/files";
import { NO_CLUSTER } from "../examples/scenarios";
import { t } from "../messages";
import type { FoundStack, RankedReport } from "../simulation/protocol";
import { Sim } from "../simulation/sim";

/** So many services are named in a title. */
const NAMED_COUNT_MAX = 3;

function titleOf({ name, services }: FoundStack): string {
  const named = services.length > NAMED_COUNT_MAX ? [...services.slice(0, NAMED_COUNT_MAX), "…"] : services;
  return named.length > 0 ? `Stack ${name} (${named.join(", ")})` : `Stack ${name}`;
}

export class StackCheck {
  /** The names of the stacks and of their first services. */
  title = "";
  count = $state(0);
  played = $state(0);
  lint = $state.raw<LintView | null>(null);
  report = $state.raw<RankedReport | null>(null);
  mistake = $state.raw<StackMistake | null>(null);
  /** Whether the fixes of `lint` are tested and the cluster is there. */
  isLinted = $state(false);
  /** Whether the search has ended, with the tests of its fixes. */
  isSearched = $state(false);
  /** The run of each finding by its ID. The worker cannot be asked for one while it tests fixes. */
  readonly runs = new Map<string, { yaml: string; at: number }>();

  /** The scenario that deploys the files, without any failure. */
  baseline = "";

  #isSearching = false;
  #sim = new Sim(
    () => undefined,
    (why) => this.#refuse({ text: why || t.crashed, line: null }),
  );

  /** `ondeploy` gets the scenario that deploys the files, or one without them if they are refused. */
  constructor(
    readonly files: Named[],
    private ondeploy: (yaml: string) => void,
  ) {
    this.#attempt(this.#lint());
  }

  /** Begins the search, unless that has happened. The files must be linted. */
  search() {
    if (this.#isSearching || this.mistake) return;
    this.#isSearching = true;
    this.#attempt(this.#search());
  }

  #attempt(work: Promise<void>) {
    work.catch((error: unknown) => {
      const text = error instanceof Error ? error.message : String(error);
      this.#refuse({ text, line: null });
    });
  }

  async #lint() {
    const sim = this.#sim;
    const files = asPairs(this.files);
    await sim.complete();

    const stacks = await sim.ask("findStacks", files);
    this.title = stacks.map(titleOf).join(", ");

    // The findings are shown at once, and again when their fixes are tested.
    this.lint = await sim.ask("lint", files, false);
    if (!this.lint.verdict.passes) this.lint = await sim.ask("lint", files, true);

    const begun = await sim.ask("searchStack", files);
    if ("text" in begun) return this.#refuse(begun);

    this.baseline = begun.yaml;
    this.ondeploy(begun.yaml);
    this.isLinted = true;
  }

  async #search() {
    const sim = this.#sim;
    this.count = await sim.ask("listRuns");
    while (this.played < this.count) this.played = await sim.ask("searchOn");

    const report = await sim.ask("report", false);
    for (const { finding, run } of report.findings) {
      if (!run) continue;
      // A failure during the start of the stack would hide what it does to services that run.
      const settled = await sim.ask("settledRun", run.requirement, run.counterexample);
      this.runs.set(finding.id, settled ?? (await sim.ask("foundRun", run.requirement, run.counterexample)));
    }
    this.report = report;

    // The second report has the tested fixes.
    this.report = await sim.ask("report", true);
    this.isSearched = true;
    this.close();
  }

  #refuse(mistake: StackMistake) {
    // The cluster of an earlier text would be saved and shared with this one.
    if (!this.baseline) this.ondeploy(NO_CLUSTER);
    this.mistake = mistake;
    this.isLinted = true;
    this.isSearched = true;
  }

  close() {
    this.#sim.close();
  }
}
