"""The exceptions. All can be pickled, so they pass from a worker to its client."""

from .results import Outcome


class SwarmlabError(Exception):
    """The base of all exceptions here."""


class ScenarioError(SwarmlabError):
    """A scenario is invalid. The text shows each error with its line."""


class RunError(SwarmlabError):
    """A command of a scenario failed, or an expectation does not hold."""

    def __init__(self, text: str, outcome: Outcome | None = None) -> None:
        super().__init__(text)
        self.outcome = outcome
        """The result of the run; `None` for a sweep."""


class CommandError(SwarmlabError):
    """A command failed."""

    def __init__(self, text: str, exit_code: int | None = None, output: str = "") -> None:
        super().__init__(text)
        self.exit_code = exit_code
        """`None` if the command never returns."""
        self.output = output


class FaultError(SwarmlabError):
    """A fault has wrong operands or no effect, such as the crash of a node that is down."""


class NotConvergedError(SwarmlabError):
    """Services lack tasks, and nothing more happens or an hour has passed."""


class NotFoundError(SwarmlabError, LookupError):
    """There is no such node, service, task or fault."""


class RecordError(SwarmlabError):
    """A file to resume, or a worker's result, is not from this sweep or check."""


class UntestedError(SwarmlabError, AssertionError):
    """A property test would pass without checking what it is meant to. The text says why."""


class ViolationError(SwarmlabError, AssertionError):
    """Operations have broken an invariant or an expectation. The text tells the story."""

    def __init__(self, text: str, scenario: str = "") -> None:
        super().__init__(text)
        self.scenario = scenario
        """The run as a scenario file, for `swarmlab run` and the playground."""
