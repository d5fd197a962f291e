/** Uses the installed package as its README does. */
import assert from "node:assert/strict";
import { Console, Simulation, type Json } from "swarmlab";

const swarm = new Console("cluster: {managers: 1, workers: 2}");
assert.equal(swarm.typeLine("docker service create --name web --replicas 3 nginx").exitCode, 0);
assert.equal(swarm.typeLine("crash worker1").exitCode, 0);
assert.equal(swarm.typeLine("tick 30s").exitCode, 0);
assert.match(swarm.typeLine("docker service ps web").text, /worker1 +Shutdown/);
assert.match(swarm.typeLine("docker service ls").text, /web +replicated +4\/3/);

const run = new Simulation(swarm.scenario());
run.runToEnd();
assert.match(run.timeline(), /web/);
assert.equal(run.fingerprint(), swarm.fingerprint());
run.seekNs(10_000_000_000n);
assert.equal(run.nowNs, 10_000_000_000n);

assert.match(run.verdict(), /"passes":true/);
const mistyped = new Simulation("{cluster: {managers: 1}, steps: [{run: docker servce ls}]}");
assert.match(mistyped.verdict(), /"passes":false/);

assert.throws(() => new Simulation("clutser: {}"), /cluster/);
// @ts-expect-error: times are BigInt, and the types say so.
assert.throws(() => run.seekNs(5));

// A message of 0.5 has a type of its own, and the union is small enough for the compiler to spread.
type AllStayUp = Extract<Json.Message, { code: "answer.all_stay_up" }>;
const allStayUp: AllStayUp = { code: "answer.all_stay_up", args: {}, text: "all services stay up" };
const withAllStayUp = (messages: Json.Message[]) => [...messages, allStayUp];
assert.deepEqual(withAllStayUp([]), [allStayUp]);

// A retired code still narrows `args`, as it did in the last release that wrote it: here 0.5 and 0.3.
function retiredArgument(message: Json.Message): string | number | undefined {
  if (message.code === "experiment.node_is_paused") return message.args.node;
  return message.code === "experiment.on_nodes" ? message.args.count : undefined;
}
const paused: Json.MessageArgs["experiment.node_is_paused"] = { node: "worker1" };
assert.equal(retiredArgument({ code: "experiment.node_is_paused", args: paused, text: "" }), "worker1");
