/**
 * The law of the picture: at random moments of all bundled scenarios, what a card says is what docker says at that
 * machine, and every action that is offered is accepted.
 */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { Console } from "../../../pkg/swarmlab_wasm_bg.js";
import { at, joinable, joinLine, leading, remove, scale, takesChanges } from "../../src/build/actions";
import { proposal } from "../../src/build/proposal";
import type { Line, Mechanism, News, View } from "../../src/core";
import { nodeState } from "../../src/messages";
import { nodeActions } from "../../src/build/node-actions";
import { isLost, tally } from "../../src/simulation/standing";
import { all, RUNNING, type Task } from "../../src/simulation/tasks";
import { dice, seeds } from "../dice";
import "../e2e/core";

const FOLDER = new URL("../../../../scenarios/", import.meta.url);
/** Later moments only take longer to reach. */
const LAST_MS = 120_000;
const UPSETS = [
  "@NODE docker swarm leave --force",
  "kill-engine NODE",
  "stop-engine NODE",
  "crash NODE",
  "partition NODE",
];
/** The messages of faults that have no effect. */
const IDLE = /^fault\.(no_|not_|unknown_|network_whole|joined_already)/;

/** Types a line in a copy. */
function attempt(swarm: Console, line: string) {
  const copy = swarm.fork();
  const { text, exitCode, fromNs } = copy.typeLine(line);
  const lines = /^(@\S+ )?(docker|true)[^;]*$/.test(line) ? [] : (JSON.parse(copy.lines()) as Line[]);
  copy.free();
  const isIdle = lines.some((one) => one.at_ns >= fromNs && IDLE.test(one.message?.code ?? ""));
  return { text: text.trim(), isAccepted: exitCode === 0 && !isIdle };
}

function look(swarm: Console) {
  swarm.lookAnew();
  const { view } = JSON.parse(swarm.news() ?? "") as News;
  const { quorum } = JSON.parse(swarm.mechanism()) as Mechanism;
  return { view, tasks: all(swarm.tasks() ?? new Uint32Array()), canChange: takesChanges(view, quorum) };
}

function* falseCards(swarm: Console, view: View, tasks: Task[]) {
  for (const node of view.nodes.filter((one) => !one.is_up)) {
    const [said, works] = [nodeState(node), (line: string) => attempt(swarm, `@${node.name} ${line}`).isAccepted];
    // A machine that has joined again answers as its new node.
    if (view.nodes.some((one) => one.name === node.name && one.id > node.id) && said === "left") continue;
    const truth = works("docker ps") ? "left" : works("true") ? "no engine" : "no power";
    const isStarting = truth !== "left" && !attempt(swarm, `recover ${node.name}`).isAccepted;
    if (said !== (isStarting ? "starting" : truth)) yield `${node.name} is shown with "${said}", not "${truth}"`;
  }
  for (const { id, name, alive } of view.services) {
    const wanted = tasks.filter((one) => one.service === id && one.state === RUNNING && one.desired <= RUNNING);
    const shown = wanted.filter((task) => view.nodes.some((node) => node.id === task.node && !isLost(task, node)));
    if (shown.length !== alive) yield `the cards show ${shown.length} tasks of ${name}, and ${alive} run`;
  }
}

function* falseCounts(swarm: Console, view: View, tasks: Task[]) {
  const { text } = attempt(swarm, `@${leading(view)?.name} docker service ls --format '{{.Name}} {{.Replicas}}'`);
  for (const { id, name } of view.services.filter(({ mode }) => !mode.endsWith("job"))) {
    const row = `${name} ${tally(view, tasks).get(id)?.listed ?? 0}/`;
    if (!text.split("\n").some((one) => one.startsWith(row))) yield `the page says ${row}, and docker ${text}`;
  }
}

