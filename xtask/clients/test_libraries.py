"""Runs the programs that use bollard and dockerode. `cargo xtask test --only clients` builds them."""

import shlex
from pathlib import Path

from served import HERE, PROGRAM, Served


def test_bollard(served: Served) -> None:
    served.run(shlex.quote(str(Path(PROGRAM).parents[1] / "clients/debug/bollard-client")))


def test_dockerode(served: Served) -> None:
    served.run(shlex.join(["node", str(HERE / "dockerode/build/work.js")]))
