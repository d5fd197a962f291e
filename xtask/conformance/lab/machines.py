"""The machines of the swarm: engines in namespaces of the guest, with their power and their network."""

import json
import os
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from world import ADDRESSES, IMAGES, Json

LAB = Path("/lab")
COMMAND_SECONDS_MAX = 30
READY_POLLS_MAX = 180
READY_POLL_SECONDS = 0.5


def wait_for(condition: Callable[[], object]) -> None:
    for _ in range(READY_POLLS_MAX):
        with suppress(OSError):
            if condition():
                return
        time.sleep(READY_POLL_SECONDS)
    raise TimeoutError("the swarm did not get ready")


class Machine:
    def __init__(self, name: str) -> None:
        """Boots a machine whose disk has only the images."""
        self.name = name
        self.folder = LAB / name
        self.has_power = False
        self.has_engine = False
        self.is_partitioned = False

        shutil.rmtree(self.folder, ignore_errors=True)
        self.start()
        self._import_images()

    def _import_images(self) -> None:
        for image, end in IMAGES.items():
            if end:
                seconds, exit_code = end
                script = f"sleep {seconds} & wait; exit {exit_code}"
            else:
                script = "sleep 1000000 & wait"
            command = json.dumps(["/bin/sh", "-c", f'trap "exit 0" TERM; {script}'])
            query = urlencode({"fromSrc": "-", "repo": image, "changes": f"CMD {command}"})
            self._request("POST", f"/images/create?{query}", (LAB / "image.tar").read_bytes())

    def start(self) -> None:
        """Starts the engine, and boots the machine for that if it has no power."""
        if self.has_power:
            (self.folder / "start").write_text("\n")
        else:
            subprocess.run(
                ["bash", "/share/node.sh", self.name, ADDRESSES[self.name], self._bridge()], check=True
            )
        self.has_power = self.has_engine = True
        wait_for(self.swarm_state)

    def power_off(self) -> None:
        if self.has_power:
            # The cable goes first, or the guest's kernel would close the connections for the peers.
            subprocess.run(["ip", "link", "set", self.name, "nomaster"], check=True)
            os.kill(self._init_pid(), signal.SIGKILL)
            time.sleep(0.2)
        self.has_power = self.has_engine = False

    def stop_engine(self) -> None:
        pid_file = Path(f"/proc/{self._init_pid()}/root/run/docker.pid")
        subprocess.run(
            ["nsenter", "-t", str(self._init_pid()), "-p", "kill", pid_file.read_text()], check=True
        )
        self.has_engine = False
        wait_for(lambda: not pid_file.exists())

    def set_partitioned(self, is_partitioned: bool) -> None:
        self.is_partitioned = is_partitioned
        if self.has_power:
            subprocess.run(["ip", "link", "set", self.name, "master", self._bridge()], check=True)

    def is_member(self) -> bool:
        return self.has_engine and (self.folder / "data/swarm/certificates/swarm-node.crt").exists()

    def swarm_state(self) -> str:
        """Returns the header `Swarm`, such as `active/manager`, which needs no quorum."""
        head, _ = self._request("HEAD", "/_ping")
        _, _, from_value = head.partition("Swarm: ")
        return from_value.split()[0]

    def get(self, route: str, timeout: float = 60) -> Any:
        _, body = self._request("GET", f"/v1.50/{route}", timeout=timeout)
        return json.loads(body)

    def post(self, route: str, body: Json) -> None:
        self._request("POST", f"/v1.50/{route}", json.dumps(body).encode())

    def type_line(self, line: str) -> Json:
        """Runs a command. One that takes too long is killed, and has no exit code."""
        variables = {"DOCKER_HOST": f"unix://{self.folder}/sock", "GOGC": "off", "HOME": str(LAB / "home")}
        process = subprocess.Popen(
            ["sh", "-c", line],
            cwd=LAB / "home",
            env=os.environ | variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

        code = None
        try:
            stdout, stderr = process.communicate(timeout=COMMAND_SECONDS_MAX)
            code = process.returncode
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            stdout, stderr = process.communicate()
        return {"exit": code, "stdout": stdout, "stderr": stderr}

    def _init_pid(self) -> int:
        return int((self.folder / "init").read_text())

    def _bridge(self) -> str:
        return "br1" if self.is_partitioned else "br0"

    def _request(self, method: str, path: str, body: bytes = b"", timeout: float = 60) -> tuple[str, bytes]:
        """Returns the head and the body of the engine's answer. Raises OSError unless it is a success."""
        # In the emulator, `http.client` takes as long as the engine does.
        headers = f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n"
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(timeout)
            connection.connect(str(self.folder / "sock"))
            connection.sendall(f"{method} {path} HTTP/1.0\r\n{headers}\r\n".encode() + body)
            head, _, data = connection.makefile("rb").read().partition(b"\r\n\r\n")

        if not head.startswith(b"HTTP/1.0 2"):
            raise OSError(path, data)
        return head.decode(), data
