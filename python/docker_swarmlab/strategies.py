"""Hypothesis strategies and a state machine: clusters, services, operations and choices."""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from . import _native, _statistics
from ._cluster import Machines, describe
from ._frames import require
from ._lab import Lab
from ._pickles import stored
from ._session import Session
from .errors import NotFoundError, ViolationError

require("hypothesis", "hypothesis")

# These imports come after `require`, whose error says how to install Hypothesis.
from hypothesis import event, note, stateful  # noqa: E402
from hypothesis import strategies as st  # noqa: E402

from ._choices import draw_choices  # noqa: E402
from ._dice import Dice  # noqa: E402
from ._draws import draw_cluster, draw_operations, places_of  # noqa: E402
from ._left_out import LabCheck  # noqa: E402
from ._placements import (  # noqa: E402
    DrawnOperation,
    PlacementCase,
    ServiceFeature,
    any_clusters,
    placements,
    placements_on,
    services_on,
)

__all__ = [
    "DrawnOperation",
    "LabMachine",
    "PlacementCase",
    "ServiceFeature",
    "Story",
    "any_clusters",
    "choices",
    "clusters",
    "placements",
    "placements_on",
    "sequences",
    "services_on",
    "stories",
    "stories_on",
]

# A nearly full cluster is the fullest of this many.
_CANDIDATE_COUNT = 4


def sequences(lab: Lab, max_size: int = 3) -> st.SearchStrategy[list[str]]:
    """Up to `max_size` of the lab's operations in a valid order, for `Lab.play`.

    `stories_on` draws ties, delays and races too.
    """
    weights = dict(lab._core.weighted_operations())
    checker = LabCheck()
    checker.check(lab, list(weights))
    if max_size > 0:
        checker.check_properties(lab)

    places = places_of(lab)

    @st.composite
    def sequence(draw: st.DrawFn) -> list[str]:
        return draw_operations(Dice(draw), weights, places, max_size)

    return sequence()


def choices(lab: Lab) -> st.SearchStrategy[list[str]]:
    """Ties, delays and races for `Lab.choose`. They shrink to those that a failure needs.

    Each occurrence can go its own way, also in operations that the test applies later. A lab that
    sets `seed` or `ties` gets none, and its own `choices` stay.
    """
    chance = lab._core.open_chance()
    places = places_of(lab)

    @st.composite
    def entries(draw: st.DrawFn) -> list[str]:
        return draw_choices(Dice(draw), chance, places)

    return entries()


def clusters(min_workers: int = 2, max_workers: int = 5) -> st.SearchStrategy[Machines]:
    """One or three drained managers, and the workers `w1`, `w2` and so on.

    Each worker has 4 to 16 GiB. The first three are in the zones `a`, `b` and `c` (label `zone`).
    Clusters with the fewest workers, and with equal memory on all of them, are likely.
    """
    if not 0 <= min_workers <= max_workers:
        raise ValueError(
            f"expected 0 <= min_workers <= max_workers, found {min_workers, max_workers}"
        )

    @st.composite
    def cluster(draw: st.DrawFn) -> Machines:
        return draw_cluster(Dice(draw), min_workers, max_workers)

    return cluster()


@stored
@dataclass(frozen=True)
class Story:
    """A lab, and operations that are valid on it."""

    operations: list[str]
    cluster: Machines
    """The machines that were drawn; none from `stories_on`."""
    lab: Lab = field(repr=False)
    """The lab, with the choices, and with a `lasting` above its tolerances unless it had one."""
    choices: list[str] = field(default_factory=list)
    """The ties, delays and races that were drawn."""

    def play(self) -> Session:
        """See `Lab.play`."""
        return self.lab.play(self.operations)

    def __str__(self) -> str:
        lines = [
            *describe(self.cluster),
            f"operations: {', '.join(self.operations) or 'none'}",
        ]
        if lasting := self.lab._source.lasting:
            lines.append(f"lasting {lasting}")
        lines += (f"with {choice}" for choice in self.choices)
        return "\n".join(lines)

    def _repr_pretty_(self, printer: Any, _cycle: bool) -> None:
        """Hypothesis prints a failing example with this."""
        account = self.lab._core.account(self.operations)

        printer.text("Story(")
        for line in [*str(self).splitlines(), *account.splitlines()]:
            printer.break_()
            printer.text(f"    {line}")
        printer.break_()
        printer.text(")")


def _stories(
    lab: Lab, cluster: Machines, max_size: int, checker: LabCheck
) -> st.SearchStrategy[Story]:
    if lasting := lab._core.outlasting():
        lab = lab.lasting(lasting)

    weights = dict(lab._core.weighted_operations())
    left_out = checker.check(lab, list(weights))
    if max_size > 0:
        checker.check_properties(lab)

    chance = lab._core.open_chance()
    places = places_of(lab, cluster["workers"])

    @st.composite
    def story(draw: st.DrawFn) -> Story:
        if left_out:
            event("left out", left_out)

        dice = Dice(draw)
        drawn = draw_operations(dice, weights, places, max_size)
        entries = draw_choices(dice, chance, places)
        return Story(drawn, cluster, lab.choose(*entries), entries)

    return story()


