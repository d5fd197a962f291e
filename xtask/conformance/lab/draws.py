"""Random values for the flags of services and the keys of stack files."""

import random
from collections.abc import Mapping, Sequence
from typing import TypeVar

T = TypeVar("T")
Words = Sequence[object]


class Draws(random.Random):
    """The random numbers of one run. Recorded seeds depend on the order of all draws."""

    is_crowded = False
    """Whether so many tasks run that more would slow the guest down."""

    def chance(self, probability: float) -> bool:
        return self.random() < probability

    def one(self, *options: T) -> T:
        return self.choice(options)

    def weighted(self, weights: Mapping[T, float]) -> T:
        return self.choices(list(weights), list(weights.values()))[0]

    def maybe(self, probability: float, flag: str) -> list[str]:
        return [flag] if self.chance(probability) else []

    def labels(self) -> dict[str, str]:
        labels = {}
        if self.chance(0.85):
            labels["zone"] = self.choice("aabbc")
        if self.chance(0.4):
            labels["disk"] = "ssd"
        return labels

    def replicas(self) -> int:
        return self.one(1, 1, 2) if self.is_crowded else self.one(1, 1, 2, 2, 2, 3, 3, 4, 5)

    def wait_flag(self) -> str:
        return "-q" if self.chance(0.06) else "-d"

    def image(self) -> str:
        return self.weighted(
            {"web:1": 5, "web:2": 5, "web:3": 4, "crash:1": 2, "late:1": 1, "nope:1": 2.5, "batch:1": 0.4}
        )

    def constraint(self) -> str:
        roles = ["role==worker", "role==worker", "role==manager"]
        labels = ["labels." + it for it in ("zone==a", "zone!=a", "zone==b", "disk==ssd", "disk!=ssd")]
        hosts = ["hostname==node2", "hostname!=node1", "hostname==node4"]
        return "node." + self.one(*roles, *labels, *hosts, "platform.os==linux")

    def port(self) -> str:
        port = self.one(8080, 8080, 8081, 8082, 9000)
        host = f"mode=host,published={port},target=80"
        return self.weighted(
            {f"{port}:80": 4, host: 4, "80": 1, f"{port}:53/udp": 0.5, "mode=host,target=81": 0.5}
        )

    def mount(self) -> str:
        return self.weighted(
            {
                "type=volume,src=data,dst=/data": 4,
                "type=tmpfs,dst=/scratch": 1,
                "type=bind,src=/usr/share,dst=/host,ro": 1,
                "type=bind,src=/srv/absent,dst=/host": 1,
            }
        )

    def health(self) -> Words:
        if self.chance(0.4):
            return flags(
                "health", {"cmd": "exit 1", "interval": self.one("3s", "6s"), "retries": self.one(1, 2)}
            )

        # A check that passes is rare after the start, because each one costs the guest time.
        start = {"start-period": "20s", "start-interval": self.one("1s", "6s")}
        return flags("health", {"cmd": "true", "interval": "5m"} | start)

    def reservation(self) -> Words:
        cpu = ["--reserve-cpu", self.one(0.25, 0.4, 0.6, 1)]
        memory: list[object] = ["--reserve-memory", self.one("512M", "1500M", "2G", "3G", "8G")]
        return self.one(cpu, memory)

    def policy(self, kind: str) -> dict[str, object]:
        """Draws the settings of an `update`, a `rollback` or a `restart`."""
        # For each key, the probability that it is set and the values to draw from.
        options: dict[str, tuple[float, Words]]
        if kind == "restart":
            options = {
                "condition": (0.5, ["none", "on-failure", "on-failure", "any"]),
                "max-attempts": (0.5, [1, 1, 2]),
                "delay": (0.5, ["2s", "8s", "15s"]),
                "window": (0.12, ["10s", "10m"]),
            }
        else:
            rollbacks = ["rollback", "rollback"] if kind == "update" else []
            options = {
                "parallelism": (0.4, [0, 1, 2, 2, 3]),
                "delay": (0.4, ["1s", "3s", "8s"]),
                "order": (0.4, ["start-first", "start-first", "stop-first"]),
                "monitor": (0.4, ["3s", "12s", "20s"]),
                "max-failure-ratio": (0.15, [0.3, 0.5, 1]),
                "failure-action": (0.4, [*rollbacks, "continue", "pause"]),
            }

        settings = {}
        for key, (probability, values) in options.items():
            if self.chance(probability):
                settings[key] = self.choice(values)
        return settings

    def policy_flags(self, kind: str) -> Words:
        return flags(kind, self.policy(kind))


def flags(prefix: str, settings: Mapping[str, object]) -> Words:
    words: list[object] = []
    for key, value in settings.items():
        words += [f"--{prefix}-{key}", value]
    return words
