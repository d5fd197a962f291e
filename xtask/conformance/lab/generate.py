"""Chooses the steps of a random run. Each depends only on the seed and on what the swarm shows."""

import shlex
from collections.abc import Callable

import services
from draws import Draws
from stack import Stack
from world import ADDRESSES, NODES, Json, View

SERVICE_NAMES = ["web", "api", "db", "agent", "cron"]
# From this many running tasks on, services get fewer replicas.
CROWDED_TASK_COUNT = 7


class Run:
    """The cluster of a run, and what the generator keeps from one step to the next."""

    def __init__(self, seed: int) -> None:
        self.draw = draw = Draws(seed)
        self.length = draw.randint(10, 16)
        self.names = NODES[: draw.one(4, 4, 4, 5)]
        manager_count = draw.one(1, 1, 3, 3, 3, 2)
        self.nodes: list[Json] = [
            {"name": name, "role": "manager" if index < manager_count else "worker", "labels": draw.labels()}
            for index, name in enumerate(self.names)
        ]
        self.stack = Stack(draw)
        # Left to the weights alone, many runs would have neither a partition nor a lost quorum.
        self.outage_at = draw.randint(3, 7)

    def step(self, number: int, view: View) -> Json | None:
        """Returns the step with a number from 1, or None if no repair can bring the quorum back."""
        running_count = sum(task["Status"]["State"] == "running" for task in view.lists["tasks"])
        self.draw.is_crowded = running_count >= CROWDED_TASK_COUNT
        return _Step(self, view).choose(number)


