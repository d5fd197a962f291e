"""Draws numbers with chosen odds, which Hypothesis can still shrink one by one.

Hypothesis makes most examples by copying parts within an earlier one, so a hundred examples have
few distinct clusters. Here one seed dictates all numbers, and such a copy is no new example. Each
number is drawn all the same, from a range with one value. The seed 0 dictates nothing, so the
example stays as it is when the seed shrinks to 0, and then its numbers shrink.
"""

from collections.abc import Callable, Sequence
from random import Random
from typing import TypeVar

from hypothesis import strategies as st

T = TypeVar("T")

_SOURCE = st.shared(st.integers(0, 2**24 - 1).map(lambda seed: (seed, Random(seed))))


class Dice:
    """All dice of an example share its seed. `random` may only decide `likely` and `length`."""

    def __init__(self, draw: st.DrawFn) -> None:
        self._draw = draw
        self._seed, self.random = draw(_SOURCE)

    @property
    def dictates(self) -> bool:
        """Whether `likely` and `length` have an effect."""
        return self._seed != 0

    def below(self, limit: int, likely: Sequence[int] = ()) -> int:
        """A number from 0 to `limit - 1`. A seed dictates one of `likely`, if that has any."""
        if not self.dictates:
            return self._draw(st.integers(0, limit - 1))
        number = self.random.choice(likely or range(limit))
        return self._draw(st.integers(number, number))

    def row(self, limits: Sequence[int], likely: Sequence[int]) -> tuple[int, ...]:
        """A number below each limit, which can shrink to 0 together. A seed dictates `likely`."""
        if self.dictates:
            return self._draw(st.tuples(*(st.integers(number, number) for number in likely)))
        return self._draw(st.tuples(*(st.integers(0, limit - 1) for limit in limits)))

    def several(self, most: int, length: int, item: Callable[[], T]) -> list[T]:
        """Up to `most` items. A seed dictates `length` of them."""
        items: list[T] = []
        # Before each item, a draw says whether there is one more. Shrinking it ends the list.
        while self.below(2, [int(len(items) < length)]) and len(items) < most:
            items.append(item())
        return items
