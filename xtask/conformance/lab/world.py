"""What every random run starts from, and what the generator sees of the swarm."""

from dataclasses import dataclass
from typing import Any

Json = dict[str, Any]

NODES = [f"node{number}" for number in range(1, 6)]
ADDRESSES = {name: f"10.99.0.{number}" for number, name in enumerate(NODES, 11)}
OBJECTS = {"networks": ["front", "back"], "secrets": ["key1", "key2"], "configs": ["conf1", "conf2"]}
# The process of an image exits after so many seconds with this code, or else runs until SIGTERM.
IMAGES = {"web:1": None, "web:2": None, "web:3": None, "crash:1": (2, 1), "late:1": (7, 1), "batch:1": (2, 0)}


@dataclass
class View:
    """The swarm between two steps."""

    at: str | None
    """The manager that answered."""
    lists: dict[str, list[Json]]
    """That manager's answers by route, such as `nodes`. They are empty without a quorum."""
    containers: dict[str, list[str]]
    """The names of the running containers, by machine."""
    members: list[str]
    """All machines but those whose engine says that it is in no swarm."""
    managers: list[str]
    """The managers that are running."""
    off: list[str]
    """The machines without a running engine."""
    partitioned: list[str]
    looping: list[str]
    """The services that were still changing."""

    @property
    def services(self) -> dict[str, Json]:
        return {service["Spec"]["Name"]: service for service in self.lists["services"]}