class _Step:
    """Each kind of step has a method, which returns None if the swarm offers nothing to apply it to."""

    def __init__(self, run: Run, view: View) -> None:
        self.run = run
        self.view = view
        self.draw = run.draw
        self.manager = self.draw.choice(view.managers) if view.managers else ""
        self.outside = [it for it in run.names if it not in view.members + view.off]
        self.nodes = sorted(view.lists["nodes"], key=_hostname)
        self.down = [_hostname(it) for it in self.nodes if it["Status"]["State"] == "down"]

    def choose(self, number: int) -> Json | None:
        view = self.view
        draw = self.draw
        if not view.at:
            return self._without_quorum()
        if number == self.run.outage_at and not view.partitioned:
            return self.partition() if draw.chance(0.65) else self.lose_quorum()
        if view.looping and draw.chance(0.6):
            return self.end_loop(draw.choice(view.looping))

        while True:
            make_step = draw.weighted(self._weights())
            if step := make_step():
                return step

    def _without_quorum(self) -> Json | None:
        """Tries a command or repairs something. Returns None if nothing is left to repair."""
        if self.manager and self.draw.chance(0.3):
            return self._docker("service ls")
        if self.view.partitioned:
            return self.heal()
        return self.recover() if self.view.off else None

    def _weights(self) -> dict[Callable[[], Json | None], float]:
        view = self.view
        has_stack = bool(self.run.stack.services)
        if not view.services:
            return {self.create: 10, self.deploy: 9 if has_stack else 5}

        return {
            self.create: {1: 30, 2: 10, 3: 10}.get(len(view.services), 1),
            self.deploy: 9 if has_stack else 5,
            self.update: 26,
            self.scale: 7,
            self.rollback: 5,
            lambda: self._docker("service rm", self._service()): 2,
            self.availability: 9,
            self.label: 5,
            self.role: 4,
            self.end_container: 5,
            self.fail: 0 if len(view.off) > 1 else 7,
            self.leave: 2.5,
            self.toggle_object: 2.5,
            self.mistake: 6,
            lambda: self._docker("swarm update --task-history-limit", self.draw.one(0, 1, 2)): 0.7,
            self.recover: 16 if view.off else 0,
            self.join: 22 if self.outside else 0,
            self.remove_node: 6 if self.down else 0,
            lambda: self._docker("stack rm shop"): 1.5 if has_stack else 0,
            self.partition: 0 if view.partitioned else 4,
            self.heal: 50 if view.partitioned else 0,
            self.lose_quorum: 0 if view.partitioned or view.off else 2,
        }

    def _docker(self, text: str, *words: object, on: str = "") -> Json:
        """Returns a step that runs a command, by default on the manager. Only `words` are quoted."""
        quoted = (shlex.quote(str(it)) for it in words)
        return {"on": on or self.manager, "run": " ".join(["docker", text, *quoted])}

    def _service(self) -> str:
        return self.draw.choice(sorted(self.view.services))

    def _node(self) -> str:
        return self.draw.choice(self.run.names)

    def create(self) -> Json | None:
        free = [it for it in SERVICE_NAMES if it not in self.view.services]
        return self._docker("service create", *services.create(self.draw, free)) if free else None

    def update(self) -> Json:
        spec = self.view.services[self._service()]["Spec"]
        return self._docker("service update", *services.update(self.draw, spec, self.view.lists["networks"]))

    def deploy(self) -> Json:
        self.run.stack.change()
        prune = self.draw.maybe(0.5, "--prune")
        step = self._docker("stack deploy -d --resolve-image never", *prune, "-c", "shop.yml", "shop")
        return step | {"files": self.run.stack.files()}

    def scale(self) -> Json | None:
        draw = self.draw
        names = [
            name
            for name, service in sorted(self.view.services.items())
            if "Replicated" in service["Spec"]["Mode"] or draw.chance(0.3)
        ]
        if not names:
            return None

        scales_two = len(names) > 1 and draw.chance(0.2)
        picked = draw.sample(names, 2 if scales_two else 1)
        counts = [f"{name}={0 if draw.chance(0.12) else draw.replicas()}" for name in picked]
        return self._docker("service scale -d", *counts)

    def rollback(self) -> Json | None:
        name = self._service()
        if not self.view.services[name].get("PreviousSpec") and not self.draw.chance(0.15):
            return None
        verb = self.draw.one("rollback", "rollback", "update --rollback")
        return self._docker(f"service {verb}", self.draw.wait_flag(), name)

    def end_loop(self, name: str) -> Json:
        """A restart loop keeps the guest busy, so most are ended soon."""
        service = self.view.services[name]
        if service.get("PreviousSpec") and self.draw.chance(0.5):
            return self._docker("service rollback -d", name)
        if self.draw.chance(0.4):
            return self._docker("service rm", name)

        is_job = any("Job" in mode for mode in service["Spec"]["Mode"])
        image = "batch:1" if is_job else "web:2"
        return self._docker(
            f"service update -d --no-resolve-image --image {image} --no-healthcheck --args", "", name
        )

    def availability(self) -> Json:
        inactive = [_hostname(it) for it in self.nodes if it["Spec"]["Availability"] != "active"]
        if inactive and self.draw.chance(0.6):
            return self._docker("node update --availability active", self.draw.choice(inactive))
        availability = self.draw.one("drain", "drain", "drain", "pause")
        return self._docker("node update --availability", availability, self._node())

    def label(self) -> Json:
        zones = [f"add zone={self.draw.choice(it)}" for it in ("abc", "ab")]
        change = self.draw.one(*zones, "add disk=ssd", "rm zone", "rm disk")
        return self._docker(f"node update --label-{change}", self._node())

    def role(self) -> Json:
        node = self.draw.choice(self.nodes)
        demotes = node["Spec"]["Role"] == "manager"
        # Now and then, ask for the role that the node already has.
        if self.draw.chance(0.08):
            demotes = not demotes
        return self._docker("node demote" if demotes else "node promote", _hostname(node))

    def end_container(self) -> Json | None:
        running = sorted((node, name) for node, names in self.view.containers.items() for name in names)
        if not running:
            return None

        node, name = self.draw.choice(running)
        service, slot = name.split(".")[:2]
        # A task of a global service has the ID of its node in place of a slot.
        prefix = f"{service}.{slot}" if slot.isdigit() else f"{service}."
        verb = self.draw.one("kill", "kill", "stop", "rm -f")
        return self._docker(f"{verb} $(docker ps -q -f name={prefix})", on=node)

    def fail(self) -> Json | None:
        node = self._node()
        running = self.view.managers
        manager_count = sum(it["Spec"]["Role"] == "manager" for it in self.nodes)
        costs_quorum = node in running and (len(running) - 1) * 2 <= manager_count
        if node in self.view.off or (costs_quorum and self.draw.chance(0.6)):
            return None

        fault = self.draw.weighted({"crash": 5, "stop_engine": 2, "restart_engine": 2.5, "reboot": 1})
        return {fault: node}

    def recover(self) -> Json:
        return {"recover": self.draw.choice(sorted(self.view.off))}

    def partition(self) -> Json:
        return {"partition": sorted(self.draw.sample(self.run.names, self.draw.one(1, 1, 2)))}

    def heal(self) -> Json:
        return {"heal": True}

    def lose_quorum(self) -> Json:
        managers = self.view.managers
        return {"crash_all": sorted(self.draw.sample(managers, (len(managers) + 1) // 2))}

    def leave(self) -> Json | None:
        node = self._node()
        if node not in self.view.members or node in self.view.off:
            return None
        force = self.draw.maybe(0.5, "--force") if len(self.view.managers) > 2 else []
        return self._docker("swarm leave", *force, on=node)

    def join(self) -> Json:
        node = self.draw.choice(self.outside)
        role = self.draw.one("worker", "worker", "manager")
        return self._docker(f"swarm join --token {{token:{role}}} {ADDRESSES[self.manager]}:2377", on=node)

    def remove_node(self) -> Json:
        return self._docker("node rm", *self.draw.maybe(0.3, "--force"), self.draw.choice(self.down))

    def toggle_object(self) -> Json:
        kind, name = self.draw.one(
            "network front", "network back", "secret key1", "secret key2", "config conf1"
        ).split()

        removes = any(it.get("Spec", it)["Name"] == name for it in self.view.lists[kind + "s"])
        # Now and then, remove an object that is missing, or create one that exists.
        if self.draw.chance(0.15):
            removes = not removes

        if removes:
            return self._docker(f"{kind} rm", name)
        if kind == "network":
            return self._docker("network create -d overlay", name)
        return {"on": self.manager, "run": f"echo new | docker {kind} create {name} -"}

    def mistake(self) -> Json:
        """Returns a command that is typed on a worker, or one that is likely to be refused."""
        name = self._service()
        view = self.view
        workers = sorted(set(view.members) - set(view.managers + view.off))
        if workers and self.draw.chance(0.12):
            line = self.draw.one(f"service scale -d {name}=2", "node ls", "swarm init")
            return self._docker(line, on=self.draw.choice(workers))

        create = "service create -d --no-resolve-image"
        update = "service update -d --no-resolve-image"
        line = self.draw.one(
            f"{create} --name {name} web:1",
            f"{create} --name my.app web:1",
            f"{create} --name extra --network nonet web:1",
            f"{create} --name extra --secret nokey web:1",
            f"{create} --name extra --mode global --replicas 2 web:1",
            f"{create} --name extra --constraint node.role=worker web:1",
            f"{create} --name extra --constraint zone==a web:1",
            f"{create} --name extra --endpoint-mode dnsrr -p 8085:80 web:1",
            f"{create} --name extra --reserve-memory 2 web:1",
            f"{create} --name extra --network ingress web:1",
            f"{update} --image web:2 {name}x",
            f"{update} --update-failure-action stop {name}",
            f"{update} --update-delay 10 {name}",
            f"{update} --publish-rm 8080 {name}",
            f"{update} --constraint-rm node.role==worker {name}",
            f"{update} --network-rm back {name}",
            f"{update} --secret-add key1 --secret-add key1 {name}",
            f"{update} --rollback --image web:2 {name}",
            f"{update} --restart-condition always {name}",
            f"{update} --limit-memory 1M {name}",
            f"{update} --mount-add type=volume,src=data,dst=data {name}",
            f"{update} --update-max-failure-ratio 2 {name}",
            f"{update} --publish-add 8080:80 --publish-add 8080:81 {name}",
            f"service scale -d {name}=-1",
            f"service scale -d {name} 3",
            f"service scale -d {name}=2 ghost=1",
            f"service rm ghost {name}",
            f"node rm {self._node()}",
            f"node update --availability drained {self._node()}",
            "node update --availability drain node9",
            "stack rm ghost",
            f"node update --role boss {self._node()}",
            "network rm ingress </dev/null",
            "network create -d overlay front",
        )
        return self._docker(line)


def _hostname(node: Json) -> str:
    return str(node["Description"]["Hostname"])
