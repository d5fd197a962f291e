"""Services without YAML, and where their tasks are."""

import json
from dataclasses import MISSING, dataclass, field, fields
from typing import Literal

from . import _native
from ._frames import Rows
from ._pickles import stored
from .results import NodeSnapshot


@stored
@dataclass(frozen=True, repr=False, kw_only=True)
class Service:
    """A service for `Lab.service`. As a `str`, it is its `docker service create`.

    The defaults are those of docker. `ServicePlacement.spec` describes a running service with
    this class too.
    """

    name: str = field(kw_only=False)
    image: str = "nginx"
    mode: Literal["replicated", "global", "replicated-job", "global-job"] = "replicated"
    replicas: int | None = None
    """Without it, a replicated service has one task, and a global one has a task on each node."""
    labels: dict[str, str] = field(default_factory=dict)
    constraints: list[str] = field(default_factory=list)
    """Such as `node.labels.zone==a`."""
    spread: list[str] = field(default_factory=list)
    """The labels over which the tasks are spread, such as `node.labels.zone`."""
    cpu_reserved_nano: int = 0
    """The CPU that each task reserves, in billionths of a core."""
    memory_reserved_bytes: int = 0
    max_per_node: int | None = None
    host_ports: list[int] = field(default_factory=list)
    """The TCP ports that each task publishes on its own node."""
    update_order: Literal["stop-first", "start-first"] = "stop-first"
    update_parallelism: int = 1
    update_delay_ns: int = 0
    update_failure_action: Literal["pause", "continue", "rollback"] = "pause"
    restart_condition: Literal["any", "on-failure", "none"] = "any"
    restart_delay_ns: int = 5_000_000_000
    restart_max_attempts: int = 0

    def _json(self) -> str:
        return json.dumps(vars(self))

    def __str__(self) -> str:
        return _native.service_command(self._json())

    def __repr__(self) -> str:
        words = [repr(self.name)]
        for setting in fields(self)[1:]:
            factory = setting.default_factory
            default = setting.default if factory is MISSING else factory()
            value = getattr(self, setting.name)
            if value != default:
                words.append(f"{setting.name}={value!r}")
        return f"Service({', '.join(words)})"


@stored
@dataclass(frozen=True, slots=True)
class TaskPlacement:
    """A task with its node, or with the reason why it has none."""

    name: str
    state: str
    node: NodeSnapshot | None
    """The node that the scheduler has given the task. It is `None` while the task is pending."""
    pending_reason: str | None
    """Docker's text for a task that no node can take. `Session.explain` has more."""


@stored
@dataclass(frozen=True, slots=True)
class ServicePlacement:
    """A service with its spec and the node of each of its tasks."""

    name: str
    spec: Service
    """The current settings of the service, however it was created."""
    tasks: Rows[TaskPlacement]
    """The tasks that should run and have not ended."""
    matching_nodes: list[str]
    """The names of the nodes that meet the constraints, in whatever state they are."""
    eligible_nodes: Rows[NodeSnapshot]
    """The nodes that meet the constraints, and are ready and active. They need not have room."""
    known_labels: list[str] = field(default_factory=list, repr=False, compare=False)
    """The labels that a node has now or had at the start, or that the cluster's strategy draws."""

    def nodes(self) -> list[NodeSnapshot]:
        """The node of each task that has one. A node with two tasks comes twice."""
        return [task.node for task in self.tasks if task.node]

    def pending(self) -> list[TaskPlacement]:
        """The tasks that have no node."""
        return [task for task in self.tasks if not task.node]

    def allows(self, node: NodeSnapshot) -> bool:
        """Whether a node meets the constraints of the service."""
        return node.name in self.matching_nodes

    def checked_tasks_per(self, per: str) -> dict[str, int]:
        """Count the tasks in each group of nodes that has a task or an eligible node.

        `per` is `"node"`, `"node.hostname"`, `"node.id"`, `"node.role"`, a node label such as
        `"zone"`, or an engine label such as `"engine.labels.disk"`. The nodes without the label
        are one group, named `""`. A label that no node has raises `NotFoundError`, unless the
        strategy that drew the cluster could have given it to one.
        """
        self._check_grouping(per)
        counts = {_native.node_group(per, node): 0 for node in self.eligible_nodes}
        for node in self.nodes():
            group = _native.node_group(per, node)
            counts[group] = counts.get(group, 0) + 1
        return dict(sorted(counts.items()))

    def checked_skew(self, per: str) -> int:
        """How many more tasks the fullest group of `checked_tasks_per` has than the emptiest."""
        counts = self.checked_tasks_per(per).values()
        return max(counts, default=0) - min(counts, default=0)

    def _check_grouping(self, per: str) -> None:
        # A pickle of version 0.5 has no `known_labels`.
        shown = {key for node in (*self.eligible_nodes, *self.nodes()) for key in node.labels}
        _native.check_grouping(per, sorted(shown.union(self.known_labels)))
