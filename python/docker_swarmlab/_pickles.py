"""Opens the pickles of earlier releases, whose classes had fewer fields."""

from dataclasses import MISSING, fields
from typing import Any, TypeVar

T = TypeVar("T")


def stored(kind: type[T]) -> type[T]:
    """Give a dataclass its defaults for the fields that a pickle lacks.

    A class with slots is pickled as a list of values, so a new field has to come last.
    """
    kind.__setstate__ = _restore  # type: ignore[attr-defined]
    return kind


def _restore(self: Any, state: list[Any] | dict[str, Any]) -> None:
    if isinstance(state, list):
        state = dict(zip((field.name for field in fields(self)), state, strict=False))

    for field in fields(self):
        if field.name in state:
            value = state[field.name]
        elif field.default_factory is not MISSING:
            value = field.default_factory()
        elif field.default is not MISSING:
            value = field.default
        else:
            raise TypeError(f"the pickled {type(self).__name__} lacks the field `{field.name}`")
        object.__setattr__(self, field.name, value)
