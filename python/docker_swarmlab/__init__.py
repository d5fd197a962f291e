"""A deterministic Docker Swarm simulator. Start with `Lab`."""

from . import _native
from ._check import Findings, Search, check
from ._frames import Rows
from ._lab import Lab, Report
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
)

__version__ = _native.VERSION
__all__ = [
    "CommandError",
    "FaultError",
    "Findings",
    "Lab",
    "NotConvergedError",
    "NotFoundError",
    "RecordError",
    "Report",
    "Rows",
    "RunError",
    "ScenarioError",
    "Search",
    "Session",
    "SwarmlabError",
    "Sweep",
    "check",
    "sweep",
]
