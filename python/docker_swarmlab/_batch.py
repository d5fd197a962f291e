"""Hands ranges of runs to threads or Dask workers, and collects their records in order."""

import os
import time
import warnings
from collections import deque
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from typing import Protocol

from . import _native
from ._source import StrPath, check_count

Progress = Callable[[int, int], object]
"""Called with the numbers of finished runs and of all runs."""
Recipe = Callable[[], _native.Batch]
"""Makes a batch. Unlike the batch, it can be pickled."""
Chunk = tuple[str, float]
"""The records of some runs, and the seconds that a run took."""

CHUNKS_PER_THREAD = 3
"""How many chunks are under way, so that no thread waits for the next."""
GROWTH_MAX = 8
"""A few quick runs say little about the next ones, so chunks grow by at most this factor."""


class Pending(Protocol):
    """What the futures of threads and of Dask have in common."""

    def result(self) -> Chunk: ...
    def cancel(self) -> object: ...


class Workers(Protocol):
    """Simulates the runs of one batch."""

    chunk_s: float

    def thread_count(self) -> int: ...
    def submit(self, start: int, stop: int) -> Pending: ...
    def close(self) -> None: ...


Engine = Callable[[Recipe, _native.Batch], Workers]


class Threads:
    """Threads of this process."""

    chunk_s = 0.05

    def __init__(self, jobs: int | None, _recipe: Recipe, batch: _native.Batch) -> None:
        check_count("jobs", jobs)
        # A container or a Slurm job may have fewer processors than its machine.
        usable = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else None
        self._count = jobs or usable or os.cpu_count() or 1
        self._pool = ThreadPoolExecutor(self._count, "swarmlab")
        self._batch = batch

    def thread_count(self) -> int:
        return self._count

    def submit(self, start: int, stop: int) -> Pending:
        return self._pool.submit(play, self._batch, start, stop)

    def close(self) -> None:
        self._pool.shutdown(wait=False)


def play(batch: _native.Batch, start: int, stop: int) -> Chunk:
    """Simulate a range of runs."""
    started = time.perf_counter()
    records = batch.play(start, stop)
    return records, (time.perf_counter() - started) / (stop - start)


def collect(
    recipe: Recipe, engine: Engine, resume: StrPath | None, progress: Progress | None
) -> tuple[_native.Batch, _native.Results]:
    """Simulate all runs that the file `resume` does not have."""
    batch = recipe()
    if batch.warning:
        warnings.warn(batch.warning, stacklevel=4)

    with (
        closing(engine(recipe, batch)) as workers,
        closing(_native.Results(batch, resume)) as results,
    ):
        if warning := results.warning():
            warnings.warn(warning, stacklevel=4)
        _play_remaining(workers, results, batch.run_count, progress)
    return batch, results


def _play_remaining(
    workers: Workers, results: _native.Results, run_count: int, progress: Progress | None
) -> None:
    """Keep the workers busy with chunks of runs until `results` has all of them."""
    pending: deque[tuple[Pending, int]] = deque()
    next_run = results.count()
    target_size = 1

    try:
        while results.count() < run_count:
            window = CHUNKS_PER_THREAD * workers.thread_count()
            while next_run < run_count and len(pending) < window:
                size = _chunk_size(target_size, run_count - next_run, window)
                pending.append((workers.submit(next_run, next_run + size), size))
                next_run += size

            # The oldest chunk stays in the queue during the wait, so that an interrupt cancels it.
            future, size = pending[0]
            records, run_s = future.result()
            pending.popleft()
            results.add(records)

            # Aim for chunks that take `chunk_s` seconds.
            target_size = min(GROWTH_MAX * size, int(workers.chunk_s / max(run_s, 1e-6)))
            if progress:
                progress(results.count(), run_count)
    finally:
        for future, _ in pending:
            future.cancel()


def _chunk_size(target_size: int, remaining_runs: int, window: int) -> int:
    """The number of runs in the next chunk, if `window` chunks are under way at a time."""
    # Chunks shrink towards the end, so that all threads finish together.
    share = max(target_size // GROWTH_MAX, remaining_runs // window)
    return max(1, min(target_size, share, remaining_runs))
