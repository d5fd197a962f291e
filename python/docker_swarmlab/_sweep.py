"""One scenario with many parameter values."""

import json
from collections.abc import Iterable, Iterator, Mapping, Set
from functools import partial
from typing import Any

from . import _native
from ._batch import Engine, Progress, Threads, collect
from ._frames import Column, Table, decode
from ._lab import Lab
from ._source import StrPath, Value, check_count, written
from .errors import RunError
from .results import Outcome

Vary = Mapping[str, str | Iterable[Value]]
"""Variables or keys with their values: a list, or a text as for `--vary`, such as `0s..10s..2s`."""


class Sweep(Table):
    """The result of `sweep`: a row for each run, with the columns of `--format csv`."""

    def __init__(
        self, batch: _native.Batch, results: _native.Results, given: Mapping[str, list[Value]]
    ) -> None:
        self._batch = batch
        self._results = results
        self._given = given
        self.mistakes = [
            f"{text} (in {count} of {len(self)} runs)" for text, count in results.mistakes()
        ]
        """Commands that are wrong in any cluster. Their runs do not show what was asked for."""

    def outcome(self, run: int) -> Outcome:
        """The whole result of the run in a row. It is simulated again."""
        if not -len(self) <= run < len(self):
            raise IndexError(f"a sweep of {len(self)} runs has no run {run}")
        run %= len(self)
        return decode(Outcome, json.loads(self._batch.play(run, run + 1))["outcome"])

    def _columns(self) -> Iterator[Column]:
        # Each column begins with its name. The parameters come first, and then the results.
        columns = zip(*self._results.rows(), strict=True)
        for texts, parsed in json.loads(self._results.values()):
            name, *cells = next(columns)
            yield self._parameter_column(name, cells, dict(zip(texts, parsed, strict=True)))

        for name, *cells in columns:
            kind = _result_type(name)
            yield Column(name, kind, [kind(cell) if cell else None for cell in cells])

    def _parameter_column(self, name: str, cells: list[str], parsed: dict[str, Any]) -> Column:
        """The column of a parameter. `parsed` has the value that the core reads from each text."""
        # Texts stay texts even if they look like numbers, as image tags do.
        given = self._given.get(name, ())
        values = parsed | {
            written(value): value for value in given if isinstance(value, str | bool)
        }

        kind = _common_type(values.values())
        if kind is str:
            return Column(name, kind, cells)
        return Column(name, kind, [kind(values[cell]) for cell in cells])

    def __len__(self) -> int:
        return self._batch.run_count

    def __repr__(self) -> str:
        return self._results.table() + "".join(f"✗ {text}\n" for text in self.mistakes)


def _common_type(values: Iterable[object]) -> type:
    """The type of a column with these values. It is `str` if they have no other in common."""
    kinds = {type(value) for value in values}
    if kinds == {int, float}:
        return float
    return kinds.pop() if len(kinds) == 1 else str


def _result_type(column_name: str) -> type:
    if column_name == "fingerprint":
        return str
    return float if column_name.endswith("_s") else int


def sweep(
    lab: Lab,
    vary: Vary | None = None,
    *,
    seeds: int | None = None,
    check: bool = True,
    resume: StrPath | None = None,
    progress: Progress | None = None,
    jobs: int | None = None,
) -> Sweep:
    """Run every combination of values with `seeds` seeds each, on `jobs` threads.

    Runs are appended to the file `resume`, and those that it has already are skipped. With `check`,
    a command that is wrong in any cluster raises `RunError`. Failed expectations are only counted.
    """
    return sweep_on(partial(Threads, jobs), lab, vary, seeds, check, resume, progress)


def sweep_on(
    engine: Engine,
    lab: Lab,
    vary: Vary | None,
    seeds: int | None,
    check: bool,
    resume: StrPath | None,
    progress: Progress | None,
) -> Sweep:
    """`sweep` on threads or on Dask."""
    check_count("seeds", seeds)
    given, texts = read_vary(vary)
    batch, results = collect(partial(_batch, lab, texts, seeds), engine, resume, progress)

    result = Sweep(batch, results, given)
    if check and result.mistakes:
        raise RunError("\n".join(result.mistakes))
    return result


def read_vary(
    vary: Vary | None,
) -> tuple[dict[str, list[Value]], list[tuple[str, str | list[str]]]]:
    """The values that were given as lists, and all of them as the core takes them."""
    given: dict[str, list[Value]] = {}
    texts: list[tuple[str, str | list[str]]] = []
    for name, values in (vary or {}).items():
        if isinstance(values, str):
            texts.append((name, values))
        elif isinstance(values, Iterable):
            # The order of a set differs between processes, and the numbers of the runs must not.
            given[name] = sorted(values, key=written) if isinstance(values, Set) else list(values)
            texts.append((name, [written(value) for value in given[name]]))
        else:
            raise TypeError(f"expected a list of values for {name}, found {values!r}")
    return given, texts


def _batch(lab: Lab, vary: list[tuple[str, str | list[str]]], seeds: int | None) -> _native.Batch:
    return _native.Batch.sweep(lab._core, vary, seeds)
