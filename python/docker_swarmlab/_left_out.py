"""Keeps a strategy from passing in silence without the operations that its lab names."""

import warnings
from concurrent.futures import ThreadPoolExecutor
from functools import cached_property

from hypothesis import Phase, find, settings
from hypothesis import strategies as st
from hypothesis.errors import NoSuchExample

from ._lab import Lab

# If a drawn lab has no operation, this many others are drawn to see whether any has one.
_PROBED_LAB_COUNT = 200


class OperationCheck:
    """Checks the labs of one strategy. `labs` draws them, unless the strategy has only one."""

    def __init__(self, labs: st.SearchStrategy[Lab] | None = None) -> None:
        self._labs = labs
        self._has_warned = False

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

    @cached_property
    def _has_testable_lab(self) -> bool:
        if self._labs is None:
            return False
        # Hypothesis refuses to search within an example, which belongs to the current thread.
        with ThreadPoolExecutor(1) as pool:
            return pool.submit(_finds_testable_lab, self._labs).result()


def _finds_testable_lab(labs: st.SearchStrategy[Lab]) -> bool:
    limits = settings(
        max_examples=_PROBED_LAB_COUNT,
        phases=[Phase.generate],
        derandomize=True,
        database=None,
        deadline=None,
    )
    try:
        find(labs, lambda lab: bool(lab.operations()), settings=limits)
    except NoSuchExample:
        return False
    return True
