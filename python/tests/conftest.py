"""A scenario with a stack file, and the program of the wheel."""

import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from docker_swarmlab import Lab

SCENARIO = """\
title: <Shop>
cluster: {managers: 1, workers: 2}
environment: {REPLICAS: 2, TAG: 1}
steps:
- run: docker stack deploy --detach -c shop.yml shop
expect:
- {always: {from: 5s}, service: shop_web, serving: {at_least: 2}}
"""
STACK = """\
services:
  web:
    image: nginx:${TAG:-1}
    deploy:
      replicas: ${REPLICAS:-3}
"""
Program = Callable[[str], str]


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "scenario.yaml").write_text(SCENARIO)
    (tmp_path / "shop.yml").write_text(STACK)
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def lab() -> Lab:
    return Lab.load("scenario.yaml")


@pytest.fixture
def program() -> Program:
    def run(line: str) -> str:
        command = [sys.executable, "-m", "docker_swarmlab", *line.split()]
        done = subprocess.run(command, capture_output=True, encoding="utf-8")
        assert done.returncode in (0, 1), done.stderr
        return done.stdout

    return run
