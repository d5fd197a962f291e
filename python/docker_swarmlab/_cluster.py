"""Machines, without YAML."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypedDict


@dataclass(frozen=True, repr=False)
class Node:
    """A machine, or `count` equal ones that are numbered from 1: `w1`, `w2`."""

    name: str
    count: int | None = field(default=None, kw_only=True)
    labels: Mapping[str, str] = field(default_factory=dict, kw_only=True)
    cpus: float | None = field(default=None, kw_only=True)
    """4 by default."""
    memory: str | None = field(default=None, kw_only=True)
    """Such as `16GiB`; `8GiB` by default."""
    drained: bool = field(default=False, kw_only=True)
    outside: bool = field(default=False, kw_only=True)
    """The machine is not in the swarm until the operation `join NAME`."""
    paused: bool = field(default=False, kw_only=True)
    """The node keeps its tasks, but takes no new ones. `drained` takes precedence."""
    _drawn_labels: tuple[str, ...] = field(default=(), kw_only=True, compare=False)
    """The keys of the labels that its strategy draws, even if it has none of them."""

    def _availability(self) -> str | None:
        if self.drained:
            return "drain"
        return "pause" if self.paused else None

    def _keys(self) -> dict[str, object]:
        keys = {
            "name": self.name,
            "count": self.count,
            "labels": dict(self.labels) or None,
            "cpus": self.cpus,
            "memory": self.memory,
            "availability": self._availability(),
            "joined": False if self.outside else None,
        }
        return {key: value for key, value in keys.items() if value is not None}

    def __repr__(self) -> str:
        given = (
            f"{key}={value!r}"
            for key, value in vars(self).items()
            if value and key not in ("name", "_drawn_labels")
        )
        return f"Node({', '.join([repr(self.name), *given])})"


Nodes = int | Sequence[Node]
"""A number of machines with default names, or the machines."""


class Machines(TypedDict):
    """The arguments of `Lab.cluster` and `Lab.stack` that describe the cluster."""

    managers: Nodes
    workers: Nodes


def describe(cluster: Machines) -> list[str]:
    """A line for each entry of a cluster, such as `worker w1: zone=a, 4GiB`."""
    lines = []
    for role, nodes in (("manager", cluster["managers"]), ("worker", cluster["workers"])):
        if isinstance(nodes, Sequence):
            lines += [_describe_node(role, node) for node in nodes]
        else:
            lines.append(f"{role}s: {nodes}")
    return lines


def _describe_node(role: str, node: Node) -> str:
    name = node.name if node.count is None else f"{node.name}1"
    if node.count and node.count > 1:
        name += f" to {node.name}{node.count}"

    facts = [f"{key}={value}" for key, value in node.labels.items()]
    if node.cpus:
        facts.append(f"{node.cpus:g} CPUs")
    if node.memory:
        facts.append(node.memory)
    if node.drained:
        facts.append("drained")
    elif node.paused:
        facts.append("paused")
    if node.outside:
        facts.append("not joined")

    return f"{role} {name}: {', '.join(facts)}".removesuffix(": ")


def absent_drawn_labels(managers: Nodes, workers: Nodes) -> tuple[str, ...]:
    """The keys of the labels that a strategy could have given these machines, and has not."""
    nodes = [node for group in (managers, workers) if isinstance(group, Sequence) for node in group]
    drawn = {key for node in nodes for key in node._drawn_labels}
    present = {key for node in nodes for key in node.labels}
    return tuple(sorted(drawn - present))


def cluster_text(managers: Nodes, workers: Nodes) -> str:
    """The section `cluster` of a scenario."""

    def listed(nodes: Nodes) -> str:
        if not isinstance(nodes, Sequence):
            return str(nodes)
        return json.dumps([node._keys() for node in nodes], ensure_ascii=False)

    return f"cluster: {{managers: {listed(managers)}, workers: {listed(workers)}}}\n"
