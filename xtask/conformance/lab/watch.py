"""Asks the managers for the state, and waits until only restart loops change it."""

import time
from collections import defaultdict
from contextlib import suppress

from machines import Machine
from world import IMAGES, OBJECTS, Json, View

Lists = dict[str, list[Json]]

POLL_SECONDS = 2.5
STEP_SECONDS_MAX = 80
# A part of the swarm is idle after so long without a change. Unfinished ones may be waiting for a timeout.
IDLE_SECONDS, UNFINISHED_SECONDS, UNFINISHED_NODES_SECONDS = 4.9, 22, 36
ROUTES = ("nodes", "services", "tasks")
RESTING_STATES = ("complete", "shutdown", "failed", "rejected", "orphaned", "remove", "pending")


class Watch:
    """The parts that it follows are `nodes`, `updates`, and each service by its ID."""

    def __init__(self, machines: list[Machine]) -> None:
        self.machines, self.asked = machines, machines[0]
        self.moving: set[str] = set()
        self.idle: dict[str, list[object]] = {}

    def view(self) -> View:
        lists = self._ask((*ROUTES, *OBJECTS))
        running = [it for it in self.machines if it.has_engine]
        states = {it.name: it.swarm_state() for it in running}
        return View(
            at=self.asked.name if lists["nodes"] else None,
            lists=lists,
            containers={
                it.name: sorted(one["Names"][0][1:] for one in it.get("containers/json")) for it in running
            },
            members=[it.name for it in self.machines if states.get(it.name) != "inactive"],
            managers=[name for name, state in states.items() if state == "active/manager"],
            off=[it.name for it in self.machines if not it.has_engine],
            partitioned=[it.name for it in self.machines if it.is_partitioned],
            looping=sorted(it["Spec"]["Name"] for it in lists["services"] if it["ID"] in self.moving),
        )

    def settle(self, least_seconds: float, concerns_nodes: bool) -> bool:
        """Waits after a step. Returns whether the wait was cut short."""
        begun, before, is_first = time.time(), self.idle, True
        changed_at: dict[str, float] = {}
        exits: dict[tuple[str, object], set[str]] = defaultdict(set)
        is_repaired = all(it.has_engine and not it.is_partitioned for it in self.machines)
        while True:
            time.sleep(POLL_SECONDS)
            lists = self._ask(ROUTES)
            elapsed, marks, patience = time.time() - begun, _marks(lists), self._patience(lists)
            changed_at |= {part: elapsed for part in marks | before if marks.get(part) != before.get(part)}
            if is_first and concerns_nodes and "nodes" in patience:
                changed_at["nodes"] = elapsed
            for task in lists["tasks"]:
                if (
                    not is_first
                    and _has_exited(task)
                    and _mark(task) not in before.get(task["ServiceID"], [])
                ):
                    exits[task["ServiceID"], task.get("Slot") or task.get("NodeID")].add(task["ID"])
            before, is_first = marks, False
            moving = {
                part for part, at in changed_at.items() if elapsed - at < patience.get(part, IDLE_SECONDS)
            }
            loops = {it["ID"] for it in lists["services"] if self._loops(it, exits, elapsed)}
            awaits_quorum = is_repaired and not lists["nodes"]
            if elapsed > STEP_SECONDS_MAX or (
                elapsed >= least_seconds and not awaits_quorum and moving <= loops
            ):
                self.moving = moving
                self.idle = {part: mark for part, mark in marks.items() if part not in moving}
                return elapsed > STEP_SECONDS_MAX

    def _ask(self, routes: tuple[str, ...]) -> Lists:
        for machine in sorted(self.machines, key=lambda it: it is not self.asked):
            with suppress(OSError):
                lists = {route: machine.get(route, timeout=4) for route in routes}
                self.asked = machine
                return lists
        return {route: [] for route in routes}

    def _loops(self, service: Json, exits: dict[tuple[str, object], set[str]], elapsed: float) -> bool:
        if _is_updating(service) and elapsed < STEP_SECONDS_MAX / 2:
            return False
        count = max((len(tasks) for (owner, _), tasks in exits.items() if owner == service["ID"]), default=0)
        # The generator allows at most two attempts, so a third exit shows that the limit has no effect.
        if service["Spec"]["TaskTemplate"].get("RestartPolicy", {}).get("MaxAttempts"):
            return count >= 3
        return count >= (1 if service["ID"] in self.moving else 2)

    def _patience(self, lists: Lists) -> dict[str, float]:
        """Returns how long each unfinished part may stay unchanged."""
        nodes = lists["nodes"]
        ready = {
            it["ID"]: it["Description"].get("Hostname") for it in nodes if it["Status"]["State"] == "ready"
        }
        near = [
            it.name
            for it in self.machines
            if it.is_member() and it.is_partitioned == self.asked.is_partitioned
        ]
        parts = [it["ID"] for it in lists["services"] if _is_updating(it)]
        parts += ["updates"] if parts else []
        parts += [it["ServiceID"] for it in lists["tasks"] if it.get("NodeID") in ready and _will_change(it)]
        patience: dict[str, float] = dict.fromkeys(parts, UNFINISHED_SECONDS)
        if not nodes or sorted(ready.values()) != near or any(map(_is_in_transition, nodes)):
            patience["nodes"] = UNFINISHED_NODES_SECONDS
        return patience


def _marks(lists: Lists) -> dict[str, list[object]]:
    marks: dict[str, list[object]] = {"nodes": [], "updates": []}
    for node in lists["nodes"]:
        marks["nodes"].append(
            (node["ID"], node["Status"]["State"], node["Spec"]["Role"], node.get("ManagerStatus"))
        )
    for service in lists["services"]:
        marks[service["ID"]] = [service["Version"]]
        marks["updates"].append(service["Version"])
    for task in lists["tasks"]:
        marks.setdefault(task["ServiceID"], []).append(_mark(task))
    return marks


def _mark(task: Json) -> object:
    return task["ID"], task["Status"]["State"], task["DesiredState"]


def _has_exited(task: Json) -> bool:
    return (
        task["Status"]["State"] in ("failed", "rejected", "complete") and task["DesiredState"] != "complete"
    )


def _will_change(task: Json) -> bool:
    if task["Status"]["State"] != "running":
        return task["Status"]["State"] not in RESTING_STATES
    exits = IMAGES.get(task["Spec"]["ContainerSpec"]["Image"]) is not None
    return exits or task["DesiredState"] not in ("running", "complete")


def _is_updating(service: Json) -> bool:
    return service.get("UpdateStatus", {}).get("State") in ("updating", "rollback_started")


def _is_in_transition(node: Json) -> bool:
    changes_role = (node["Spec"]["Role"] == "manager") != ("ManagerStatus" in node)
    return bool(changes_role or node["Status"]["State"] == "unknown")
