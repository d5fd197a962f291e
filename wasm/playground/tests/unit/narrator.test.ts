/**
 * The law of the narrator: after random actions at random moments, each number and name in its sentences agrees with the
 * cards. The cards come from the store, and the sentences from the log of causes.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { Console } from "../../../pkg/swarmlab_wasm_bg.js";
import { at, leading } from "../../src/build/actions";
import type { Line, Mechanism, Message, MessageArgs, Narration, News, NodeView } from "../../src/core";
import { hasCode } from "../../src/messages/code";
import { say } from "../../src/messages/words.ko";
import { noteAt, sentences } from "../../src/narrator/sentences";
import { nodeActions } from "../../src/build/node-actions";
import { isLost } from "../../src/simulation/standing";
import { all, isOver, isWanted, RUNNING, taskName } from "../../src/simulation/tasks";
import { dice, seeds } from "../dice";
import "../e2e/core";

const NAMES = ["playground", "node-lost", "quorum-lost", "bad-image", "global-service", "stack-deploy", "leader-lost"];

const open = (name: string) =>
  new Console(readFileSync(new URL(`../../../../scenarios/${name}.yaml`, import.meta.url), "utf8"));
const stopsOf = (swarm: Console) => (JSON.parse(swarm.narration()) as Narration).stops;

/** What the page draws at a moment. */
function cardsAt(swarm: Console, now: number) {
  swarm.standAtNs(BigInt(now));
  swarm.lookAnew();
  const { view } = JSON.parse(swarm.news() ?? "") as News;
  const services = new Map(view.services.map(({ id, name }) => [id, name]));
  const tasks = all(swarm.tasks() ?? new Uint32Array()).map((task) => {
    const card = view.nodes.find(({ id }) => id === task.node);
    const name = taskName(task, services) + (task.slot === 0 ? `.${card?.name}` : "");
    return { ...task, name, host: card?.name ?? "", runs: task.state === RUNNING && !!card && !isLost(task, card) };
  });
  return { view, tasks, ...(JSON.parse(swarm.mechanism()) as Mechanism) };
}
type AnyMessage = { [Code in keyof MessageArgs]: Message<Code> }[keyof MessageArgs];
type Cards = ReturnType<typeof cardsAt>;

