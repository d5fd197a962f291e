/** The headlines are the core's answers, the rows are those of the played runs, and every slider works to its ends. */
import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { describe, expect, test } from "vitest";
import { Experiment, setVariantNumber, variantNumbers } from "../../../pkg/swarmlab_wasm_bg.js";
import type { ExperimentBoard, ExperimentPlayback, VariantNumber } from "../../src/core";
import "../e2e/core";

function play(yaml: string, runs: number) {
  const experiment = new Experiment(yaml);
  while (experiment.play() < Math.min(runs, experiment.runCount));
  return { experiment, ...(JSON.parse(experiment.board()) as ExperimentBoard) };
}

const numbers = (yaml: string) => JSON.parse(variantNumbers(yaml)) as VariantNumber[];
const folder = new URL("../../../../scenarios/", import.meta.url);
const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) =>
  /what-if-.*\.yaml$/.test(path),
);

/** The page has the rounded times and counts of a report, and JSON the exact ones. */
const withoutNumbers = (text = "") => text.replace(/(About )?\d[\d.hms]*(?<!\.)( to \d[\d.hms]*(?<!\.))?/g, "N");

test("a stop counts the tasks that serve at its own moment", () => {
  const start = readFileSync(new URL("playground.yaml", folder), "utf8").replace(/^expect:[^]*/m, "");
  const steps = "  - {at: 14.6s, drain: swarm-worker2}\n  - {at: 16.6s, crash: swarm-worker1}\n";
  const variants = "variants: [{name: a}, {name: b, set: [add-worker=swarm-worker1]}]\n";
  const { experiment } = play(start + steps + variants, 2);

  const { stops } = JSON.parse(experiment.playback(undefined) ?? "") as ExperimentPlayback;
  const crash = stops.find(({ at_ns }) => at_ns === 16.6e9);
  expect(crash?.events.map(({ message }) => message.text)).toContain("only 1 of the 4 tasks of web-alb serves");
});

describe.each(files.map((path) => [basename(path), readFileSync(new URL(path, folder), "utf8")]))(
  "%s",
  { timeout: 120_000 },
  (_, yaml) => {
    test("each variant has the core's answer, and each run has the numbers of its replay", () => {
      const { experiment, result, answers, runs } = play(yaml, 24);
      for (const [index, { name, answer, outcomes }] of result.variants.entries()) {
        const shown = answers.find(({ variants }) => variants.includes(index));
        expect(withoutNumbers(shown?.sentences.map(({ text }) => text).join(". "))).toBe(withoutNumbers(answer.text));
        expect(runs[index]?.flatMap(({ outcome }) => outcome ?? []).sort()).toEqual([...(outcomes ?? []).keys()]);
        for (const { seed, facts } of runs[index] ?? []) {
          const [again] = play(experiment.replay(name, seed === null ? undefined : BigInt(seed)) ?? "", 1).result
            .variants;
          const told = again?.facts.map(({ title, value }) => [title.text, value.text]);
          // Only rows have the output of commands, and a replay drops the expectations that fail.
          for (const { row, value } of facts)
            if (!["output", "listed-tasks", "expectation"].includes(result.rows[row]?.topic ?? ""))
              expect(told).toContainEqual([result.rows[row]?.title.text, value.text]);
        }
      }
    });

    test("each number can be set to both of its ends", () => {
      for (const [index, { variant, changes, least, most }] of numbers(yaml).entries())
        for (const value of [least, most]) {
          const changed = setVariantNumber(yaml, variant, changes[0] ?? 0, value);
          expect(numbers(changed)[index]?.value).toBe(value);
          expect(play(changed, 6).result.verdict.failed).toEqual([]);
        }
    });
  },
);
