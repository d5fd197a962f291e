"""Shows in the statistics of Hypothesis what the examples of a test have played."""

import sys

from ._session import Session


def record(session: Session) -> None:
    """Add events to the current example, if there is one."""
    # Hypothesis is optional, and no example runs unless the caller has imported it.
    hypothesis = sys.modules.get("hypothesis")
    if hypothesis is None or not hypothesis.currently_in_test_context():
        return

    counts = session.tried().counts
    for kind, count in counts.items():
        hypothesis.event(f"tried {kind}", count)
    if not counts:
        hypothesis.event("tried no operation")
