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

// A message can be typed by its code, and the compiler can spread a list of any messages.
const allStayUp: Json.Message<"answer.all_stay_up"> = {
  code: "answer.all_stay_up",
  args: {},
  text: "all services stay up",
};
const withAllStayUp = (messages: Json.Message[]) => [...messages, allStayUp];
assert.deepEqual(withAllStayUp([]), [allStayUp]);
