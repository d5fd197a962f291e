"""Fixtures."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from docker.models.containers import Container

from served import Served, eventually

os.environ["no_proxy"] = "127.0.0.1"


@pytest.fixture
def served(tmp_path: Path) -> Iterator[Served]:
    with Served(tmp_path) as server:
        yield server


@pytest.fixture
def nginx(served: Served) -> Container:
    """The container of a task on the manager."""
    client = served.client()
    client.services.create("nginx", name="site", constraints=["node.role==manager"])
    return eventually(client.containers.list)[0]
