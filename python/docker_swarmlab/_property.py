"""Properties of placement: the expectations of a scenario file, without YAML."""

from dataclasses import dataclass, replace
from typing import Literal, Self

from ._source import Duration, written


@dataclass(frozen=True)
class Property:
    """Something that should be true of the tasks of a service that run and are healthy.

    Make one with a class method, for `Lab.always` or `Lab.at_end`. `per` is `"node"` or the key of
    a label.
    """

    kind: Literal["serving", "serving_per", "distinct", "together", "apart"]
    service: str
    per: str = "node"
    other: str = ""
    at_least: int | None = None
    at_most: int | None = None
    tolerance: str | None = None

    def __post_init__(self) -> None:
        limits = [limit for limit in (self.at_least, self.at_most) if limit is not None]
        if not limits and not self.other:
            raise ValueError("expected at_least, at_most or both")
        if limits != sorted(limits) or any(limit < 0 for limit in limits):
            raise ValueError(f"expected 0 <= at_least <= at_most, found {limits}")

    @classmethod
    def serving(
        cls,
        service: str,
        *,
        per: str | None = None,
        at_least: int | None = None,
        at_most: int | None = None,
    ) -> Self:
        """So many tasks serve: in all, or in each node or zone that has one or could take one."""
        if per is None:
            return cls("serving", service, at_least=at_least, at_most=at_most)
        return cls("serving_per", service, per, at_least=at_least, at_most=at_most)

    @classmethod
    def distinct(
        cls,
        service: str,
        *,
        per: str = "node",
        at_least: int | None = None,
        at_most: int | None = None,
    ) -> Self:
        """So many nodes or zones have a task."""
        return cls("distinct", service, per, at_least=at_least, at_most=at_most)

    @classmethod
    def together(cls, service: str, other: str, *, per: str = "node") -> Self:
        """Wherever the service has a task, the other has one."""
        return cls("together", service, per, other)

    @classmethod
    def apart(cls, service: str, other: str, *, per: str = "node") -> Self:
        """Wherever the service has a task, the other has none."""
        return cls("apart", service, per, other)

    def tolerate(self, duration: Duration) -> Self:
        """Under `Lab.always`, it may be false for so long at a stretch."""
        return replace(self, tolerance=written(duration))