/** Whether the cards show what a message says. Undefined if cards cannot show it. */
function agrees(message: Message, cards: Cards): boolean | undefined {
  const { view, tasks, quorum } = cards;
  const nodes = (names: string[], holds: (node: NodeView) => boolean) =>
    names.every((name) => view.nodes.some((one) => one.name === name && holds(one)));
  const named = (names: string[], holds: (task: Cards["tasks"][number]) => boolean) =>
    names.every((name) => tasks.some((one) => one.name === name && holds(one)));
  const service = (name: string) => view.services.find((one) => one.name === name);
  const own = (name: string) => tasks.filter((one) => one.service === service(name)?.id);
  const running = (name: string) => own(name).filter((one) => one.runs && isWanted(one)).length;
  const wanted = (name: string) => service(name)?.replicas ?? own(name).filter(isWanted).length;
  const { code, args } = message as AnyMessage;
  switch (code) {
    case "narration.happened":
      return agrees(args.event, cards);
    case "narration.both":
      return agrees(args.first, cards) !== false && agrees(args.second, cards);
    case "narration.assigned":
      return named(args.tasks, (one) => args.nodes.includes(one.host));
    case "narration.won":
      return nodes([args.node], (one) => one.id === quorum?.leader) && 2 * args.votes > args.managers;
    case "cause.because":
      return agrees(args.effect, cards);
    case "narration.running":
      return args.running === running(args.service) && args.wanted === wanted(args.service);
    case "narration.stopping":
    case "narration.still_reported": {
      if (!hasCode(args.state, "narration.running")) return false;
      const counted = own(args.state.args.service).filter((one) =>
        code === "narration.stopping" ? one.runs && !isWanted(one) : one.state === RUNNING,
      );
      return agrees(args.state, cards) && args.count === counted.length;
    }
    case "narration.all_running":
      return args.count === view.services.length && view.services.every(({ name }) => running(name) >= wanted(name));
    case "narration.more_lacking":
      return args.count + 2 === view.services.filter(({ name }) => running(name) < wanted(name)).length;
    case "narration.no_service":
      return view.services.length === 0 && args.count === view.nodes.length;
    case "narration.awaits_heartbeat":
      return nodes([args.node], (one) => one.state !== "down");
    case "narration.awaits_boot":
      return nodes([args.node], (one) => one.is_booting);
    case "narration.awaits_restart":
      return named([args.task], (one) => one.state !== RUNNING);
    case "cause.power_lost":
      return nodes(args.nodes, (one) => !one.is_up);
    case "cause.frozen":
      return nodes(args.nodes, (one) => one.is_frozen);
    case "cause.drained":
      return nodes(args.nodes, (one) => one.availability === "drain");
    case "cause.node_paused":
      return nodes(args.nodes, (one) => one.availability === "pause");
    case "narration.activated":
      return nodes(args.nodes, (one) => one.availability === "active");
    case "cause.marked_down":
    case "narration.timed_out":
      // A leader can commit an old entry that marks its own node down. Its agent registers in the same moment.
      return nodes(args.nodes, (one) => one.state === "down" || one.id === quorum?.leader);
    case "narration.marked_ready":
      return nodes(args.nodes, (one) => one.state === "ready");
    case "narration.engine_started":
      return nodes(args.nodes, (one) => one.is_up);
    case "narration.elected":
      return nodes(args.nodes, (one) => one.id === quorum?.leader);
    case "narration.quorum_lost":
      return quorum?.state !== "held";
    case "narration.started":
    case "narration.replaced":
      return (
        named(args.tasks, (one) => one.state >= RUNNING && args.nodes.includes(one.host)) &&
        args.nodes.every((host) => tasks.some((one) => one.host === host && args.tasks.includes(one.name)))
      );
    case "narration.given_up":
      return named(args.tasks, (one) => !isWanted(one));
    case "cause.failed":
      return named(args.tasks, isOver);
    case "narration.update_paused":
      return args.services.every((name) => service(name)?.update?.endsWith("paused"));
    case "narration.update_completed":
      return args.services.every((name) => (service(name)?.update ?? "completed") === "completed");
    default:
      return undefined;
  }
}

/** The numbers and the names that contain one. */
const figures = (text: string) => [...new Set(text.match(/[\w.-]*\d/g))].sort();

test.each(seeds(10))("the sentences agree with the cards (%i)", { timeout: 600_000 }, (seed) => {
  const roll = dice(seed);
  const pick = <T>(from: T[]) => from[roll(from.length)] as T;
  const [wrong, checked] = [[] as string[], new Set<string>()];
  for (const name of NAMES) {
    const [swarm, typed] = [open(name), [] as string[]];
    for (let count = 0; count < 5; count += 1) {
      const { view, quorum } = cardsAt(swarm, Number(swarm.nowNs) + (2_000 + roll(20_000)) * 1e6);
      const [node, service] = [pick(view.nodes), view.services[roll(view.services.length || 1)]?.name];
      const line = pick([
        pick(nodeActions(node, view, quorum?.state === "held")).line,
        `${node.is_up ? "crash" : "recover"} ${node.name}`,
        pick([`docker service scale -d ${service}=${1 + roll(6)}`, `docker service update -d --force ${service}`]),
      ]);
      typed.push(`${swarm.nowNs} ${line}`);
      swarm.typeLine(at(line, leading(view)?.name ?? null, ""));
    }
    swarm.standAtNs(swarm.nowNs + 40_000_000_000n);
    for (const point of stopsOf(swarm)) {
      for (const now of [point.at_ns, point.at_ns + (1 + roll(5_000)) * 1e6]) {
        const cards = cardsAt(swarm, now);
        for (const message of [
          ...(now === point.at_ns ? [point.headline, ...point.details] : []),
          ...cards.situation,
          ...cards.timers.map((one) => one.message),
        ]) {
          const verdict = agrees(message, cards);
          if (verdict) checked.add(message.code);
          if (verdict === false || message.text.includes("?"))
            wrong.push(`${name} at ${now}: ${message.text} (${typed.join("; ")})`);
          expect(figures(say(message)), message.text).toEqual(figures(message.text));
        }
      }
    }
    swarm.free();
  }
  expect(wrong).toEqual([]);
  // A narrator that says nothing must not pass.
  expect([...checked]).toEqual(
    expect.arrayContaining(["narration.happened", "cause.because", "narration.still_reported"]),
  );
});

