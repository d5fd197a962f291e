"""A cluster of several processes on loopback."""

import os
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest
from distributed import Client, LocalCluster

from docker_swarmlab import Lab, ScenarioError, Search, SequenceSearch, check, dask, search, sweep


@pytest.fixture(scope="module")
def client() -> Iterator[Client]:
    # Without a dashboard, the scheduler still opens a port for HTTP.
    http = {"dashboard": False, "dashboard_address": "127.0.0.1:0"}
    with (
        LocalCluster(
            n_workers=2,
            threads_per_worker=1,
            host="127.0.0.1",
            dashboard_address=None,
            scheduler_kwargs=http,
        ) as cluster,
        Client(cluster) as client,
    ):
        yield client


def test_workers_need_no_files(lab: Lab, client: Client) -> None:
    Path("shop.yml").unlink()
    pairs = Search(faults=2, moments=1, runs=30)
    findings = dask.check(lab, pairs, client=client)
    assert findings.runs[2] > 0
    assert findings.data() == check(lab, pairs, jobs=1).data()
    limits = SequenceSearch(2, remedies=False)
    assert dask.search(lab, limits, client=client).data() == search(lab, limits, jobs=1).data()


def test_errors_reach_the_client(lab: Lab, client: Client) -> None:
    with pytest.raises(ScenarioError, match="workers=many"):
        dask.sweep(lab, {"cluster.workers": [2, "many"]}, client=client)


def test_a_killed_worker_changes_nothing(lab: Lab, client: Client) -> None:
    pids = client.run(os.getpid)
    killed: list[str] = []

    def kill(done: int, total: int) -> None:
        busy = [worker for worker, tasks in client.processing().items() if tasks]
        if busy and not killed and 10 <= done < total:
            os.kill(pids[busy[0]], signal.SIGKILL)
            killed.append(busy[0])

    vary = {"REPLICAS": [1, 2, 3]}
    spread = dask.sweep(lab, vary, seeds=30, client=client, resume="dask.jsonl", progress=kill)
    single = sweep(lab, vary, seeds=30, jobs=1, resume="single.jsonl")
    assert killed
    assert Path("dask.jsonl").read_bytes() == Path("single.jsonl").read_bytes()
    assert spread.to_dict() == single.to_dict()
