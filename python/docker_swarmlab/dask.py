"""`sweep`, `check` and `search` on a Dask cluster, with the same results as in one process.

The workers need the same version of this package, but none of the scenario's files. If a worker
is lost, Dask gives its runs to another one.
"""

from __future__ import annotations

import pickle
import time
from functools import lru_cache, partial
from threading import Lock
from typing import TYPE_CHECKING

from . import _native
from ._batch import Chunk, Pending, Progress, Recipe, play
from ._check import Findings, Search, check_on
from ._lab import Lab
from ._search import SequenceFindings, SequenceSearch, search_on
from ._source import StrPath
from ._sweep import Sweep, Vary, sweep_on

if TYPE_CHECKING:
    from distributed import Client

__all__ = ["check", "search", "sweep"]

# How long the number of threads of a cluster is taken as current.
_RECOUNT_INTERVAL_S = 2


def sweep(
    lab: Lab,
    vary: Vary | None = None,
    *,
    client: Client,
    seeds: int | None = None,
    check: bool = True,
    resume: StrPath | None = None,
    progress: Progress | None = None,
) -> Sweep:
    """`docker_swarmlab.sweep` on a cluster. The file `resume` is on this machine."""
    return sweep_on(partial(_Cluster, client), lab, vary, seeds, check, resume, progress)


def check(
    lab: Lab,
    search: Search | None = None,
    *,
    client: Client,
    resume: StrPath | None = None,
    progress: Progress | None = None,
) -> Findings:
    """`docker_swarmlab.check` on a cluster. The file `resume` is on this machine."""
    return check_on(partial(_Cluster, client), lab, search, resume, progress)


def search(
    lab: Lab,
    limits: SequenceSearch | None = None,
    *,
    client: Client,
    resume: StrPath | None = None,
    progress: Progress | None = None,
) -> SequenceFindings:
    """`docker_swarmlab.search` on a cluster. Remedies are tried on this machine."""
    return search_on(partial(_Cluster, client), lab, limits, resume, progress)


class _Cluster:
    """The workers of a Dask cluster."""

    # Long enough that the scheduler's milliseconds for each task do not count.
    chunk_s = 0.5

    def __init__(self, client: Client, recipe: Recipe, _batch: _native.Batch) -> None:
        if client.asynchronous:
            raise ValueError("expected a client without asynchronous=True")
        self._client = client
        # Unlike scattered data, the result of a task survives the loss of its worker. As bytes,
        # the recipe is opaque to the scheduler.
        self._recipe = client.submit(bytes, pickle.dumps(recipe), pure=False)
        self._count = 1
        self._recount_at = 0.0

    def thread_count(self) -> int:
        # Workers come and go, as with Slurm.
        if time.monotonic() >= self._recount_at:
            self._count = max(1, sum(self._client.nthreads().values()))
            self._recount_at = time.monotonic() + _RECOUNT_INTERVAL_S
        return self._count

    def submit(self, start: int, stop: int) -> Pending:
        future: Pending = self._client.submit(
            _simulate, self._recipe, start, stop, pure=False, priority=-start
        )
        return future

    def close(self) -> None:
        self._recipe.release()


_preparing = Lock()


@lru_cache(maxsize=4)
def _prepare(recipe: bytes) -> _native.Batch:
    make: Recipe = pickle.loads(recipe)
    return make()


def _simulate(recipe: bytes, start: int, stop: int) -> Chunk:
    # The threads of a worker share one batch.
    with _preparing:
        batch = _prepare(recipe)
    return play(batch, start, stop)
