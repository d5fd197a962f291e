"""Plays the random runs with the seeds FIRST to LAST. `init.sh` starts it in the guest."""

import base64
import json
import sys
import time
from pathlib import Path

import digest
from generate import Run
from machines import LAB, Machine, wait_for
from watch import Watch
from world import ADDRESSES, IMAGES, OBJECTS, Json

OUTPUT = Path("/share/random-unseen.jsonl")
# These are about the durations in the guest.
TIMING = {
    "container_create": "100ms",
    "container_start": "400ms",
    "container_stop": "200ms",
    "image_pull_latency": "1ms",
    "node_boot": "500ms",
}
# The managers notice a change of the network only by timeouts.
NETWORK_SECONDS_MIN = 25
# An engine has started its manager after this long, even if its API still waits for a quorum.
START_SECONDS_MAX = 4


def create_swarm(run: Run, machines: dict[str, Machine]) -> dict[str, str]:
    """Joins and labels the nodes, notes their addresses and resources in the run, and returns the tokens."""
    first = machines[run.names[0]]
    listen = {"ListenAddr": "0.0.0.0:2377"}
    first.post("swarm/init", listen | {"AdvertiseAddr": ADDRESSES[first.name]})
    tokens = {role.lower(): token for role, token in first.get("swarm")["JoinTokens"].items()}
    for node in run.nodes[1:]:
        own = {"AdvertiseAddr": ADDRESSES[node["name"]], "JoinToken": tokens[node["role"]]}
        machines[node["name"]].post(
            "swarm/join", {**listen, **own, "RemoteAddrs": [f"{ADDRESSES[first.name]}:2377"]}
        )
    wait_for(lambda: [it["Status"]["State"] for it in first.get("nodes")] == ["ready"] * len(machines))
    time.sleep(2)
    for node in run.nodes:
        found = first.get(f"nodes/{node['name']}")
        route = f"nodes/{found['ID']}/update?version={found['Version']['Index']}"
        first.post(route, found["Spec"] | {"Labels": node["labels"]})
        resources = found["Description"]["Resources"]
        node.update(
            address=ADDRESSES[node["name"]],
            cpus=resources["NanoCPUs"] // 10**9,
            memory=resources["MemoryBytes"],
        )
    for kind, names in OBJECTS.items():
        rest = {"Driver": "overlay"} if kind == "networks" else {"Data": base64.b64encode(b"old\n").decode()}
        for name in names:
            first.post(f"{kind}/create", {"Name": name} | rest)
    time.sleep(3)
    return tokens


def perform(step: Json, machines: dict[str, Machine], tokens: dict[str, str]) -> None:
    """Carries a step out, and adds its result to it."""
    begun = time.time()
    for name, text in step.get("files", {}).items():
        (LAB / "home" / name).write_text(text)
    if line := step.get("run"):
        for role, token in tokens.items():
            line = line.replace(f"{{token:{role}}}", token)
        step |= machines[step["on"]].type_line(line)
        step |= {stream: digest.mask(step[stream]) for stream in ("stdout", "stderr")}
    for name, machine in machines.items():
        if name in (step.get("crash"), step.get("reboot"), *step.get("crash_all", [])):
            machine.power_off()
        if name in (step.get("stop_engine"), step.get("restart_engine")):
            machine.stop_engine()
        if name in (step.get("recover"), step.get("reboot"), step.get("restart_engine")):
            latest = time.time() + START_SECONDS_MAX
            machine.start()
            step["back"] = round(min(time.time(), latest) - begun, 1)
        if name in step.get("partition", []) or "heal" in step:
            machine.set_partitioned("partition" in step)


def record(seed: int) -> Json:
    run = Run(seed)
    machines = {name: Machine(name) for name in run.names}
    tokens = create_swarm(run, machines)
    watch = Watch(list(machines.values()))
    view, engine = watch.view(), watch.asked.get("version")["Version"]
    steps: list[Json] = []
    while len(steps) < run.length and (step := run.step(len(steps) + 1, view)):
        print(seed, step.get("run", step), flush=True)
        begun = time.time()
        perform(step, machines, tokens)
        step["capped"] = watch.settle(
            least_seconds=NETWORK_SECONDS_MIN if "partition" in step or "heal" in step else 0,
            concerns_nodes=not (
                view.at and step.get("run", "").startswith(("docker service", "docker stack"))
            ),
        )
        step["seconds"] = round(time.time() - begun, 1)
        view = watch.view()
        line = f"docker service ls --format '{digest.LIST_FORMAT}'"
        listed = watch.asked.type_line(line)["stdout"] if view.at else ""
        steps.append(step | {"restless": view.looping, "state": digest.state(view, listed)})
    for machine in machines.values():
        machine.power_off()
    start = {"nodes": run.nodes, "objects": OBJECTS, "images": IMAGES, "timing": TIMING}
    return {"seed": seed, "engine": engine, **start, "steps": steps}


def main() -> None:
    if not (LAB / "image.tar").exists():
        sys.exit("record.py runs only in the guest: use record.sh")
    # The engines inherit this. With fewer timer interrupts, the emulator skips idle time faster.
    Path("/proc/self/timerslack_ns").write_text("20000000")
    for seed in range(int(sys.argv[1]), int(sys.argv[2]) + 1):
        line = json.dumps(record(seed), separators=(",", ":"))
        with OUTPUT.open("a") as file:
            print(line, file=file)


if __name__ == "__main__":
    main()
