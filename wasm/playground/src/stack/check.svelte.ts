/** One check of stack files, in a worker of its own. The findings come first, and their tested fixes after them. */
import type { ReportView, StackMistake } from "../core";
import { deployLine, type Named } from "../files";
import { t } from "../messages";
import { Sim } from "../sim";

export class StackCheck {
  count = $state(0);
  played = $state(0);
  report = $state.raw<ReportView | null>(null);
  mistake = $state.raw<StackMistake | null>(null);
  isComplete = $state(false);
  /** The run of each finding by its ID. The worker cannot be asked for one while it tests fixes. */
  readonly runs = new Map<string, { yaml: string; at: number }>();

  #sim = new Sim(
    () => undefined,
    (why) => this.#refuse({ text: why || t.crashed, line: null }),
  );

  /** `ondeploy` gets the scenario that deploys the files. */
  constructor(
    readonly files: Named[],
    ondeploy: (yaml: string) => void,
  ) {
    this.#search(ondeploy)
      .catch((why: unknown) => this.#refuse({ text: String(why), line: null }))
      .finally(() => this.close());
  }

  async #search(ondeploy: (yaml: string) => void) {
    const [sim, name] = [this.#sim, deployLine(this.files)?.select ?? "app"];
    await sim.complete();
    const begun = await sim.ask(
      "searchStack",
      name,
      this.files.map((one) => [one.name, one.text]),
    );
    if ("text" in begun) return this.#refuse(begun);
    ondeploy(begun.yaml);
    this.count = begun.count;
    while (this.played < this.count) this.played = await sim.ask("searchOn");
    const report = await sim.ask("report", false);
    for (const { finding, run } of report.findings) {
      if (run) this.runs.set(finding.id, await sim.ask("foundRun", run.requirement, run.counterexample));
    }
    this.report = report;
    this.report = await sim.ask("report", true);
    this.isComplete = true;
  }

  #refuse(mistake: StackMistake) {
    [this.mistake, this.isComplete] = [mistake, true];
  }

  close() {
    this.#sim.close();
  }
}
