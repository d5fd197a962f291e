"""Keeps a strategy from passing in silence without its operations, or without a task to check."""

import warnings
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import cached_property

from hypothesis import Phase, find, settings
from hypothesis import strategies as st
from hypothesis.errors import NoSuchExample

from ._lab import Lab

# If a drawn lab leaves nothing to test, this many others are drawn to see whether all do.
_PROBED_LAB_COUNT = 200


class LabCheck:
    """Checks the labs of one strategy. `labs` draws them, unless the strategy has only one."""

    def __init__(self, labs: st.SearchStrategy[Lab] | None = None) -> None:
        self._labs = labs
        self._has_warned = False
        self._has_checked_properties = False

    def check(self, lab: Lab, operations: list[str]) -> str | None:
        """Return what a lab leaves out, and warn of it once. Raise if no lab has an operation."""
        left_out = lab.left_out()
        if not operations and not self._has_testable_lab:
            reason = f": {left_out}" if left_out else ""
            raise ValueError(f"no operation can be done to {lab!r}{reason}")

        if left_out and not self._has_warned:
            self._has_warned = True
            where = "" if self._labs is None else " on some clusters"
            warnings.warn(f"operations are left out{where}: {left_out}", stacklevel=2)
        return left_out

    def check_properties(self, lab: Lab) -> None:
        """Warn once if the service of a property can run neither in this lab nor in any other."""
        if self._has_checked_properties:
            return

        self._has_checked_properties = True
        for service, reason in lab._core.empty_properties():
            # It is no error, since the test itself may give the service a node.
            if not self._may_run(service):
                warnings.warn(reason, stacklevel=2)

    def _may_run(self, service: str) -> bool:
        return self._has_lab(lambda lab: service not in dict(lab._core.empty_properties()))

    @cached_property
    def _has_testable_lab(self) -> bool:
        return self._has_lab(lambda lab: bool(lab.operations()))

    def _has_lab(self, condition: Callable[[Lab], bool]) -> bool:
        if self._labs is None:
            return False
        # Hypothesis refuses to search within an example, which belongs to the current thread.
        with ThreadPoolExecutor(1) as pool:
            return pool.submit(_finds_lab, self._labs, condition).result()


def _finds_lab(labs: st.SearchStrategy[Lab], condition: Callable[[Lab], bool]) -> bool:
    limits = settings(
        max_examples=_PROBED_LAB_COUNT,
        phases=[Phase.generate],
        derandomize=True,
        database=None,
        deadline=None,
    )
    try:
        find(labs, condition, settings=limits)
    except NoSuchExample:
        return False
    return True
