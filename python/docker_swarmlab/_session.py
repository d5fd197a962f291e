"""A running cluster."""

import json
import warnings
from collections.abc import Callable
from datetime import timedelta

from . import _native
from ._frames import Rows, decode, decode_rows
from ._service import ServicePlacement
from ._source import Duration, written
from .errors import ViolationError
from .results import ClusterSnapshot, Event, NodeSnapshot, Output, Task, TriedOperations, Verdict


class Session:
    """A simulated cluster at a point in time, from `Lab.start`. Notebooks show its picture.

    Time passes only while a command waits, and in `advance` and `converge`.
    """

    def __init__(self, native: _native.Session) -> None:
        self._core = native

    def docker(self, line: str, *, on: str | None = None) -> Output:
        """Run a command line on a node, by default the first manager. Raises `CommandError`."""
        return Output(*self._core.docker(line, on))

    def advance(self, duration: Duration) -> None:
        """Advance the simulated time. It judges no property, unlike `settle`."""
        self._core.advance(written(duration))

    def converge(self) -> None:
        """Advance until every service has all its tasks. Raises `NotConvergedError`.

        It also raises if a property in `always` has broken meanwhile. `settle` judges all.
        """
        self._core.converge()

    def settle(self) -> None:
        """Wait until the cluster has come to rest. Raises `ViolationError` as `apply` does."""
        self._core.settle()

    def inject(self, fault: str, *operands: str | timedelta) -> None:
        """Inject or end a fault, by its name in scenario files: `inject("crash", "worker1")`.

        Raises `FaultError` if it has no effect.
        """
        self._core.inject(fault, [written(operand) for operand in operands])

    def tasks(self, service: str) -> Rows[Task]:
        """The newest task of each slot of a service, and older ones that are still to run."""
        return decode_rows(Task, json.loads(self._core.tasks(service)))

    def running(self, service: str) -> int:
        """The number of running tasks of a service, as the managers see it."""
        return self._core.running(service)

    def serving(self, service: str) -> int:
        """The number of tasks of a service that run and are healthy, even if they cannot answer.

        Only `at_most` of `Property.serving` counts so. Ask `available` whether clients are served.
        """
        return self._core.serving(service)

    def available(self, service: str) -> int:
        """The number of tasks of a service that could answer a new connection.

        `at_least` of `Property.serving` counts so. Unlike `serving`, it leaves out tasks that are
        warming up, have left the load balancer or are cut off.
        """
        return self._core.available(service)

    def nodes(self) -> Rows[NodeSnapshot]:
        """The nodes with their labels, free resources and serving tasks."""
        return decode_rows(NodeSnapshot, json.loads(self._core.nodes()))

    def placement(self) -> Rows[ServicePlacement]:
        """Where the tasks of each service are, with the services sorted by name."""
        return decode_rows(ServicePlacement, json.loads(self._core.placement()))

    def apply(self, operation: str) -> None:
        """Do an operation such as `maintain w1` from beginning to end.

        Raises `ViolationError` if an invariant or an expectation is broken.
        """
        self._core.apply(operation)

    def tried(self) -> TriedOperations:
        """How many operations of each kind were applied to this session."""
        return decode(TriedOperations, json.loads(self._core.tried()))

    def invariant(self, name: str, holds: Callable[[ClusterSnapshot], object]) -> None:
        """Check a condition now and after every event. It must not use this session.

        Once it is false or raises an exception, `apply`, `settle` and `verdict` fail. Other calls
        go on. A session that ends before a call has reported it gives a `RuntimeWarning`.
        """
        self._core.invariant(name, lambda text: holds(decode(ClusterSnapshot, json.loads(text))))

    def check_invariants(self) -> None:
        """Raise `ViolationError` if an invariant is broken that no call has reported yet."""
        self._core.check_invariants()

    def check_updates(self) -> None:
        """Settle, and raise `ViolationError` unless every update so far has finished.

        An update fails if it is stuck, is paused or was rolled back by the swarm, as in `search`.
        """
        self._core.check_updates()

    def verdict(self) -> Verdict:
        """The verdict if the session ended now: on invariants, commands and expectations."""
        return decode(Verdict, json.loads(self._core.verdict()))

    def explain(self, task: str) -> str:
        """Why a task, such as `web.3`, is on its node or on none."""
        return self._core.explain(task)

    def explain_service(self, service: str) -> str:
        """Where the tasks of a service are, whether that is even, and which event made it so."""
        return self._core.explain_service(service)

    def explain_node(self, node: str) -> str:
        """What runs on a node, and why the other services have no task there."""
        return self._core.explain_node(node)

    def fork(self) -> "Session":
        """A copy that continues on its own."""
        return Session(self._core.fork())

    @property
    def now(self) -> timedelta:
        """The simulated time since the start."""
        return self._core.now()

    def timeline(self) -> Rows[Event]:
        """The events so far, as `swarmlab run` prints them."""
        return decode_rows(Event, json.loads(self._core.timeline()))

    def scenario(self) -> str:
        """The session so far as a scenario file."""
        return self._core.scenario()

    def picture(self) -> str:
        """The nodes and their tasks as SVG."""
        return self._core.picture()

    def __del__(self) -> None:
        try:
            self.check_invariants()
        except ViolationError as error:
            text = f"a session has ended with a broken invariant that no call has reported: {error}"
            warnings.warn(text, RuntimeWarning, stacklevel=2)

    def _repr_svg_(self) -> str:
        return self.picture()

    def __repr__(self) -> str:
        return f"<Session at {written(self.now)}>"
