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
from pathlib import Path
from typing import IO, Any

import docker

from served import PROGRAM, Served, eventually

SECONDS_PER_CALL = 10
CALLS_PER_REBOOT = 6
# Stands in for `docker` and the hooks: writes the call to the pipe `$CALLS`, and runs the reply.
ASK = """#!/bin/sh
mkfifo "$CALLS.$$"
printf '%s\\n' "$$ ${0##*/} ${NODE:--} ${ADDRESS:--} $*" >"$CALLS"
read -r reply <"$CALLS.$$"
eval "$reply"
"""
# Stands in for `date`: the file `clock` has a byte for each second that has passed.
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
        self.served = served
        self.folder = served.folder
        self.entry = entry
        self.docker = shlex.quote(shutil.which("docker") or "docker")

        self.nodes = {node["Description"]["Hostname"]: node for node in self.api(entry).nodes()}
        self.managers = sorted(name for name, node in self.nodes.items() if "ManagerStatus" in node)
        self.key = self.api(entry).get_unlock_key()["UnlockKey"]

        self.boots = dict.fromkeys(self.nodes, 0)
        self.away: set[str] = set()
        # Steps to take once the number of calls has passed theirs.
        self.due: list[tuple[int, Callable[[], None]]] = []
        self.calls = 0
        # How often `do` has typed `seed`.
        self.marks = 0
        self.starts = 0
        self.printed = ""

        self._write_stand_ins()

    def _write_stand_ins(self) -> None:
        (self.folder / "bin").mkdir()
        for name in ["docker", "restart", "boot", "unlock", "date"]:
            program = self.folder / "bin" / name
            program.write_text(DATE if name == "date" else ASK)
            program.chmod(0o755)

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
        """The node's state in the swarm as `docker info` shows it, or `off`."""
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
        """Lets the time of one call pass, and takes the steps that are due."""
        self.calls += 1
        with (self.folder / "clock").open("a") as clock:
            clock.write("." * SECONDS_PER_CALL)
        self.served.type(f"tick {SECONDS_PER_CALL}s")

        due = [step for at, step in self.due if at < self.calls]
        self.due = [(at, step) for at, step in self.due if at >= self.calls]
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
        pipe = self.folder / f"calls{self.starts}"
        os.mkfifo(pipe)
        (self.folder / "lines").unlink(missing_ok=True)
        environment = self._environment(pipe) | variables

        with contextlib.ExitStack() as stack:
            calls = stack.enter_context(open(pipe, "rb+", buffering=0))
            self.script = subprocess.Popen(
                [*shell.split(), "maintain.sh"],
                cwd=self.folder,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
            stack.callback(self.end_script)
            assert self.script.stdout
            output = stack.enter_context(self.script.stdout)

            while True:
                readable, _, _ = select.select([output, calls], [], [])
                if output in readable:
                    if not self._read_output(output):
                        return Ending(self.script.wait(), self.printed)
                    continue

                # The line is the one that `ASK` prints.
                pid, *words = calls.readline().decode().rstrip("\n").split(" ", 4)
                call = Call(*words)
                self.advance()
                line = reply(call)

                # The pipe for the answer stays open, since the caller may open its end later.
                answer = stack.enter_context(open(f"{pipe}.{pid}", "rb+", buffering=0))
                if line is None:
                    line = self.usual(call)
                answer.write(f"{line}\n".encode())

    def _environment(self, pipe: Path) -> dict[str, str]:
        """The variables that make the script use the stand-ins, which report to `pipe`."""
        return self.served.environment(self.entry) | {
            "PATH": f"{self.folder / 'bin'}:{os.environ['PATH']}",
            "CALLS": str(pipe),
            "TMPDIR": str(self.folder),
            "BASH_ENV": str(self.folder / "countdown"),
            "REBOOT": "restart",
            "UNLOCK": "unlock",
            "POLL": "0",
        }

    def _read_output(self, output: IO[bytes]) -> bool:
        """Keeps and shows what the script has printed. Returns false at the end of its output."""
        text = os.read(output.fileno(), 1 << 16).decode()
        self.printed += text
        print(text, end="")
        return bool(text)

    def end_script(self) -> None:
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(self.script.pid, signal.SIGKILL)
        self.script.wait()
