"""Runs per second of the program, of threads and of a local Dask cluster, on 1 and 2 cores."""

import argparse
import hashlib
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from distributed import Client, LocalCluster

from docker_swarmlab import Lab, Search, check, dask, sweep


def measure(arguments: argparse.Namespace, way: str, cores: int, records: Path) -> float:
    """Seconds for all runs, with preparation and report, without the start of the cluster."""
    lab, runs, is_sweep = Lab.load(arguments.file), arguments.runs, arguments.command == "sweep"
    search = Search(faults=2, moments=arguments.moments, runs=runs, remedies=False)
    started = time.perf_counter()
    if way == "dask":
        http = {"dashboard": False, "dashboard_address": "127.0.0.1:0"}
        with (
            LocalCluster(
                n_workers=cores,
                threads_per_worker=1,
                host="127.0.0.1",
                dashboard_address=None,
                scheduler_kwargs=http,
            ) as cluster,
            Client(cluster) as client,
        ):
            started = time.perf_counter()
            if is_sweep:
                str(dask.sweep(lab, seeds=runs, client=client, resume=records))
            else:
                str(dask.check(lab, search, client=client, resume=records))
            return time.perf_counter() - started
    if way == "program":
        flags = (
            f"--seeds {runs}"
            if is_sweep
            else f"--no-remedies --faults 2 --moments {search.moments} --runs {runs}"
        )
        command = [sys.executable, "-m", "docker_swarmlab", arguments.command, arguments.file]
        subprocess.run(
            [*command, *flags.split(), f"-j{cores}", f"--resume={records}"],
            stdout=subprocess.DEVNULL,
        )
    elif is_sweep:
        str(sweep(lab, seeds=runs, jobs=cores, resume=records))
    else:
        str(check(lab, search, jobs=cores, resume=records))
    return time.perf_counter() - started


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=["sweep", "check"])
    parser.add_argument("file")
    parser.add_argument("--runs", type=int, default=10_000)
    parser.add_argument("--moments", type=int, default=16)
    arguments = parser.parse_args()
    hashes = set()
    for way in ("program", "threads", "dask"):
        for cores in (1, 2):
            with tempfile.TemporaryDirectory() as folder:
                path = Path(folder, "runs.jsonl")
                seconds = measure(arguments, way, cores, path)
                records = path.read_bytes()
            hashes.add(hashlib.sha256(records).digest())
            count = records.count(b"\n")
            print(f"{way:8} {cores} cores: {count} runs, {count / seconds:6.0f} per second")
    if len(hashes) > 1:
        sys.exit("the results differ")


if __name__ == "__main__":
    main()
