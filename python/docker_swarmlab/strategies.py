"""Hypothesis strategies and a state machine: clusters, operations and choices for your own lab."""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field

from . import _native
from ._cluster import Machines, Node
from ._frames import require
from ._lab import Lab
from ._pickles import stored
from ._session import Session
from .errors import NotFoundError, ViolationError

require("hypothesis", "hypothesis")

# `require` says how to install it.
from hypothesis import note, stateful  # noqa: E402
from hypothesis import strategies as st  # noqa: E402

from ._draws import DrawnWorkers, draw_choices, draw_operations, places_of, valid  # noqa: E402

__all__ = ["LabMachine", "Story", "choices", "clusters", "sequences", "stories", "stories_on"]

_ZONES = ("a", "b", "c")


def _operations_of(lab: Lab) -> list[str]:
    if operations := lab.operations():
        return operations
    raise ValueError(f"no operation can be done to {lab!r}")


def sequences(lab: Lab, max_size: int = 3) -> st.SearchStrategy[list[str]]:
    """Up to `max_size` of the lab's operations in a valid order, for `Lab.play`.

    `stories_on` draws ties, delays and races too.
    """
    operations = _operations_of(lab)
    drawn = st.lists(st.sampled_from(operations), max_size=max_size)
    return drawn.map(lambda drawn: valid(drawn, operations))


def choices(lab: Lab) -> st.SearchStrategy[list[str]]:
    """Ties, delays and races for `Lab.choose`. They shrink to those that a failure needs.

    A lab that sets `seed` or `ties` gets none, and its own `choices` stay.
    """
    open_choices, places = lab._core.open_choices(), places_of(lab)

    @st.composite
    def entries(draw: st.DrawFn) -> list[str]:
        return draw_choices(draw, open_choices, places)

    return entries()


def clusters(min_workers: int = 2, max_workers: int = 5) -> st.SearchStrategy[Machines]:
    """One or three drained managers, and the workers `w1`, `w2` and so on.

    Each worker has 4 to 16 GiB. The first three are in the zones `a`, `b` and `c` (label `zone`).
    """
    if not 0 <= min_workers <= max_workers:
        raise ValueError(
            f"expected 0 <= min_workers <= max_workers, found {min_workers, max_workers}"
        )

    def machines(managers: int, drawn: tuple[tuple[bool, str, str], ...]) -> Machines:
        missing = min_workers - sum(is_there for is_there, _, _ in drawn)
        workers = DrawnWorkers()
        places: list[str | None] = []
        for is_there, zone, memory in drawn:
            if not is_there and missing <= 0:
                places.append(None)
                continue
            missing -= not is_there
            count = len(workers)
            labels = {"zone": _ZONES[count] if count < len(_ZONES) else zone}
            workers.append(Node(f"w{count + 1}", labels=labels, memory=memory))
            places.append(workers[-1].name)
        workers.places = places
        return {"managers": [Node("manager", count=managers, drained=True)], "workers": workers}

    # Leaving out a worker changes one draw, and shifts no other.
    is_there = st.sampled_from((False, True, True))
    worker = st.tuples(
        is_there, st.sampled_from(_ZONES), st.sampled_from(("4GiB", "8GiB", "16GiB"))
    )
    workers = st.tuples(*[worker] * max_workers)
    return st.tuples(st.sampled_from((1, 3)), workers).map(lambda drawn: machines(*drawn))


@stored
@dataclass(frozen=True)
class Story:
    """A lab, and operations that are valid on it."""

    operations: list[str]
    cluster: Machines
    """The machines that were drawn; none from `stories_on`."""
    lab: Lab = field(repr=False)
    """The lab, with the choices."""
    choices: list[str] = field(default_factory=list)
    """The ties, delays and races that were drawn."""

    def play(self) -> Session:
        """See `Lab.play`."""
        return self.lab.play(self.operations)


def _stories(lab: Lab, cluster: Machines, max_size: int) -> st.SearchStrategy[Story]:
    operations, open_choices = _operations_of(lab), lab._core.open_choices()
    places = places_of(lab, cluster["workers"])

    @st.composite
    def story(draw: st.DrawFn) -> Story:
        drawn = draw_operations(draw, operations, places, max_size)
        entries = draw_choices(draw, open_choices, places)
        return Story(drawn, cluster, lab.choose(*entries), entries)

    return story()


def stories(
    clusters: st.SearchStrategy[Machines], lab_of: Callable[[Machines], Lab], max_size: int = 3
) -> st.SearchStrategy[Story]:
    """A cluster, the lab that `lab_of` makes of it, operations and `choices`. All of it shrinks."""
    return clusters.flatmap(lambda cluster: _stories(lab_of(cluster), cluster, max_size))


def stories_on(lab: Lab, max_size: int = 3) -> st.SearchStrategy[Story]:
    """The same for a lab that has its own machines."""
    return _stories(lab, {"managers": [], "workers": []}, max_size)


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
        """Add the scenario to the report of a failure."""
        if self._swarm:
            note(f"# The run as a scenario file:\n{self._swarm.scenario()}")
            # One can only be left if a rule has raised an error, which it must not hide.
            with suppress(ViolationError):
                self._swarm.check_invariants()