def stories(
    clusters: st.SearchStrategy[Machines], lab_of: Callable[[Machines], Lab], max_size: int = 3
) -> st.SearchStrategy[Story]:
    """A cluster, the lab that `lab_of` makes of it, operations and `choices`. All of it shrinks.

    The kind of an operation is drawn first, and then its subject. That is mostly a service that a
    property names, one that competes with it, or one of their nodes.

    If the lab reserves resources, every third story is on the fullest of several clusters that
    have room for its tasks.

    Drawing raises `ValueError` if no operation is possible on any cluster. An operation that only
    some clusters rule out gives a warning, and so does a property whose service can run on none.
    """
    checker = LabCheck(clusters.map(lab_of))

    @st.composite
    def story(draw: st.DrawFn) -> Story:
        dice = Dice(draw)
        count = _CANDIDATE_COUNT if dice.below(2, [0, 0, 1]) else 1
        candidates = [draw(clusters) for _ in range(count)]

        # The index is a draw of its own, so it stays while the clusters shrink.
        index = _fullest(candidates, lab_of) if count > 1 and dice.dictates else 0
        cluster = candidates[dice.below(len(candidates), [index])]
        return draw(_stories(lab_of(cluster), cluster, max_size, checker))

    return story()


def _fullest(candidates: list[Machines], lab_of: Callable[[Machines], Lab]) -> int:
    """The index of the fullest cluster on which every task has a node, or else 0."""
    shares = []
    for cluster in candidates:
        share = lab_of(cluster)._core.reserved_percent()
        if share == 0:
            # The lab reserves next to nothing, so the clusters need no comparison.
            return 0
        # The share is `None` if a task has found no node.
        shares.append(share or 0)
    return shares.index(max(shares))


def stories_on(lab: Lab, max_size: int = 3) -> st.SearchStrategy[Story]:
    """Like `stories`, for a lab that has its own machines."""
    return _stories(lab, {"managers": [], "workers": []}, max_size, LabCheck())


class LabMachine(stateful.RuleBasedStateMachine):
    """A state machine that draws choices for a lab, and then its operations.

    A subclass sets `lab`, and may add rules and invariants that use `swarm`. After each rule the
    cluster comes to rest, and the lab's properties and the session's invariants are checked. A
    failure shows the run as a scenario file.
    """

    lab: Lab

    def __init__(self) -> None:
        super().__init__()
        if not isinstance(getattr(self, "lab", None), Lab):
            raise TypeError(f"{type(self).__name__} needs a Lab as its attribute `lab`")
        self._operations = self.lab.operations()
        # A machine may have only rules of its own, so a lab that names no operation needs none.
        if self.lab.left_out():
            LabCheck().check(self.lab, self._operations)
        self._done: list[str] = []
        self._swarm: Session | None = None

    @property
    def swarm(self) -> Session:
        """The running cluster."""
        # Hypothesis may call an `@initialize` of a subclass first.
        return self._swarm or self._start([])

    def prepare(self) -> None:
        """Override it to add invariants to `swarm`, once the lab's steps have settled."""

    def _start(self, entries: list[str]) -> Session:
        self._swarm = self.lab.choose(*entries).start()
        self._swarm.settle()
        self.prepare()
        return self._swarm

    def _choices(self) -> st.SearchStrategy[list[str]]:
        return st.just([]) if self._swarm else choices(self.lab)

    def _following(self) -> list[str]:
        return _native.Lab.following(self._done, self._operations)

    @stateful.initialize(choices=st.runner().flatmap(_choices))
    def choose(self, choices: list[str]) -> None:
        """Start the lab with these ties, delays and races."""
        if not self._swarm:
            self._start(choices)

    @stateful.precondition(lambda self: bool(self._following()))
    @stateful.rule(operation=st.runner().flatmap(lambda self: st.sampled_from(self._following())))
    def apply(self, operation: str) -> None:
        """Do one of the lab's operations, unless another rule has taken its subject away."""
        with suppress(NotFoundError):
            self.swarm.apply(operation)
            self._done.append(operation)

    # Invariants run in the order of their names, so those of a subclass see the cluster at rest.
    @stateful.invariant()
    def _at_rest(self) -> None:
        self.swarm.settle()

    def teardown(self) -> None:
        """Add the scenario to the report of a failure, and the operations to the statistics."""
        if self._swarm:
            _statistics.record(self._swarm)
            note(f"# The run as a scenario file:\n{self._swarm.scenario()}")
            # A violation can only be unreported if a rule has raised an error, and must not hide
            # that error.
            with suppress(ViolationError):
                self._swarm.check_invariants()
