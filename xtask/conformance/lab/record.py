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
from world import ADDRESSES, IMAGES, OBJECTS, Json, View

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
    tokens = _join_nodes(run, first, machines)
    time.sleep(2)
    _label_and_describe_nodes(run, first)
    _create_objects(first)
    time.sleep(3)
    return tokens


def _join_nodes(run: Run, first: Machine, machines: dict[str, Machine]) -> dict[str, str]:
    """Creates the swarm, and waits until all nodes are ready. Returns the join tokens by role."""
    listen = {"ListenAddr": "0.0.0.0:2377"}
    first.post("swarm/init", listen | {"AdvertiseAddr": ADDRESSES[first.name]})
    tokens = {role.lower(): token for role, token in first.get("swarm")["JoinTokens"].items()}

    for node in run.nodes[1:]:
        request = {
            **listen,
            "AdvertiseAddr": ADDRESSES[node["name"]],
            "JoinToken": tokens[node["role"]],
            "RemoteAddrs": [f"{ADDRESSES[first.name]}:2377"],
        }
        machines[node["name"]].post("swarm/join", request)

    wait_for(lambda: [it["Status"]["State"] for it in first.get("nodes")] == ["ready"] * len(machines))
    return tokens


def _label_and_describe_nodes(run: Run, manager: Machine) -> None:
    for node in run.nodes:
        stored = manager.get(f"nodes/{node['name']}")
        route = f"nodes/{stored['ID']}/update?version={stored['Version']['Index']}"
        manager.post(route, stored["Spec"] | {"Labels": node["labels"]})

        resources = stored["Description"]["Resources"]
        node.update(
            address=ADDRESSES[node["name"]],
            cpus=resources["NanoCPUs"] // 10**9,
            memory=resources["MemoryBytes"],
        )


def _create_objects(manager: Machine) -> None:
    data = base64.b64encode(b"old\n").decode()
    for kind, names in OBJECTS.items():
        fields = {"Driver": "overlay"} if kind == "networks" else {"Data": data}
        for name in names:
            manager.post(f"{kind}/create", {"Name": name} | fields)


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


def _wait_after(step: Json, before: View, watch: Watch) -> bool:
    """Waits until the swarm is idle. Returns whether the wait was cut short."""
    changes_network = "partition" in step or "heal" in step
    is_service_command = step.get("run", "").startswith(("docker service", "docker stack"))
    return watch.settle(
        least_seconds=NETWORK_SECONDS_MIN if changes_network else 0,
        concerns_nodes=not before.at or not is_service_command,
    )


def record(seed: int) -> Json:
    """Plays a run on new machines, and returns its line for the output."""
    run = Run(seed)
    machines = {name: Machine(name) for name in run.names}
    tokens = create_swarm(run, machines)
    watch = Watch(list(machines.values()))
    view = watch.view()
    engine = watch.asked.get("version")["Version"]

    steps: list[Json] = []
    while len(steps) < run.length and (step := run.step(len(steps) + 1, view)):
        print(seed, step.get("run", step), flush=True)
        begun = time.time()
        perform(step, machines, tokens)
        step["capped"] = _wait_after(step, view, watch)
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
