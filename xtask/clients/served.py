"""`swarmlab serve` for one test."""

import os
import pty
import re
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

import docker

T = TypeVar("T")
HERE = Path(__file__).parent
PROGRAM = os.environ.get("SWARMLAB", str(HERE.parents[1] / "target/debug/swarmlab"))
NODES = ["swarm-manager", "swarm-worker1", "swarm-worker2"]


def eventually(look: Callable[[], T | None]) -> T:
    """Polls until the result is true. The timeout of the test ends it otherwise."""
    while not (result := look()):
        time.sleep(0.02)
    return result


class Served:
    """A swarm on free loopback ports: that of a scenario, or a manager and two workers."""

    def __init__(self, folder: Path, *scenario: str) -> None:
        self.folder = folder
        self.log = folder / "serve.log"
        with self.log.open("w") as log:
            command = [PROGRAM, "serve", "--port", "0", "--speed", "50", *scenario]
            # The server takes commands only from a terminal.
            self.terminal, server_end = pty.openpty()
            stdin = server_end if scenario else subprocess.DEVNULL
            self.process = subprocess.Popen(command, cwd=folder, stdin=stdin, stdout=log)
            os.close(server_end)

    def __enter__(self) -> "Served":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        os.close(self.terminal)

    def type(self, line: str) -> None:
        """Types a line at the server's console, such as `crash worker1`."""
        os.write(self.terminal, f"{line}\n".encode())

    def printed(self, pattern: str) -> str:
        """Waits for a line of the server, and returns the group of the pattern."""

        def look() -> re.Match[str] | None:
            assert self.process.poll() is None, "the server has ended"
            return re.search(pattern, self.log.read_text(), re.MULTILINE)

        return eventually(look)[1]

    def host(self, node: str = NODES[0]) -> str:
        return self.printed(rf"^{node} +DOCKER_HOST=(tcp://127\.0\.0\.1:\d+)\n")

    def url(self, port: int) -> str:
        """Where a published port is bound."""
        return self.printed(rf":{port}  (http://127\.0\.0\.1:\d+)\s")

    def client(self, node: str = NODES[0]) -> docker.DockerClient:
        return docker.DockerClient(base_url=self.host(node))

    def environment(self, node: str = NODES[0]) -> dict[str, str]:
        """Variables for a client program, without the user's contexts and proxies."""
        return {"PATH": os.environ["PATH"], "HOME": str(self.folder), "DOCKER_HOST": self.host(node)}

    def run(self, line: str, node: str = NODES[0], code: int = 0) -> str:
        """Runs a shell command whose docker client talks to a node. Returns both output streams."""
        run = subprocess.run(
            line,
            shell=True,
            cwd=self.folder,
            env=self.environment(node),
            capture_output=True,
            text=True,
            input="",
        )
        assert run.returncode == code, f"{line}\n{run.stdout}{run.stderr}"
        return run.stdout + run.stderr
