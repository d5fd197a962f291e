"""Typed results. Times are simulated, in nanoseconds since the start of the run."""

from dataclasses import dataclass, field
from typing import Literal

from ._frames import Rows
from ._pickles import stored


@stored
@dataclass(frozen=True, slots=True)
class Output:
    """What a command printed."""

    stdout: str
    stderr: str


@stored
@dataclass(frozen=True, slots=True)
class Task:
    """A task as the managers see it. It has no node while it is pending."""

    name: str
    node: str | None
    state: str
    error: str


@stored
@dataclass(frozen=True, slots=True)
class Event:
    """A line of the timeline."""

    at_ns: int
    kind: str
    text: str


@stored
@dataclass(frozen=True, slots=True)
class Problem:
    """Something that went wrong in a run."""

    kind: str
    severity: Literal["expected", "warning", "error"]
    text: str


@stored
@dataclass(frozen=True, slots=True)
class Expectation:
    """An expectation of the scenario, and its result."""

    line: int
    claim: str
    why: str | None
    outcome: Literal["open", "holds", "fails"]
    seen: str
    at_ns: int | None
    failing_ns: int


@stored
@dataclass(frozen=True, slots=True)
class Point:
    """The numbers of tasks from a moment on."""

    at_ns: int
    running: int
    desired: int


@stored
@dataclass(frozen=True, slots=True)
class Lowest:
    """The worst moment of a service."""

    at_ns: int
    running: int
    of: int
    for_ns: int


@stored
@dataclass(frozen=True, slots=True)
class Availability:
    """How long and how often a service was short of the tasks that Docker counts as running."""

    service: str
    lowest: Lowest | None
    short_ns: int
    longest_ns: int
    short_count: int
    is_short: bool
    has_served: bool
    series: Rows[Point]


@stored
@dataclass(frozen=True, slots=True)
class Counts:
    """Numbers of requests."""

    sent: int
    ok: int
    refused: int
    reset: int
    timed_out: int
    unresolved: int
    retried: int
    errors: int = 0
    """Answered with an HTTP error, as by a proxy."""

    @property
    def failed(self) -> int:
        """The requests that failed for any reason."""
        return self.refused + self.reset + self.timed_out + self.unresolved + self.errors


@stored
@dataclass(frozen=True, slots=True)
class Latency:
    """Percentiles of the response time."""

    p50_ns: int
    p95_ns: int
    p99_ns: int
    max_ns: int


@stored
@dataclass(frozen=True, slots=True)
class Failure:
    """Requests that failed for one reason."""

    cause: str
    count: int


@stored
@dataclass(frozen=True, slots=True)
class Share:
    """The requests that a task or a node received."""

    name: str
    node: str | None
    count: int


@stored
@dataclass(frozen=True, slots=True)
class Traffic:
    """The requests of a client."""

    client: str
    counts: Counts
    latency: Latency
    failures: Rows[Failure]
    tasks: Rows[Share]
    nodes: Rows[Share]


@stored
@dataclass(frozen=True, slots=True)
class Update:
    """The last update of a service. `took_ns` is `None` if it has not ended."""

    service: str
    state: str
    took_ns: int | None


@stored
@dataclass(frozen=True, slots=True)
class Unplaced:
    """Tasks that fit on no node."""

    service: str
    count: int


@stored
@dataclass(frozen=True, slots=True)
class Stall:
    """Something that waits forever."""

    kind: str
    subject: str
    what: str
    way_out: str


@stored
@dataclass(frozen=True, slots=True)
class Assumption:
    """Something that the simulation took for granted, and the key that replaces it by a fact."""

    kind: str
    what: str
    subjects: list[str]
    remedy: str


@stored
@dataclass(frozen=True, slots=True)
class Subject:
    """What a finding is about: a `service`, a `node` or the `swarm`, for example."""

    kind: str
    name: str


@stored
@dataclass(frozen=True, slots=True)
class Finding:
    """Something that is wrong with the swarm. Its kind is the same for every question."""

    id: str
    kind: str
    subject: Subject
    severity: Literal["low", "medium", "high", "critical"]
    text: str
    fails: bool


@stored
@dataclass(frozen=True, slots=True)
class Race:
    """A race that a result hangs on. `percent` is the probability of the outcome that it had."""

    choice: str
    service: str
    at_ns: int
    percent: int
    what: str
    otherwise: str


@stored
@dataclass(frozen=True, slots=True)
class Certainty:
    """What a search has tried against the requirements that did not break."""

    kind: Literal["every-choice", "sample", "not-decided"]
    runs: int
    """The number of directed runs."""
    random_runs: int = 0


@stored
@dataclass(frozen=True, slots=True)
class Outage:
    """A time without an available task, for all clients but those on `isolated_nodes`."""

    from_ns: int
    until_ns: int | None
    lasting_ns: int
    isolated_nodes: list[str]


@stored
@dataclass(frozen=True, slots=True)
class UptimePoint:
    """The numbers of available and wanted tasks from a moment on."""

    at_ns: int
    available: int
    desired: int


@stored
@dataclass(frozen=True, slots=True)
class Uptime:
    """When a service could answer. `startup_ns` is `None` if it never could."""

    service: str
    startup_ns: int | None
    outages: Rows[Outage]
    down_ns: int
    short_ns: int
    series: Rows[UptimePoint]


@stored
@dataclass(frozen=True, slots=True)
class Message:
    """A sentence in English, and the stable code of what it says."""

    code: str
    text: str


