"""From the JSON of the core to dataclasses, and from those to data frames."""

from __future__ import annotations

import json
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator
from dataclasses import is_dataclass
from functools import cache
from importlib.util import find_spec
from types import UnionType
from typing import TYPE_CHECKING, Any, NamedTuple, TypeVar, get_args, get_origin, get_type_hints

if TYPE_CHECKING:
    import pandas
    import polars

T = TypeVar("T")


class Column(NamedTuple):
    """A column with its type, which its values do not show if all are missing."""

    name: str
    kind: type
    values: list[Any]

    def dtype(self) -> str:
        """The name of its type in Polars."""
        if self.kind is int and any(value and value >= 2**63 for value in self.values):
            return "UInt64"
        return {int: "Int64", float: "Float64", bool: "Boolean"}.get(self.kind, "String")


class Table(ABC):
    """A result with columns."""

    @abstractmethod
    def _columns(self) -> Iterable[Column]: ...

    def to_dict(self) -> dict[str, list[Any]]:
        """The columns by name. Missing values are `None`."""
        return {column.name: list(column.values) for column in self._columns()}

    def to_pandas(self) -> pandas.DataFrame:
        """A pandas frame. Integer columns with missing values are nullable."""
        require("pandas", "pandas")
        import pandas

        def series(column: Column) -> pandas.Series[Any]:
            dtype = column.dtype()
            is_nullable = column.kind is int and None in column.values
            return pandas.Series(column.values, dtype=dtype if is_nullable else dtype.lower())

        return pandas.DataFrame({column.name: series(column) for column in self._columns()})

    def to_polars(self) -> polars.DataFrame:
        """A Polars frame."""
        require("polars", "polars")
        import polars

        return polars.DataFrame(
            {
                column.name: polars.Series(column.values, dtype=getattr(polars, column.dtype()))
                for column in self._columns()
            }
        )


class Rows(list[T], Table):
    """A list of results. In frames, nested fields are columns such as `counts.sent`.

    Plain lists and dictionaries become JSON texts there.
    """

    def __init__(self, rows: Iterable[T] = (), kind: type = object) -> None:
        super().__init__(rows)
        self._kind = kind

    def _columns(self) -> Iterable[Column]:
        return _flatten(self._kind, self, "")


def require(module: str, extra: str) -> None:
    """Say how to install an optional dependency if it is missing."""
    if find_spec(module) is None:
        raise ModuleNotFoundError(
            f"{module} is not installed: pip install 'docker-swarmlab[{extra}]'", name=module
        )


def decode(kind: type[T], data: dict[str, Any]) -> T:
    """Make a dataclass from a JSON object."""
    values: dict[str, Any] = {}
    for name, field_type in _fields(kind).items():
        if get_origin(field_type) is Rows:
            # The core leaves out some empty lists.
            values[name] = decode_rows(get_args(field_type)[0], data.get(name, ()))
        elif name not in data:
            continue  # The core leaves out some zeros, too. These fields have a default.
        elif isinstance(data[name], dict) and get_origin(field_type) is not dict:
            values[name] = decode(field_type, data[name])
        else:
            values[name] = data[name]
    return kind(**values)


def decode_rows(kind: type[T], rows: Iterable[dict[str, Any]]) -> Rows[T]:
    """Make dataclasses from JSON objects."""
    return Rows((decode(kind, row) for row in rows), kind)


_hints = cache(get_type_hints)


def _fields(kind: Any) -> dict[str, Any]:
    """The types of the fields of a dataclass, without `| None`."""
    return {
        name: get_args(hint)[0] if isinstance(hint, UnionType) else hint
        for name, hint in _hints(kind).items()
    }


def _flatten(kind: Any, rows: list[Any], prefix: str) -> Iterator[Column]:
    """The columns of dataclasses of one kind. Fields that are `Rows` themselves are left out."""
    for name, field_type in _fields(kind).items():
        values = [None if row is None else getattr(row, name) for row in rows]
        if is_dataclass(field_type):
            yield from _flatten(field_type, values, f"{prefix}{name}.")
        elif get_origin(field_type) in (list, dict):
            yield Column(prefix + name, str, [json.dumps(value) for value in values])
        elif get_origin(field_type) is not Rows:
            yield Column(prefix + name, field_type, values)
