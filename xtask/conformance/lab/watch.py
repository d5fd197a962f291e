"""Asks the managers for the state, and waits until only restart loops change it."""

import time
from collections import defaultdict
from contextlib import suppress

from machines import Machine
from world import IMAGES, OBJECTS, Json, View

Lists = dict[str, list[Json]]
# For each part of the swarm, values that change whenever it does.
Marks = dict[str, list[object]]

POLL_SECONDS = 2.5
QUERY_SECONDS_MAX = 4
STEP_SECONDS_MAX = 80
# A part of the swarm is idle after so long without a change. Unfinished ones may be waiting for a timeout.
IDLE_SECONDS = 4.9
UNFINISHED_SECONDS = 22
UNFINISHED_NODES_SECONDS = 36
ROUTES = ("nodes", "services", "tasks")
RESTING_STATES = ("complete", "shutdown", "failed", "rejected", "orphaned", "remove", "pending")


class _Activity:
    """What the polls after one step have shown. Times are seconds since the wait began."""

    def __init__(self, marks: Marks) -> None:
        self.marks = marks
        self.changed_at: dict[str, float] = {}
        self.exits: dict[tuple[str, object], set[str]] = defaultdict(set)
        """The IDs of the tasks that have exited, by their service and their slot or node."""

    def note_exits(self, tasks: list[Json]) -> None:
        """Notes the tasks that have exited since the last call of `note_changes`."""
        for task in tasks:
            service_id = task["ServiceID"]
            if _has_exited(task) and _mark(task) not in self.marks.get(service_id, []):
                place = task.get("Slot") or task.get("NodeID")
                self.exits[service_id, place].add(task["ID"])

    def note_changes(self, marks: Marks, elapsed: float) -> None:
        for part in marks | self.marks:
            if marks.get(part) != self.marks.get(part):
                self.changed_at[part] = elapsed
        self.marks = marks

    def moving_parts(self, patience: dict[str, float], elapsed: float) -> set[str]:
        """Returns the parts that have changed too recently to count as idle."""
        return {
            part for part, at in self.changed_at.items() if elapsed - at < patience.get(part, IDLE_SECONDS)
        }

    def most_exits(self, service_id: str) -> int:
        """Returns the highest number of exits in one slot of a service, or on one of its nodes."""
        counts = (len(tasks) for (owner, _), tasks in self.exits.items() if owner == service_id)
        return max(counts, default=0)


class Watch:
    """Follows the parts of a swarm: `nodes`, `updates`, and each service by its ID."""

    def __init__(self, machines: list[Machine]) -> None:
        self.machines = machines
        self.asked = machines[0]
        """The manager that answered last."""
        self.moving: set[str] = set()
        """The parts that were still changing when the last wait ended."""
        self.idle: Marks = {}
        """The marks of the parts that were idle when the last wait ended."""

    def view(self) -> View:
        lists = self._ask((*ROUTES, *OBJECTS))
        running = [it for it in self.machines if it.has_engine]
        states = {it.name: it.swarm_state() for it in running}
        return View(
            at=self.asked.name if lists["nodes"] else None,
            lists=lists,
            containers={it.name: _container_names(it) for it in running},
            members=[it.name for it in self.machines if states.get(it.name) != "inactive"],
            managers=[name for name, state in states.items() if state == "active/manager"],
            off=[it.name for it in self.machines if not it.has_engine],
            partitioned=[it.name for it in self.machines if it.is_partitioned],
            looping=sorted(it["Spec"]["Name"] for it in lists["services"] if it["ID"] in self.moving),
        )

    def settle(self, least_seconds: float, concerns_nodes: bool) -> bool:
        """Waits after a step. Returns whether the wait was cut short."""
        begun = time.time()
        activity = _Activity(self.idle)
        is_repaired = all(it.has_engine and not it.is_partitioned for it in self.machines)
        is_first_poll = True
        while True:
            time.sleep(POLL_SECONDS)
            lists = self._ask(ROUTES)
            elapsed = time.time() - begun
            patience = self._patience(lists)

            # The exits that the first poll shows may be from before the step.
            if not is_first_poll:
                activity.note_exits(lists["tasks"])
            activity.note_changes(_marks(lists), elapsed)
            # The managers may not have noticed yet what the step did to the nodes.
            if is_first_poll and concerns_nodes and "nodes" in patience:
                activity.changed_at["nodes"] = elapsed
            is_first_poll = False

            moving = activity.moving_parts(patience, elapsed)
            looping = {it["ID"] for it in lists["services"] if self._is_looping(it, activity, elapsed)}
            awaits_quorum = is_repaired and not lists["nodes"]
            is_idle = elapsed >= least_seconds and not awaits_quorum and moving.issubset(looping)
            is_cut_short = elapsed > STEP_SECONDS_MAX
            if is_idle or is_cut_short:
                self.moving = moving
                self.idle = {part: mark for part, mark in activity.marks.items() if part not in moving}
                return is_cut_short

    def _ask(self, routes: tuple[str, ...]) -> Lists:
        """Tries each machine, first the one that answered last. The lists are empty if none answers."""
        for machine in sorted(self.machines, key=lambda it: it is not self.asked):
            with suppress(OSError):
                lists = {route: machine.get(route, timeout=QUERY_SECONDS_MAX) for route in routes}
                self.asked = machine
                return lists
        return {route: [] for route in routes}

    def _is_looping(self, service: Json, activity: _Activity, elapsed: float) -> bool:
        if _is_updating(service) and elapsed < STEP_SECONDS_MAX / 2:
            return False

        count = activity.most_exits(service["ID"])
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

        parts = [it["ID"] for it in lists["services"] if _is_updating(it)]
        if parts:
            parts.append("updates")
        parts += [it["ServiceID"] for it in lists["tasks"] if it.get("NodeID") in ready and _will_change(it)]
        patience: dict[str, float] = dict.fromkeys(parts, UNFINISHED_SECONDS)

        # In the end, exactly the members that the manager can reach are ready.
        reachable = [
            machine.name
            for machine in self.machines
            if machine.is_member() and machine.is_partitioned == self.asked.is_partitioned
        ]
        if not nodes or sorted(ready.values()) != reachable or any(map(_is_in_transition, nodes)):
            patience["nodes"] = UNFINISHED_NODES_SECONDS
        return patience


def _container_names(machine: Machine) -> list[str]:
    return sorted(container["Names"][0][1:] for container in machine.get("containers/json"))


def _marks(lists: Lists) -> Marks:
    marks: Marks = {"nodes": [], "updates": []}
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
