/** Every offer of "What if…" brings the event that shows its effect. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { Console, editExperiment, Experiment } from "../../../pkg/swarmlab_wasm_bg.js";
import type { ExperimentBoard, Line, Narration, News, Requests } from "../../src/core";
import { editsOf, offers, showsEffect, wish, type Situation, type Subject } from "../../src/experiment/offers";
import { all } from "../../src/simulation/tasks";
import "../e2e/core";

/** Some steps meet nothing only in some runs. */
const RUN_COUNT = 16;

const read = (path: string) => readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8");

function situation(yaml: string, now: number, zoneLabel: string): Situation {
  const swarm = new Console(yaml);
  swarm.standAtNs(60_000_000_000n);
  const lines = JSON.parse(swarm.lines()) as Line[];
  const { stops } = JSON.parse(swarm.narration()) as Narration;

  swarm.standAtNs(BigInt(now));
  const { view } = JSON.parse(swarm.news() ?? "") as News;
  const tasks = all(swarm.tasks() ?? new Uint32Array());
  const requests = JSON.parse(swarm.requests()) as Requests[];
  swarm.free();
  return { view, tasks, lines, stops, requests, now, overview: { zoneLabel } };
}

function play(yaml: string, runCount: number): ExperimentBoard {
  const experiment = new Experiment(yaml);
  while (experiment.play() < Math.min(runCount, experiment.runCount));
  const board = JSON.parse(experiment.board()) as ExperimentBoard;
  experiment.free();
  return board;
}

/** Makes every offer at 10 s. Returns those that show no effect, which the menu then marks. */
function idleOffers(yaml: string, zoneLabel = "zone"): string[] {
  const run = situation(yaml, 10e9, zoneLabel);
  const subjects: Subject[] = [
    "swarm",
    ...(run.view?.nodes ?? []).map((node) => ({ node })),
    ...(run.view?.services ?? []).map((service) => ({ service })),
    ...run.lines.filter(({ kind }) => kind === "command").map((step) => ({ step })),
  ];
  const changes = subjects.flatMap((subject) => offers(run, subject)).filter(({ change }) => change !== null);

  return changes.flatMap((offer) =>
    offer.times.flatMap((time) => {
      const edits = [{ drop_expectations_of: yaml }, ...editsOf(wish(run, offer, time))];
      const file = edits.reduce((text, edit) => editExperiment(text, JSON.stringify(edit)), yaml);
      const board = play(file, RUN_COUNT);
      if (!showsEffect(board)) return `${offer.what}: ${time}`;

      expect(JSON.stringify(board.answers), `${offer.what}: ${time}`).not.toContain("Cannot tell");
      return [];
    }),
  );
}

test("in Free play, only what is so already makes no difference", { timeout: 120_000 }, () => {
  expect(idleOffers(read("scenarios/playground.yaml"))).toEqual([
    "the nodes run Docker 29: start",
    "web-alb is updated stop-first: now",
    "web-alb is updated stop-first: start",
  ]);
});

test(
  "a service without constraints, on racks, is tried with the loss of a manager or a rack",
  { timeout: 120_000 },
  () => {
    const yaml = `
cluster:
  managers: 1
  workers: [{name: a, count: 2, labels: {rack: a}}, {name: b, labels: {rack: b}}]
steps:
  - run: docker service create -d --name web --replicas 4 -p 80:80 registry.example/team/web.app:1.2
`;
    expect(idleOffers(yaml, "rack")).toEqual([
      "the nodes run Docker 29: start",
      "web is updated stop-first: now",
      "web is updated stop-first: start",
    ]);
  },
);