test("the law refuses a sentence of another moment, and a countdown ends when its event comes", () => {
  const swarm = open("playground");
  const before = cardsAt(swarm, 10e9);
  swarm.typeLine("crash swarm-worker1");
  const after = cardsAt(swarm, 11e9);
  expect(before.situation.map((one) => agrees(one, after))).toEqual([false]);
  expect(
    stopsOf(swarm)
      .at(-1)
      ?.details.map((one) => agrees(one, before)),
  ).toEqual([false]);
  expect(sentences(after.situation)).toBe("web-alb has 2 of 4 tasks running, but Docker still reports 4.");
  const end = after.timers[0]?.until_ns ?? 0;
  expect([end - 1, end].map((now) => cardsAt(swarm, now).view.nodes[1]?.state)).toEqual(["ready", "down"]);
});

test("a leader that hung and lost power marks its own node down, which is ready again at once", () => {
  const swarm = open("playground");
  for (const line of ["goto 10s", "freeze swarm-manager", "tick 25s", "crash swarm-manager", "recover swarm-manager"])
    swarm.typeLine(line);
  swarm.standAtNs(60_000_000_000n);

  const stop = stopsOf(swarm).find(({ headline }) => headline.text.includes("no heartbeat came from swarm-manager"));
  const moment = stop?.at_ns ?? 0;
  const states = swarm
    .trace(0, 0xffff_ffff)
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .filter(({ at_ns, object }) => at_ns === moment && object === "node")
    .filter(({ value }) => value.Description.Hostname === "swarm-manager")
    .map(({ value }) => value.Status.State);
  expect(states).toEqual(["down", "ready"]);
  expect(cardsAt(swarm, moment).view.nodes[0]?.state).toBe("ready");
});

test("a restart loop does not stop the clock for ever", () => {
  const swarm = open("playground");
  swarm.typeLine("docker service create -d --name loop nginx:typo");
  swarm.standAtNs(300_000_000_000n);
  expect(stopsOf(swarm).at(-1)?.at_ns).toBeLessThan(30e9);
});

test("a leader that is demoted is not said to have become the leader", () => {
  const swarm = open("quorum-lost");
  swarm.standAtNs(8_644_000_000n);
  swarm.typeLine("docker node demote manager1");
  swarm.standAtNs(9_500_000_000n);
  const said = sentences(stopsOf(swarm).flatMap((one) => one.details));
  expect(said.match(/\S+ became the leader/g)).toEqual(["manager2 became the leader"]);
});

test("a node that returns just after its timeout is down at the stop that says so", () => {
  const swarm = open("playground");
  swarm.standAtNs(10_000_000_000n);
  swarm.typeLine("crash swarm-worker1");
  const timeout = cardsAt(swarm, 11e9).timers[0]?.until_ns ?? 0;
  swarm.standAtNs(BigInt(timeout - 1.3e9));
  swarm.typeLine("recover swarm-worker1");
  swarm.standAtNs(40_000_000_000n);
  const point = stopsOf(swarm).find(({ at_ns }) => at_ns >= timeout);
  expect(cardsAt(swarm, point?.at_ns ?? 0).view.nodes[1]?.state).toBe("down");
});

test.each([
  ["node-lost", 20, /Two of the four/],
  ["node-lost", 25, /still shows 4\/4/],
  ["node-lost", 30, /^$/],
  ["node-lost", 46, /old tasks/],
  ["node-lost", 61.5, /^$/],
  ["stack-deploy", 80, /still runs/],
  // The next step has removed the service.
  ["stack-deploy", 81, /^$/],
])("a note of %s stays with its step (%d s)", (name, seconds, text) => {
  const swarm = open(name);
  swarm.standAtNs(BigInt(100e9));
  expect(noteAt(JSON.parse(swarm.lines()) as Line[], stopsOf(swarm), seconds * 1e9)?.text ?? "").toMatch(text);
});

