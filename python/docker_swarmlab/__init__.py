"""A deterministic Docker Swarm simulator. Start with `Lab`."""

from . import _native
from ._check import Findings, Search, check
from ._cluster import Machines, Node
from ._experiment import Experiment, experiment
from ._frames import Rows
from ._holds import PropertyFailure, PropertyPass
from ._lab import Lab, Report
from ._property import Property
from ._questions import Answer, maintain, plan, size
from ._search import SequenceFindings, SequenceSearch, search
from ._service import Service, ServicePlacement, TaskPlacement
from ._session import Session
from ._sweep import Sweep, sweep
from .errors import (
    CommandError,
    FaultError,
    NotConvergedError,
    NotFoundError,
    RecordError,
    RunError,
    ScenarioError,
    SwarmlabError,
    UntestedError,
    ViolationError,
)

__version__ = _native.VERSION
__all__ = [
    "Answer",
    "CommandError",
    "Experiment",
    "FaultError",
    "Findings",
    "Lab",
    "Machines",
    "Node",
    "NotConvergedError",
    "NotFoundError",
    "Property",
    "PropertyFailure",
    "PropertyPass",
    "RecordError",
    "Report",
    "Rows",
    "RunError",
    "ScenarioError",
    "Search",
    "SequenceFindings",
    "SequenceSearch",
    "Service",
    "ServicePlacement",
    "Session",
    "SwarmlabError",
    "Sweep",
    "TaskPlacement",
    "UntestedError",
    "ViolationError",
    "check",
    "experiment",
    "maintain",
    "plan",
    "search",
    "size",
    "sweep",
]
