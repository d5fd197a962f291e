"""Turns the answers of the Engine API into the `SwarmState` of `src/random/recording.rs`."""

import re
from typing import Any

from world import OBJECTS, Json, View

LIST_FORMAT = "{{.Name}}|{{.Mode}}|{{.Replicas}}|{{.Image}}|{{.Ports}}"
DROPPED_KEYS = {"SecretID", "ConfigID", "Runtime"}
# An empty value of these differs from a missing one.
KEPT_KEYS = {
    "Global",
    "GlobalJob",
    "Replicas",
    "Parallelism",
    "RestartPolicy",
    "UpdateConfig",
    "RollbackConfig",
}


def mask(text: str) -> str:
    """Hides join tokens and IDs."""
    return re.sub(
        r"\b([0-9a-f]{64}|[0-9a-z]{25}|[0-9a-f]{12})\b", "ID", re.sub(r"SWMTKN-[\w-]+", "TOKEN", text)
    )


def state(view: View, listed: str) -> Json:
    """`listed` is the output of `docker service ls` with `LIST_FORMAT`."""
    names = {it["Id"]: it["Name"] for it in view.lists["networks"]}
    nodes: Json = {}
    for node in sorted(view.lists["nodes"], key=_created, reverse=True):
        name = node["Description"].get("Hostname", "")
        while name in nodes:
            name += "~"
        names[node["ID"]], nodes[name] = name, _node(node)
    services = {name: _service(it, names) for name, it in view.services.items()}
    for line in listed.splitlines():
        name, _, replicas, _, ports = line.split("|")
        if name in services:
            services[name] |= {"replicas": replicas, "listed_ports": ports}
    owners = {it["ID"]: it for it in view.lists["services"]}
    tasks = sorted(view.lists["tasks"], key=_created)
    return {
        "at": view.at,
        "off": view.off,
        "nodes": nodes,
        "services": services,
        "tasks": [_task(it, owners.get(it["ServiceID"]), names) for it in tasks],
        "objects": {kind: _swarm_names(view.lists[kind]) for kind in OBJECTS},
        "containers": {node: sorted(it.split(".")[0] for it in own) for node, own in view.containers.items()},
    }


def _swarm_names(objects: list[Json]) -> list[str]:
    return sorted(it.get("Spec", it)["Name"] for it in objects if it.get("Scope", "swarm") == "swarm")


def _created(item: Json) -> str:
    # Go drops the trailing zeros of a fraction, so the `Z` would sort after a digit.
    return str(item["CreatedAt"]).removesuffix("Z")


def _plain(value: Any, names: dict[str, str]) -> Any:
    """Removes the empty values of a spec, and replaces IDs by names."""
    if isinstance(value, dict):
        pairs = ((key, _plain(it, names)) for key, it in value.items() if key not in DROPPED_KEYS)
        return {key: it for key, it in pairs if it or (key in KEPT_KEYS and it is not None)}
    if isinstance(value, list):
        return [_plain(it, names) for it in value]
    return names.get(value, mask(value)) if isinstance(value, str) else value


def _node(node: Json) -> Json:
    spec, manager = node["Spec"], node.get("ManagerStatus", {})
    return {
        "role": spec["Role"],
        "availability": spec["Availability"],
        "state": node["Status"]["State"],
        "labels": spec.get("Labels") or {},
        "reachability": manager.get("Reachability"),
        "leader": manager.get("Leader", False),
    }


def _service(service: Json, names: dict[str, str]) -> Json:
    update = service.get("UpdateStatus", {})
    ports = (
        f"{it.get('PublishMode', 'ingress')}:{it.get('PublishedPort', 0)}:{it['TargetPort']}/{it['Protocol']}"
        for it in service["Endpoint"].get("Ports", [])
    )
    return {
        "spec": _plain(service["Spec"], names),
        "previous": _plain(service.get("PreviousSpec"), names),
        "update": update.get("State"),
        "message": mask(update.get("Message", "")),
        "ports": sorted(ports),
    }


def _task(task: Json, service: Json | None, names: dict[str, str]) -> Json:
    return {
        "service": service["Spec"]["Name"] if service else "(removed)",
        "slot": task.get("Slot", 0),
        "node": names.get(task["NodeID"], "(removed)") if task.get("NodeID") else "",
        "desired": task["DesiredState"],
        "state": task["Status"]["State"],
        "error": mask(task["Status"].get("Err", "")),
        "spec": _which_spec(task, service, names) if service else "older",
    }


def _which_spec(task: Json, service: Json, names: dict[str, str]) -> str:
    def comparable(template: Json) -> Json:
        plain = _plain(template, names)
        return {**plain, "Networks": sorted(plain.get("Networks", []), key=str)}

    iteration = service.get("JobStatus", {}).get("JobIteration", {})
    if task.get("JobIteration", {}) == iteration:
        for word, key in (("current", "Spec"), ("previous", "PreviousSpec")):
            if key in service and comparable(task["Spec"]) == comparable(service[key]["TaskTemplate"]):
                return word
    return "older"