test("tasks and their nodes are listed in the same order", () => {
  const swarm = open("bad-image");
  swarm.standAtNs(BigInt(60e9));
  const point = stopsOf(swarm).find((one) => /going-back\.1, going-on\.1 started/.test(sentences(one.details)));
  const { tasks } = cardsAt(swarm, point?.at_ns ?? 0);
  const hosts = ["going-back.1", "going-on.1"].map((name) => tasks.find((one) => one.name === name && one.runs)?.host);
  expect(hosts).not.toEqual(hosts.toSorted());
  expect(sentences(point?.details ?? [])).toContain(`started on ${hosts.join(", ")}`);
});

test("a node is marked as down before its tasks find no other", () => {
  const swarm = open("node-lost");
  swarm.standAtNs(BigInt(22e9));
  swarm.typeLine("docker node update --availability drain worker2");
  swarm.standAtNs(BigInt(40e9));
  const said = stopsOf(swarm).map((one) => sentences(one.details));
  const index = said.findIndex((one) => one.includes("as down"));
  expect(said.slice(index, index + 2).join(" ")).toMatch(/^The managers marked worker1 as down.*no suitable node/);
});

test("the later outages of a restart loop are no stops", () => {
  const swarm = open("bad-image");
  swarm.standAtNs(BigInt(400e9));
  expect(stopsOf(swarm).filter(({ at_ns }) => at_ns > 200e9)).toEqual([]);
});

/** Returns the stops that follow some lines, which are typed 20 s apart. */
function stopsAfter(...lines: string[]) {
  const swarm = open("playground");
  swarm.standAtNs(BigInt(10e9));
  for (const line of lines) swarm.typeLine(`${line}; sleep 20`);
  return stopsOf(swarm).filter(({ at_ns }) => at_ns >= 10e9);
}

test("a promotion is called one, and loses no leader", () => {
  const stops = stopsAfter("docker node promote swarm-worker1");
  expect(stops[0]?.headline.text).toMatch(/^swarm-worker1 was promoted to a manager/);
  expect(sentences(stops.flatMap((one) => one.details))).not.toContain("leader");
});

test("the task that a rollback starts has the rollback among its causes", () => {
  const stops = stopsAfter("docker service update -d --image nginx:9.99 web-alb", "docker service rollback -d web-alb");
  expect(sentences(stops.flatMap((one) => one.details))).toMatch(
    /A replacement for .* because .*web-alb was rolled back at 30s/,
  );
});

test("a rollback that is typed at a failure does not sound like its consequence", () => {
  const swarm = open("playground");
  swarm.standAtNs(BigInt(10e9));
  swarm.typeLine("docker service update -d --image nginx:9.99 web-alb; sleep 5");
  swarm.standAtNs(BigInt(stopsOf(swarm).find(({ headline }) => headline.text.includes("paused"))?.at_ns ?? 0));
  swarm.typeLine("docker service rollback -d web-alb; sleep 5");
  expect(stopsOf(swarm).map(({ headline }) => headline.text)).toContain("a rollback of web-alb began");
});

test("the turning points of the npm package have no assignments and no votes", () => {
  const swarm = open("leader-lost");
  swarm.standAtNs(BigInt(60e9));
  expect(swarm.turningPoints()).toContain("narration.elected");
  expect(swarm.turningPoints()).not.toMatch(/narration\.(assigned|campaigned|voted)/);
});

test("a command that fails after an election says when it was typed", () => {
  const swarm = open("leader-lost");
  swarm.standAtNs(BigInt(32e9));
  expect(stopsOf(swarm).at(-1)?.headline.text).toBe("`docker node ls`, typed on manager2 at 11s, reached no leader");
});

test.each(NAMES)("each headline of %s is one short sentence in both languages", (name) => {
  const swarm = open(name);
  swarm.standAtNs(BigInt(150e9));
  for (const text of stopsOf(swarm).flatMap(({ headline }) => [headline.text, say(headline)])) {
    expect(text.split(" ").length, text).toBeLessThanOrEqual(18);
    expect(text).not.toMatch(/\. |still reports/);
  }
});