function* violations(swarm: Console, roll: (sides: number) => number) {
  const { view, tasks, canChange } = look(swarm);
  yield* falseCards(swarm, view, tasks);
  if (canChange) yield* falseCounts(swarm, view, tasks);
  const nodes = new Set([view.nodes[roll(view.nodes.length)], view.nodes.find((one) => !one.is_up)]);
  const service = canChange ? view.services[roll(view.services.length)] : undefined;
  const lines = [
    proposal(view, tasks, canChange, view.services.length === 0)?.line,
    ...[...nodes].flatMap((node) => (node ? nodeActions(node, view, canChange).map(({ line }) => line) : [])),
    ...(canChange ? joinable(view).slice(0, 1).map(joinLine) : []),
    service && remove(service),
    service?.replicas && scale(service, service.replicas - 1),
  ];
  for (const line of lines) {
    if (!line) continue;
    // Whether the tasks then find room is not the question.
    const detached = line.replace(/service (scale|create)/, "$& --detach");
    const { isAccepted, text } = attempt(swarm, at(detached, leading(view)?.name ?? null, ""));
    if (!isAccepted) yield `\`${line}\` is offered: ${text.slice(-200)}`;
  }
}

const names = readdirSync(FOLDER).filter((name) => name.endsWith(".yaml"));

test.each(seeds(1))("the picture is true, and its actions are accepted (%i)", { timeout: 600_000 }, (seed) => {
  const roll = dice(seed);
  const found: string[] = [];
  for (const name of names) {
    const swarm = new Console(readFileSync(new URL(name, FOLDER), "utf8"));
    const moment = 2_000 + roll(Math.min(LAST_MS, Number(swarm.lastNs / 1_000_000n)) + 1);
    swarm.standAtNs(BigInt(moment) * 1_000_000n);
    const { nodes } = look(swarm).view;
    const node = roll(2) === 0 ? nodes[roll(nodes.length)] : undefined;
    const upset = node ? [UPSETS[roll(UPSETS.length)]?.replace("NODE", node.name) ?? "", `tick ${roll(25_000)}ms`] : [];
    for (const line of upset) swarm.typeLine(line);
    for (const what of violations(swarm, roll)) found.push(`${name} at ${moment}ms ${upset.join("; ")}: ${what}`);
    swarm.free();
  }
  expect(found).toEqual([]);
});

test("a new machine changes nothing that has happened", { timeout: 600_000 }, () => {
  const changed = names.filter((name) => {
    const swarm = new Console(readFileSync(new URL(name, FOLDER), "utf8"));
    swarm.standAtNs(25_000_000_000n);
    swarm.typeLine("docker node ls; tick 5500ms");
    const [trace, requests] = [swarm.trace(0, 0xffff_ffff), swarm.requests()];
    const { exitCode } = swarm.typeLine("docker-machine create extra");
    const isSame = swarm.trace(0, 0xffff_ffff).startsWith(trace) && swarm.requests() === requests;
    swarm.free();
    return exitCode !== 0 || !isSame;
  });
  expect(changed).toEqual([]);
});

test.each([
  ["a machine that boots", "zone-lost", 70_740, ""],
  ["a machine that was removed while it was off", "promote-demote", 43_528, ""],
  ["a container whose end is not reported yet", "crash-loop", 14_221, ""],
  ["a manager that is no member of Raft", "force-new-cluster", 117_268, "kill-engine manager1; tick 23910ms"],
])("it holds for %s", { timeout: 60_000 }, (_, name, moment, line) => {
  const swarm = new Console(readFileSync(new URL(`${name}.yaml`, FOLDER), "utf8"));
  swarm.standAtNs(BigInt(moment) * 1_000_000n);
  swarm.typeLine(line);
  expect(look(swarm).view.nodes.flatMap((_, place) => [...violations(swarm, (sides) => place % sides)])).toEqual([]);
});

test.each([
  [3, "report", { listed: 2, alive: 2, stopping: 0, complete: 0, failed: 0 }],
  [20, "report", { listed: 0, alive: 0, stopping: 0, complete: 5, failed: 0 }],
  [45, "import", { listed: 0, alive: 0, stopping: 0, complete: 0, failed: 3 }],
])("at %i s, the tasks of the job %s are counted by their state", (seconds, name, counts) => {
  const swarm = new Console(readFileSync(new URL("nightly-batch.yaml", FOLDER), "utf8"));
  swarm.standAtNs(BigInt(seconds * 1e9));
  const { view, tasks } = look(swarm);
  expect(tally(view, tasks).get(view.services.find((one) => one.name === name)?.id ?? null)).toEqual(counts);
});