@stored
@dataclass(frozen=True, slots=True)
class BlamedStep:
    """A step that has led to an effect. It has a `line` if it is in the scenario file."""

    at_ns: int
    line: int | None


@stored
@dataclass(frozen=True, slots=True)
class Trigger:
    """An event that has led to an effect."""

    at_ns: int
    message: Message
    steps: Rows[BlamedStep]


@stored
@dataclass(frozen=True, slots=True)
class Wait:
    """A part of the time of an effect."""

    lasting_ns: int
    message: Message


@stored
@dataclass(frozen=True, slots=True)
class CauseChain:
    """An effect such as an `outage`, what has set it off, and the waits that it consisted of."""

    effect: str
    subject: str
    from_ns: int
    lasting_ns: int
    is_over: bool
    message: Message
    triggers: Rows[Trigger]
    parts: Rows[Wait]


@stored
@dataclass(frozen=True, slots=True)
class Verdict:
    """Whether a result is good, and what that rests on. It is true if it passes."""

    passes: bool
    failed: list[str]
    not_simulated: list[str]
    cut_short: list[str]
    assumed: Rows[Assumption]
    findings: Rows[Finding] = field(default_factory=lambda: Rows(kind=Finding))
    races: Rows[Race] = field(default_factory=lambda: Rows(kind=Race))
    unfollowed: list[str] = field(default_factory=list)
    certainty: Certainty | None = None
    uptime: Rows[Uptime] = field(default_factory=lambda: Rows(kind=Uptime))
    causes: Rows[CauseChain] = field(default_factory=lambda: Rows(kind=CauseChain))

    def __bool__(self) -> bool:
        return self.passes


@stored
@dataclass(frozen=True, slots=True)
class Outcome:
    """The result of a run. Equal fingerprints mean equal runs."""

    fingerprint: str
    ended_at_ns: int
    end: Literal["until", "quiet", "overtime", "too-many-events"]
    events: int
    failed_lines: int
    missing_files: list[str]
    problems: Rows[Problem]
    expectations: Rows[Expectation]
    services: Rows[Availability]
    traffic: Rows[Traffic]
    updates: Rows[Update]
    unplaced: Rows[Unplaced]
    stalls: Rows[Stall]


@stored
@dataclass(frozen=True, slots=True)
class Fault:
    """A fault that `check` injected into a node, a zone or a task."""

    kind: str
    subject: str
    at_ns: int
    until_ns: int


@stored
@dataclass(frozen=True, slots=True)
class Violation:
    """Faults that violate a requirement, in `broken` of the `tried` runs that had them."""

    requirement: str
    cause: str
    """Such as `power worker1 + network worker2`. Empty if no fault is needed."""
    broken: int
    tried: int
    effect: str
    """The worst effect. The fields below describe its run."""
    size: int
    """Nanoseconds or a number of requests. Greater is worse."""
    seed: int
    faults: Rows[Fault]


@stored
@dataclass(frozen=True, slots=True)
class NodeSnapshot:
    """A node, with the resources that no task reserves."""

    name: str
    role: str
    state: str
    availability: str
    labels: dict[str, str]
    cpu_free_nano: int
    memory_free_bytes: int
    serving: list[str]
    """The service of each task on it that runs and is healthy."""
    available: list[str] = field(default_factory=list)
    """The service of each task on it that could answer a new connection."""
    id: str = field(default="", compare=False)
    """The ID that `docker node ls` shows. It depends on the seed, so `==` ignores it."""
    engine_labels: dict[str, str] = field(default_factory=dict)


@stored
@dataclass(frozen=True, slots=True)
class ClusterSnapshot:
    """The cluster at one moment, as an invariant sees it."""

    services: list[str]
    nodes: Rows[NodeSnapshot]

    def serving(self, service: str) -> int:
        """The number of tasks of a service that run and are healthy, even if they cannot answer.

        Only `at_most` of `Property.serving` counts so. Ask `available` whether clients are served.
        """
        self._require(service)
        return sum(node.serving.count(service) for node in self.nodes)

    def available(self, service: str) -> int:
        """The number of tasks of a service that could answer a new connection.

        `at_least` of `Property.serving` counts so. Unlike `serving`, it leaves out tasks that are
        warming up, have left the load balancer or are cut off.
        """
        self._require(service)
        return sum(node.available.count(service) for node in self.nodes)

    def _require(self, service: str) -> None:
        if service not in self.services:
            raise LookupError(f"there is no service {service}, only {', '.join(self.services)}")


@stored
@dataclass(frozen=True, slots=True)
class Coverage:
    """How many of all `sequences` of up to `depth` operations a search has `covered`."""

    depth: int
    sequences: int
    covered: int
    runs: int


@stored
@dataclass(frozen=True, slots=True)
class TriedOperations:
    """What a search or a session has played."""

    counts: dict[str, int]
    """The number of operations of each kind that was played, such as `drain`. A search counts the
    different operations, and a session also counts repetitions."""
    sequences: int


@stored
@dataclass(frozen=True, slots=True)
class Counterexample:
    """Operations that break a requirement."""

    requirement: str
    operations: list[str]
    effect: str
    remedy: str | None
    """The smallest change that was found to remove it."""
    scenario: str
    """The run as a scenario file, which fails when it is run."""
    odds: float | None = None
    """The share of random runs in which it happens, if that depends on chance."""
