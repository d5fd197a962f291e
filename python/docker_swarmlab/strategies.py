"""Hypothesis strategies: random clusters, and valid operations on your own lab."""

from collections.abc import Callable
from dataclasses import dataclass, field

from . import _native
from ._cluster import Machines, Node
from ._frames import require
from ._lab import Lab
from ._session import Session

require("hypothesis", "hypothesis")

from hypothesis import strategies as st  # noqa: E402 - `require` says how to install it

__all__ = ["Story", "clusters", "sequences", "stories"]

_ZONES = ("a", "b", "c")


def sequences(lab: Lab, max_size: int = 3) -> st.SearchStrategy[list[str]]:
    """Up to `max_size` of the lab's operations in a valid order, for `Lab.play`."""
    operations = lab.operations()

    def valid(drawn: list[str]) -> list[str]:
        done: list[str] = []
        for operation in drawn:
            if operation in _native.Lab.following(done, operations):
                done.append(operation)
        return done

    if not operations:
        raise ValueError(f"no operation can be done to {lab!r}")
    return st.lists(st.sampled_from(operations), max_size=max_size).map(valid)


def clusters(min_workers: int = 2, max_workers: int = 5) -> st.SearchStrategy[Machines]:
    """One or three drained managers, and the workers `w1`, `w2` and so on.

    Each worker has 4 to 16 GiB. The first three are in the zones `a`, `b` and `c` (label `zone`).
    """

    def machines(managers: int, workers: list[tuple[str, str]]) -> Machines:
        zones = [*_ZONES, *(zone for zone, _ in workers[len(_ZONES) :])]
        return {
            "managers": [Node("manager", count=managers, drained=True)],
            "workers": [
                Node(f"w{index + 1}", labels={"zone": zones[index]}, memory=memory)
                for index, (_, memory) in enumerate(workers)
            ],
        }

    worker = st.tuples(st.sampled_from(_ZONES), st.sampled_from(("4GiB", "8GiB", "16GiB")))
    workers = st.lists(worker, min_size=min_workers, max_size=max_workers)
    return st.tuples(st.sampled_from((1, 3)), workers).map(lambda drawn: machines(*drawn))


@dataclass(frozen=True)
class Story:
    """A lab, and operations that are valid on it."""

    operations: list[str]
    cluster: Machines
    lab: Lab = field(repr=False)

    def play(self) -> Session:
        """See `Lab.play`."""
        return self.lab.play(self.operations)


def stories(
    clusters: st.SearchStrategy[Machines], lab_of: Callable[[Machines], Lab], max_size: int = 3
) -> st.SearchStrategy[Story]:
    """A cluster, the lab that `lab_of` makes of it, and operations. All of it shrinks."""

    def on(cluster: Machines) -> st.SearchStrategy[Story]:
        lab = lab_of(cluster)
        return sequences(lab, max_size).map(lambda operations: Story(operations, cluster, lab))

    return clusters.flatmap(on)
