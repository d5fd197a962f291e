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
    without_tokens = re.sub(r"SWMTKN-[\w-]+", "TOKEN", text)
    return re.sub(r"\b([0-9a-f]{64}|[0-9a-z]{25}|[0-9a-f]{12})\b", "ID", without_tokens)


def state(view: View, listed: str) -> Json:
    """`listed` is the output of `docker service ls` with `LIST_FORMAT`."""
    names = {it["Id"]: it["Name"] for it in view.lists["networks"]}

    # The newest node of a machine gets its hostname, and each older one another `~`.
    nodes: Json = {}
    for node in sorted(view.lists["nodes"], key=_created, reverse=True):
        name = node["Description"].get("Hostname", "")
        while name in nodes:
            name += "~"
        names[node["ID"]] = name
        nodes[name] = _node(node)

    services = {name: _service(it, names) for name, it in view.services.items()}
    for line in listed.splitlines():
        name, _, replicas, _, ports = line.split("|")
        if name in services:
            services[name] |= {"replicas": replicas, "listed_ports": ports}

    services_by_id = {it["ID"]: it for it in view.lists["services"]}
    tasks = sorted(view.lists["tasks"], key=_created)
    return {
        "at": view.at,
        "off": view.off,
        "nodes": nodes,
        "services": services,
        "tasks": [_task(it, services_by_id.get(it["ServiceID"]), names) for it in tasks],
        "objects": {kind: _swarm_names(view.lists[kind]) for kind in OBJECTS},
        "containers": {node: _service_names(containers) for node, containers in view.containers.items()},
    }


def _service_names(containers: list[str]) -> list[str]:
    return sorted(container.split(".")[0] for container in containers)


def _swarm_names(objects: list[Json]) -> list[str]:
    return sorted(it.get("Spec", it)["Name"] for it in objects if it.get("Scope", "swarm") == "swarm")


def _created(item: Json) -> str:
    # Go drops the trailing zeros of a fraction, so the `Z` would sort after a digit.
    return str(item["CreatedAt"]).removesuffix("Z")


def _normalized(value: Any, names: dict[str, str]) -> Any:
    """Removes the empty values of a spec, and replaces IDs by names."""
    if isinstance(value, dict):
        kept = {}
        for key, field in value.items():
            if key in DROPPED_KEYS:
                continue
            normalized = _normalized(field, names)
            if normalized or (key in KEPT_KEYS and normalized is not None):
                kept[key] = normalized
        return kept
    if isinstance(value, list):
        return [_normalized(it, names) for it in value]
    return names.get(value, mask(value)) if isinstance(value, str) else value


def _node(node: Json) -> Json:
    spec = node["Spec"]
    manager = node.get("ManagerStatus", {})
    return {
        "role": spec["Role"],
        "availability": spec["Availability"],
        "state": node["Status"]["State"],
        "labels": spec.get("Labels") or {},
        "reachability": manager.get("Reachability"),
        "leader": manager.get("Leader", False),
    }


def _port(port: Json) -> str:
    mode = port.get("PublishMode", "ingress")
    published = port.get("PublishedPort", 0)
    return f"{mode}:{published}:{port['TargetPort']}/{port['Protocol']}"


def _service(service: Json, names: dict[str, str]) -> Json:
    update = service.get("UpdateStatus", {})
    return {
        "spec": _normalized(service["Spec"], names),
        "previous": _normalized(service.get("PreviousSpec"), names),
        "update": update.get("State"),
        "message": mask(update.get("Message", "")),
        "ports": sorted(_port(port) for port in service["Endpoint"].get("Ports", [])),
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
        spec = _normalized(template, names)
        return {**spec, "Networks": sorted(spec.get("Networks", []), key=str)}

    iteration = service.get("JobStatus", {}).get("JobIteration", {})
    if task.get("JobIteration", {}) != iteration:
        return "older"

    for word, key in (("current", "Spec"), ("previous", "PreviousSpec")):
        if key in service and comparable(task["Spec"]) == comparable(service[key]["TaskTemplate"]):
            return word
    return "older"
