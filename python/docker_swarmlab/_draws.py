"""Draws clusters, and operations that survive the shrinking of the cluster.

Hypothesis shrinks by changing the numbers that were drawn. So a number must mean the same machine
when another one is gone, and what only some clusters have is drawn last.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from . import _native
from ._cluster import Machines, Node
from ._dice import Dice
from ._lab import Lab

Places = Sequence[str | None]
"""The machine that each number stands for; `None` where a worker was left out."""

_ZONES = ("a", "b", "c")
_MEMORY = ("4GiB", "8GiB", "16GiB")
_ON_NODES = ("outage", "maintain", "partition")


class DrawnWorkers(list[Node]):
    """Workers that remember the gaps between them."""

    places: Places = ()


class _WorkerDraw(NamedTuple):
    """The numbers that are drawn for each place, whether or not it gets a worker."""

    is_present: bool
    zone_index: int
    memory_index: int


def draw_cluster(dice: Dice, min_workers: int, max_workers: int) -> Machines:
    """A cluster that often has the fewest or the most workers, and often equal ones."""
    # An option that is listed several times is so much likelier.
    any_count = dice.random.randint(min_workers, max_workers)
    worker_count = dice.random.choice([min_workers] * 2 + [any_count] * 3 + [max_workers])
    memory_indices = dice.random.choice([range(len(_MEMORY))] * 4 + [[0], [0], [1], [2], [2]])
    manager_count = 3 if dice.below(2, [0, 0, 1]) else 1

    # Leaving out a worker changes one draw, and shifts no other.
    draws = [
        _WorkerDraw(
            is_present=bool(dice.below(2, [int(place < worker_count)])),
            zone_index=dice.below(len(_ZONES)),
            memory_index=dice.below(len(_MEMORY), memory_indices),
        )
        for place in range(max_workers)
    ]

    manager = Node("manager", count=manager_count, drained=True, _drawn_labels=("zone",))
    return {"managers": [manager], "workers": _make_workers(draws, min_workers)}


def _make_workers(draws: Sequence[_WorkerDraw], min_workers: int) -> DrawnWorkers:
    """The workers that are present. If they are too few, the first gaps get a worker too."""
    missing_count = min_workers - sum(draw.is_present for draw in draws)
    workers = DrawnWorkers()
    places: list[str | None] = []

    for draw in draws:
        if not draw.is_present:
            if missing_count <= 0:
                places.append(None)
                continue
            missing_count -= 1

        # The first workers cover all zones, whatever was drawn.
        index = len(workers)
        zone = _ZONES[index if index < len(_ZONES) else draw.zone_index]
        worker = Node(f"w{index + 1}", labels={"zone": zone}, memory=_MEMORY[draw.memory_index])
        workers.append(worker)
        places.append(worker.name)

    workers.places = places
    return workers


def _drawn_places(workers: object) -> Places:
    """The workers with their gaps, if `draw_cluster` has made them."""
    return workers.places if isinstance(workers, DrawnWorkers) else ()


def places_of(lab: Lab, workers: object = None) -> Places:
    """The drawn workers with their gaps, and then the other machines of a lab."""
    drawn = _drawn_places(workers)
    return [*drawn, *(name for name in lab._core.machines() if name not in drawn)]


def _valid(drawn: Iterable[str], operations: Sequence[str]) -> list[str]:
    """Leave out the operations that cannot be done at their turn."""
    done: list[str] = []
    for operation in drawn:
        if operation in _native.Lab.following(done, operations):
            done.append(operation)
    return done


def draw_operations(
    dice: Dice, weights: Mapping[str, int], places: Places, max_size: int
) -> list[str]:
    """Up to `max_size` operations in a valid order. `weights` has the odds of each possible one."""
    operations = list(weights)
    if not operations:
        return []

    rows = _operation_rows(operations, places)
    cells = {
        operation: (row, place)
        for row, entries in enumerate(rows)
        for place, operation in enumerate(entries)
    }

    def pick() -> tuple[int, int]:
        (likely,) = dice.random.choices(operations, list(weights.values()))
        row, place = cells[likely]
        return dice.below(len(rows), [row]), dice.below(len(places), [place])

    # Long sequences are likelier, because a sequence also tests each of its beginnings.
    length = dice.random.randint(dice.random.randint(0, max_size), max_size)
    picks = dice.several(max_size, length, pick)

    drawn = (_first_allowed(rows[row], place, operations) for row, place in picks)
    return _valid(drawn, operations)


def _operation_rows(operations: Sequence[str], places: Places) -> list[list[str]]:
    """The table from which an operation is drawn by its row and its place.

    A kind of operation on nodes has rows with an entry for each place, also where that entry is not
    among `operations`. Any other operation is a row by itself.
    """
    node_rows = [[f"{kind} {name}" for name in places] for kind in _ON_NODES]
    rows = [row for row in node_rows if set(row) & set(operations)]

    others = [
        operation for operation in operations if not any(operation in row for row in node_rows)
    ]
    # Zones and overlaps come and go with their nodes, so they are last.
    others.sort(key=lambda operation: operation.startswith((*_ON_NODES, "overlap")))
    return rows + [[operation] for operation in others]


def _first_allowed(row: list[str], place: int, operations: Sequence[str]) -> str:
    """The first entry of a row that is among `operations`, from `place` on and wrapping around."""
    return next(entry for entry in row[place:] + row[:place] if entry in operations)
