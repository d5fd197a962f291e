"""The machines of a served swarm, as the script of `maintain` meets them.

Each call of `docker` and of a hook is told to the test, which answers what to do. Time passes with these
calls, for the script and the machines, so a reboot takes as many of them on a slow computer as on a fast one.
"""

import contextlib
import os
import re
import select
import shlex
import shutil
import signal
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import docker

from served import PROGRAM, Served, eventually

SECONDS_PER_CALL = 10
CALLS_PER_REBOOT = 6
ASK = """#!/bin/sh
mkfifo "$CALLS.$$"
printf '%s\\n' "$$ ${0##*/} ${NODE:--} ${ADDRESS:--} $*" >"$CALLS"
read -r reply <"$CALLS.$$"
eval "$reply"
"""
DATE = """#!/bin/sh
if [ "$1" = +%s ]; then wc -c <"$HOME/clock"; else echo today; fi
"""
# Once the file `lines` is there, bash runs that many more commands.
COUNTDOWN = """set -T
trap 'if [ -s "$HOME/lines" ] && ((++count > $(<"$HOME/lines"))); then kill -9 0; fi' DEBUG
"""


@dataclass
class Call:
    """A call of `docker`, or of the hook `restart`, `boot` or `unlock`."""

    program: str
    node: str
    address: str
    arguments: str


@dataclass
class Ending:
    code: int
    printed: str


class Machines:
    def __init__(self, served: Served, entry: str) -> None:
        """The script's `docker` talks to the manager `entry`."""
        self.served, self.folder, self.entry = served, served.folder, entry
        self.docker = shlex.quote(shutil.which("docker") or "docker")
        self.nodes = {it["Description"]["Hostname"]: it for it in self.api(entry).nodes()}
        self.managers = sorted(name for name, it in self.nodes.items() if "ManagerStatus" in it)
        self.key = self.api(entry).get_unlock_key()["UnlockKey"]
        self.boots = dict.fromkeys(self.nodes, 0)
        self.away: set[str] = set()
        self.due: list[tuple[int, Callable[[], None]]] = []
        self.calls = self.marks = self.starts = 0
        self.printed = ""
        (self.folder / "bin").mkdir()
        for name in ["docker", "restart", "boot", "unlock", "date"]:
            (self.folder / "bin" / name).write_text(DATE if name == "date" else ASK)
            (self.folder / "bin" / name).chmod(0o755)
        (self.folder / "countdown").write_text(COUNTDOWN)
        (self.folder / "clock").touch()

    def api(self, node: str) -> Any:
        return docker.APIClient(self.served.host(node), version="1.50")

    def rehearse(self, *order: str) -> None:
        line = f"{PROGRAM} maintain --from-docker --order {','.join(order)} --script maintain.sh"
        self.served.run(f"{line}; test -s maintain.sh", self.entry)

    def do(self, *lines: str) -> None:
        """Types at the console, and waits until that is done: `seed` prints a number."""
        for line in [*lines, "seed"]:
            self.served.type(line)
        self.marks += 1
        eventually(lambda: len(re.findall(r"(?m)^\d+$", self.served.log.read_text())) >= self.marks)

    def crash(self, node: str) -> None:
        self.away.add(node)
        self.do(f"crash {node}")

    def cut_off(self, node: str) -> None:
        self.away.add(node)
        self.do(f"partition {node}")

    def recover(self, node: str) -> None:
        self.away.discard(node)
        self.boots[node] += 1
        self.do(f"recover {node}", "tick 2s")

    def reboot(self, node: str, delay: int = 0) -> None:
        """The machine goes off after `delay` further calls."""
        boot = self.boots[node]

        def unless_booted(step: Callable[[str], None]) -> Callable[[], None]:
            return lambda: step(node) if self.boots[node] == boot else None

        self.due.append((self.calls + delay, unless_booted(self.crash)))
        self.due.append((self.calls + delay + CALLS_PER_REBOOT, unless_booted(self.recover)))

    def state(self, node: str) -> str:
        """As in `docker info`, or `off`."""
        try:
            return str(self.api(node).info()["Swarm"]["LocalNodeState"])
        except docker.errors.APIError:
            return "off"

    def unlock(self, node: str) -> None:
        if self.state(node) == "locked":
            self.api(node).unlock_swarm(self.key)

    def repair(self) -> None:
        while self.due:
            self.advance()
        self.do("heal")
        self.away.clear()
        for node in self.nodes:
            if self.state(node) == "off":
                self.recover(node)
            self.unlock(node)
        self.do("tick 2m")

    def advance(self) -> None:
        self.calls += 1
        with (self.folder / "clock").open("a") as clock:
            clock.write("." * SECONDS_PER_CALL)
        self.served.type(f"tick {SECONDS_PER_CALL}s")
        due = [step for at, step in self.due if at < self.calls]
        self.due = [it for it in self.due if it[0] >= self.calls]
        for step in due:
            step()

    def usual(self, call: Call) -> str:
        """What a call does when nothing goes wrong, as a line for the shell."""
        match call.program:
            case "docker":
                return f'exec {self.docker} "$@"'
            case _ if call.node in self.away:
                return "echo 'ssh: connect to host: No route to host' >&2; exit 255"
            case "boot":
                return f"echo boot-{self.boots[call.node]}"
            case "unlock":
                self.unlock(call.node)
            case _:
                self.reboot(call.node)
        return ""

    def start(self, shell: str, reply: Callable[[Call], str | None], **variables: str) -> Ending:
        """Runs the script until all its processes have ended. `reply` may replace what a call does."""
        self.starts += 1
        self.printed = ""
        path = self.folder / f"calls{self.starts}"
        os.mkfifo(path)
        (self.folder / "lines").unlink(missing_ok=True)
        environment = self.served.environment(self.entry) | {
            "PATH": f"{self.folder / 'bin'}:{os.environ['PATH']}",
            "CALLS": str(path),
            "TMPDIR": str(self.folder),
            "BASH_ENV": str(self.folder / "countdown"),
            "REBOOT": "restart",
            "UNLOCK": "unlock",
            "POLL": "0",
        }
        with contextlib.ExitStack() as stack:
            calls = stack.enter_context(open(path, "rb+", buffering=0))
            self.script = subprocess.Popen(
                [*shell.split(), "maintain.sh"],
                cwd=self.folder,
                env=environment | variables,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
            stack.callback(self.end_script)
            assert self.script.stdout
            output = stack.enter_context(self.script.stdout)
            while True:
                if output in select.select([output, calls], [], [])[0]:
                    if not (more := os.read(output.fileno(), 1 << 16)):
                        return Ending(self.script.wait(), self.printed)
                    self.printed += more.decode()
                    print(more.decode(), end="")
                    continue
                pid, *words = calls.readline().decode().rstrip("\n").split(" ", 4)
                call = Call(*words)
                self.advance()
                line = reply(call)
                # It stays open, since the caller may open its end later.
                answer = stack.enter_context(open(f"{path}.{pid}", "rb+", buffering=0))
                answer.write(f"{self.usual(call) if line is None else line}\n".encode())

    def end_script(self) -> None:
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(self.script.pid, signal.SIGKILL)
        self.script.wait()
