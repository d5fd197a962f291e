"""Lets Hypothesis draw and shrink the core's test cases of placement."""

import json
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Literal

from hypothesis import strategies as st

from . import _native
from ._cluster import Machines, Node
from ._dice import Dice
from ._lab import Lab
from ._pickles import stored
from ._service import Service
from ._session import Session

ServiceFeature = Literal[
    "global",
    "constraints",
    "spread",
    "reservations",
    "max-per-node",
    "host-ports",
    "update-policy",
    "restart-policy",
    "nested-spread",
    "shared-host-port",
]
"""A group of settings that drawn services may have."""
DrawnOperation = Literal[
    "scale-up", "scale-down", "update", "drain", "maintain", "outage", "relabel", "partition"
]
"""A kind of operation that a drawn case may have."""


@stored
@dataclass(frozen=True)
class PlacementCase:
    """A cluster, services that fit it, and operations. `dataclasses.replace` makes a variant."""

    cluster: Machines
    """The machines that were drawn; none from `placements_on`."""
    services: list[Service]
    """`svc1`, `svc2` and so on, which are created at the same moment."""
    operations: list[str]
    seed: int | None
    """The seed for ties and races. Without one, the lab decides them, by default by name."""
    own_lab: Lab | None = field(default=None, repr=False)
    """The lab that was given to `placements_on`."""

    def lab(self) -> Lab:
        """A lab with the cluster, the services and the seed. Its `play()` does no operation."""
        lab = self.own_lab or Lab.cluster(**self.cluster)
        if self.seed is not None:
            lab = lab._with_source(replace(lab._source, seed=self.seed, ties="seeded"))
        return lab.service(*self.services)

    def play(self) -> Session:
        """Create the services, do the operations, and return the swarm once it is idle."""
        return self.lab().play(self.operations)

    def replay(self) -> str:
        """The case as a scenario file, for `swarmlab run` and the playground."""
        return self.lab().replay(self.operations)

    def __str__(self) -> str:
        return self.lab().transcript(self.operations)

    def _repr_pretty_(self, printer: Any, _cycle: bool) -> None:
        """Hypothesis prints a failing example with this."""
        printer.text("PlacementCase(")
        for line in str(self).splitlines():
            printer.break_()
            printer.text(f"    {line}")
        printer.break_()
        printer.text(")")


def placements(
    *,
    min_workers: int = 1,
    max_workers: int = 6,
    min_services: int = 1,
    max_services: int = 3,
    features: Sequence[ServiceFeature] | None = None,
    require: Sequence[ServiceFeature] = (),
    max_operations: int | None = None,
    operations: Sequence[DrawnOperation] | None = None,
) -> st.SearchStrategy[PlacementCase]:
    """Clusters of any shape with services that fit them, and operations. All shrink together.

    The services have only the given `features`, and the operations are of the given kinds. `None`
    allows all but `partition`. `max_operations` is 3 if `operations` is given, and 0 otherwise. The
    counts go up to 100.

    Every drawn service has all features in `require`, which need not be among `features`.
    """
    workers = (min_workers, max_workers)
    services = (min_services, max_services)
    return _cases(None, workers, services, features, require, max_operations, operations)


def placements_on(
    lab: Lab,
    *,
    min_services: int = 1,
    max_services: int = 3,
    features: Sequence[ServiceFeature] | None = None,
    require: Sequence[ServiceFeature] = (),
    max_operations: int | None = None,
    operations: Sequence[DrawnOperation] | None = None,
) -> st.SearchStrategy[PlacementCase]:
    """Like `placements`, for a lab with its own cluster. The services come after its steps.

    The operations also scale and update the lab's own services, except jobs.
    """
    no_workers = (0, 0)
    services = (min_services, max_services)
    return _cases(lab, no_workers, services, features, require, max_operations, operations)


def any_clusters(min_workers: int = 1, max_workers: int = 6) -> st.SearchStrategy[Machines]:
    """Clusters of any shape, with one or three managers that often take tasks.

    A node may have the labels `zone` and `rack`, has 2 to 8 CPUs and 2 to 16 GiB, and may be
    paused or drained. Zones can be uneven or missing.
    """
    cases = _cases(
        lab=None,
        workers=(min_workers, max_workers),
        services=(0, 0),
        features=None,
        require=(),
        max_operations=0,
        operations=None,
    )
    return cases.map(lambda case: case.cluster)


def services_on(lab: Lab) -> st.SearchStrategy[Service]:
    """A service `svc1` that fits the cluster of a lab, for `Lab.service`."""
    return placements_on(lab, max_services=1).map(lambda case: case.services[0])


def _cases(
    lab: Lab | None,
    workers: tuple[int, int],
    services: tuple[int, int],
    features: Sequence[str] | None,
    require: Sequence[str],
    max_operations: int | None,
    operations: Sequence[str] | None,
) -> st.SearchStrategy[PlacementCase]:
    """The strategy for cases. `workers` and `services` are each a minimum and a maximum."""
    if max_operations is None:
        max_operations = 0 if operations is None else 3
    if (least := min(*workers, *services, max_operations)) < 0:
        raise ValueError(f"a number of workers, services or operations is negative: {least}")
    if isinstance(features, str) or isinstance(operations, str):
        raise TypeError("features and operations take a list of names")
    if isinstance(require, str):
        raise TypeError("require takes a list of names")

    core = _native.PlacementCases(
        lab._core if lab else None, workers, services, features, require, max_operations, operations
    )
    limits = core.limits()

    @st.composite
    def case(draw: st.DrawFn) -> PlacementCase:
        dice = Dice(draw)
        # The core chooses the numbers with its odds. Drawing them again lets them shrink.
        likely = core.numbers(dice.random.getrandbits(64))
        numbers = list(map(dice.row, limits, likely))
        return _decode_case(json.loads(core.case(numbers)), lab)

    return case()


def _decode_case(data: dict[str, Any], lab: Lab | None) -> PlacementCase:
    machines = [] if lab else data["machines"]
    cluster: Machines = {
        "managers": [_node(machine) for machine in machines if machine["role"] == "manager"],
        "workers": [_node(machine) for machine in machines if machine["role"] == "worker"],
    }
    services = [Service(**fields) for fields in data["services"]]
    return PlacementCase(cluster, services, data["operations"], data["seed"], lab)


def _node(machine: dict[str, Any]) -> Node:
    return Node(
        machine["name"],
        labels=machine["labels"],
        cpus=machine["cpu_nano"] // 10**9,
        memory=f"{machine['memory_bytes'] >> 30}GiB",
        drained=machine["availability"] == "drain",
        paused=machine["availability"] == "pause",
        _drawn_labels=("zone", "rack"),
    )
