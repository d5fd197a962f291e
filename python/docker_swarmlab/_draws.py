"""Draws clusters, and operations that survive the shrinking of the cluster.

Hypothesis shrinks by changing the numbers that were drawn. So a number must mean the same machine
when another one is gone, and what only some clusters have is drawn last.
"""

from collections.abc import Iterable, Sequence

from . import _native
from ._cluster import Machines, Node
from ._dice import Dice
from ._lab import Lab

Places = Sequence[str | None]
"""The machine that each number stands for; `None` where a worker was left out."""

_ZONES = ("a", "b", "c")
_MEMORY = ("4GiB", "8GiB", "16GiB")
_ON_NODES = ("outage", "maintain")
# How much likelier each of these is than an operation on one service.
_NODE_WEIGHT = 3


class DrawnWorkers(list[Node]):
    """Workers that remember the gaps between them."""

    places: Places = ()


def draw_cluster(dice: Dice, min_workers: int, max_workers: int) -> Machines:
    """A cluster that often has the fewest or the most workers, and often equal ones."""
    some = dice.random.randint(min_workers, max_workers)
    count = dice.random.choice([min_workers] * 2 + [some] * 3 + [max_workers])
    sizes = dice.random.choice([range(len(_MEMORY))] * 4 + [[0], [0], [1], [2], [2]])
    managers = (1, 3)[dice.below(2, [0, 0, 1])]
    # Leaving out a worker changes one draw, and shifts no other.
    drawn = [
        (
            dice.below(2, [int(place < count)]),
            dice.below(len(_ZONES)),
            dice.below(len(_MEMORY), sizes),
        )
        for place in range(max_workers)
    ]
    missing = min_workers - sum(is_there for is_there, _, _ in drawn)
    workers = DrawnWorkers()
    places: list[str | None] = []
    for is_there, zone, memory in drawn:
        if not is_there and missing <= 0:
            places.append(None)
            continue
        missing -= not is_there
        index = len(workers)
        labels = {"zone": _ZONES[index if index < len(_ZONES) else zone]}
        workers.append(Node(f"w{index + 1}", labels=labels, memory=_MEMORY[memory]))
        places.append(workers[-1].name)
    workers.places = places
    manager = Node("manager", count=managers, drained=True, _drawn_labels=("zone",))
    return {"managers": [manager], "workers": workers}


def drawn_places(workers: object) -> Places:
    """The workers with their gaps, if `draw_cluster` has made them."""
    return workers.places if isinstance(workers, DrawnWorkers) else ()


def places_of(lab: Lab, workers: object = None) -> Places:
    """The drawn workers with their gaps, and then the other machines of a lab."""
    drawn = drawn_places(workers)
    return [*drawn, *(name for name in lab._core.machines() if name not in drawn)]


def valid(drawn: Iterable[str], operations: Sequence[str]) -> list[str]:
    """Leave out the operations that cannot be done at their turn."""
    done: list[str] = []
    for operation in drawn:
        if operation in _native.Lab.following(done, operations):
            done.append(operation)
    return done


def draw_operations(
    dice: Dice, operations: Sequence[str], places: Places, max_size: int, workers: Places
) -> list[str]:
    """Up to `max_size` operations in a valid order. `workers` are likelier than other machines."""
    on_nodes = {kind: [f"{kind} {name}" for name in places] for kind in _ON_NODES}
    rows = [row for row in on_nodes.values() if set(row) & set(operations)] * _NODE_WEIGHT
    others = [one for one in operations if not any(one in row for row in on_nodes.values())]
    # Zones come and go with their nodes.
    rows += [[one] for one in sorted(others, key=lambda one: one.startswith(_ON_NODES))]

    def at(row: list[str], place: int) -> str:
        return next(one for one in row[place:] + row[:place] if one in operations)

    machines = [place for place, name in enumerate(places) if name]
    likely = machines + [place for place in machines if places[place] in workers] * 2
    # Long sequences are likelier, because a sequence also tests each of its beginnings.
    length = dice.random.randint(dice.random.randint(0, max_size), max_size)
    picks = dice.several(
        max_size, length, lambda: (dice.below(len(rows)), dice.below(len(places), likely))
    )
    return valid((at(rows[row], place) for row, place in picks), operations)
