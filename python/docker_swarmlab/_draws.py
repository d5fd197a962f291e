"""Draws operations and choices so that they survive the shrinking of the cluster.

Hypothesis shrinks by changing the numbers that were drawn. So a number must mean the same machine
when another one is gone, and what only some clusters have is drawn last.
"""

from collections.abc import Iterable, Sequence

from hypothesis import strategies as st

from . import _native
from ._cluster import Node
from ._lab import Lab

Places = Sequence[str | None]
"""The machine that each number stands for; `None` where a worker was left out."""

_ON_NODES = ("outage", "maintain")
# How much likelier each of these is than an operation on one service.
_NODE_WEIGHT = 3
_NODE_ODDS = 11


class DrawnWorkers(list[Node]):
    """Workers that remember the gaps between them."""

    places: Places = ()


def places_of(lab: Lab, workers: object = None) -> Places:
    """The drawn workers with their gaps, and then the other machines of a lab."""
    drawn = workers.places if isinstance(workers, DrawnWorkers) else ()
    return [*drawn, *(name for name in lab._core.machines() if name not in drawn)]


def valid(drawn: Iterable[str], operations: Sequence[str]) -> list[str]:
    """Leave out the operations that cannot be done at their turn."""
    done: list[str] = []
    for operation in drawn:
        if operation in _native.Lab.following(done, operations):
            done.append(operation)
    return done


def draw_operations(
    draw: st.DrawFn, operations: Sequence[str], places: Places, max_size: int
) -> list[str]:
    """Up to `max_size` operations in a valid order."""
    on_nodes = {kind: [f"{kind} {name}" for name in places] for kind in _ON_NODES}
    rows = [row for row in on_nodes.values() if set(row) & set(operations)] * _NODE_WEIGHT
    others = [one for one in operations if not any(one in row for row in on_nodes.values())]
    # Zones come and go with their nodes.
    rows += [[one] for one in sorted(others, key=lambda one: one.startswith(_ON_NODES))]

    def at(row: list[str], place: int) -> str:
        return next(one for one in row[place:] + row[:place] if one in operations)

    pick = st.tuples(st.integers(0, len(rows) - 1), st.integers(0, len(places) - 1))
    picks = draw(st.lists(pick, max_size=max_size))
    return valid((at(rows[row], place) for row, place in picks), operations)


def draw_choices(
    draw: st.DrawFn, choices: Sequence[_native.OpenChoice], places: Places
) -> list[str]:
    """Entries for open choices. The simplest draw leaves a choice to its default."""
    entries: list[str | None] = []

    def take(choice: _native.OpenChoice) -> str | None:
        if not choice.is_order:
            # Most nodes follow the entry for all, which still fits when operations move to others.
            index = draw(st.integers(0, _NODE_ODDS if choice.node else len(choice.options)))
            return choice.entry(choice.options[index - 1 : index] if index else [])
        names = places if choice.kind == "node-order" else choice.options
        picks = draw(st.lists(st.integers(0, len(names) - 1), max_size=len(names)))
        return choice.entry([name for pick in picks if (name := names[pick])])

    branches = [choice for choice in choices if choice.kind == "branch-order"]
    entries += [take(one) for one in choices if one.node is None and one not in branches]
    of_nodes = [choice for choice in choices if choice.node is not None]
    for name in places if of_nodes else ():
        if name is None:
            # A gap draws as much as a node, so that those behind it keep their draws.
            for choice in of_nodes:
                if choice.node == of_nodes[0].node:
                    take(choice)
        else:
            entries += [take(choice) for choice in of_nodes if choice.node == name]
    entries += map(take, branches)
    return [entry for entry in entries if entry]
