"""Whatever goes wrong and wherever it is interrupted, the script of `maintain` is safe, and can be finished.

It never reboots a node whose tasks run nowhere else, unless the rehearsal has said so; never costs the
quorum; and never calls a node done that has not restarted. The managers get the time to notice each fault,
since no script can know more than they do. Without BOOT_ID, no node is cut off after it has accepted a
reboot: that looks like one.
"""

import os
import random
import shutil

import pytest

from machines import Machines
from served import Served, eventually

pytestmark = pytest.mark.skipif(not shutil.which("docker"), reason="needs docker")

SEED = os.environ.get("PROPTEST_RNG_SEED") or str(random.randrange(2**32))
ROUNDS = 1 if "SWARMLAB_SHORT_TESTS" in os.environ else 5
SHELLS = [it for it in ["sh", "dash", "bash", "busybox sh"] if shutil.which(it.split()[0])]
CLUSTER = """
cluster: {managers: 3, workers: 2}
steps:
- {at: 0s, run: docker swarm update --autolock}
- {at: 0s, run: docker service create -d --name web --replicas 3 nginx}
- {at: 0s, run: docker service create -d --name one --constraint node.role==worker nginx}
- {at: 0s, run: docker service create -d --name edge --mode global --constraint node.role==worker nginx}
- {at: 0s, run: docker service create -d --name db --constraint node.hostname==worker1 nginx}
- at: 0s
  run: docker service create -d --name two --replicas 2 --replicas-max-per-node 1
    --constraint node.role==worker nginx
"""
TASKS = 9
REHEARSED_OUTAGES = {("worker1", "db")}
# What the hook prints and returns instead of a reboot.
FAILED_REBOOTS = {
    "reboot-fails": "exit 1",
    "reboot-does-nothing": "exit 0",
    "reboot-hangs": "exec sleep 1000",
    "ssh-does-not-connect": "echo 'ssh: connect to host: Connection timed out' >&2; exit 255",
}
FAILED_CALLS = {"call-fails": "exit 1", "call-prints-nothing": "exit 0", "call-hangs": "exec sleep 1000"}
FAULTS = ["killed", "worker-lost", "manager-lost", "quorum-lost", *FAILED_CALLS, *FAILED_REBOOTS]


class Trial:
    """One maintenance with one fault. It strikes some calls after a step in the turn of the victim."""

    def __init__(self, served, fault, choices):
        self.fault, self.choices = fault, choices
        self.machines = Machines(served, choices.choice(["manager1", "manager2"]))
        self.order = choices.sample(["worker1", choices.choice(["manager1", "manager2"])], 2)
        self.victim = choices.choice(self.order)
        self.step, self.delay = choices.choice(["any", "drain", "drain", "restart"]), choices.randrange(10)
        self.shell = "bash" if fault == "killed" else choices.choice(SHELLS)
        self.variables = {"BOOT_ID": choices.choice(["", "boot"]), "ALLOW": choices.choice(["", "changes"])}
        self.has_begun = self.has_struck = False
        self.spoiled = 0
        self.reboots = 0
        self.boots_at_drain = {}
        print(self.machines.entry, self.order, self.victim, self.step, self.delay, self.shell, self.variables)

    def start(self, **variables):
        self.reboots = 0
        ending = self.machines.start(self.shell, self.reply, **self.variables, **variables)
        if ending.code == 0 or "All nodes are done" in ending.printed:
            for node in self.order:
                self.check_done(node)
        return ending.code

    def reply(self, call):
        step = "drain" if "--availability drain" in call.arguments else call.program
        if step == "drain":
            self.boots_at_drain.setdefault(call.node, self.machines.boots[call.node])
        elif "--availability active" in call.arguments:
            self.check_done(call.node)
        elif step == "restart":
            self.reboots += 1
            self.check_reboot(call)
            return self.reboot(call)
        self.has_begun |= call.node == self.victim and self.step in ["any", step]
        is_decided = self.machines.printed.count(": rebooting\n") > self.reboots
        if self.has_begun and not self.has_struck and self.fault not in FAILED_REBOOTS and not is_decided:
            self.delay -= 1
            if self.delay < 0:
                self.strike(call)
        if self.spoiled and call.program != "unlock":
            self.spoiled -= 1
            return FAILED_CALLS[self.fault]
        return None

    def reboot(self, call):
        self.has_begun |= call.node == self.victim and self.step == "restart"
        if self.fault in FAILED_REBOOTS and call.node == self.victim and not self.has_struck:
            self.has_struck = True
            if self.fault == "ssh-does-not-connect" or (self.variables["BOOT_ID"] and self.delay % 2):
                self.machines.cut_off(call.node)
                self.machines.due.append((self.machines.calls + 6, self.heal))
            else:
                self.machines.due.append((self.machines.calls + 1, self.label))
            return FAILED_REBOOTS[self.fault]
        if call.node in self.machines.away:
            return None
        self.machines.reboot(call.node, self.choices.choice([0, 0, 5]))
        return self.choices.choice(["", "echo 'Connection closed by remote host.' >&2; exit 255"])

    def strike(self, call):
        print(f"{self.fault} at {call}")
        self.has_struck = True
        others = [it for it in self.machines.managers if it != call.node]
        others.sort(key=lambda it: it == self.machines.entry)
        lost = {"worker-lost": ["worker2"], "manager-lost": others[:1], "quorum-lost": others[:2]}
        if self.fault in lost:
            for node in lost[self.fault]:
                self.machines.crash(node)
            self.machines.do("tick 1m")
        elif self.fault == "killed":
            (self.machines.folder / "lines").write_text(str(self.choices.randrange(60)))
        else:
            self.spoiled = self.choices.randint(1, 2 if self.fault == "call-hangs" else 30)

    def heal(self):
        self.machines.away.discard(self.victim)
        self.machines.do("heal")

    def at_managers(self, line):
        """Runs a command at a manager that is up. It may lack the quorum."""
        for manager in self.up()[:1]:
            self.machines.served.run(f"{line} || true", manager)

    def label(self):
        self.at_managers(f"docker node update --label-add seen={self.machines.calls} {self.victim}")

    def meddle(self):
        """What may happen before somebody starts the script again."""
        self.label()
        for deed in self.choices.sample(["undrain", "worker2", "manager3", "nothing", "nothing"], 2):
            print("meanwhile:", deed)
            if deed == "undrain":
                self.at_managers(f"docker node update --availability active {self.victim}")
            elif deed != "nothing":
                self.machines.crash(deed)
        self.machines.do("tick 1m")

    def up(self):
        managers = [it for it in self.machines.managers if it not in self.machines.away]
        return [it for it in managers if self.machines.state(it) == "active"]

    def check_done(self, node):
        assert self.machines.boots[node] > self.boots_at_drain[node], f"{node} has not restarted"

    def check_reboot(self, call):
        node, machines = call.node, self.machines
        assert call.address == machines.nodes[node]["Status"]["Addr"]
        left = [it for it in self.up() if it != node]
        assert len(left) >= 2, f"the reboot of {node} leaves only {left}"
        api = machines.api(left[0])
        names = {it["ID"]: name for name, it in machines.nodes.items()}
        running = [it for it in api.tasks() if it["Status"]["State"] == "running"]
        for service in api.services():
            name = service["Spec"]["Name"]
            hosts = {names[it["NodeID"]] for it in running if it["ServiceID"] == service["ID"]}
            assert node not in hosts, f"{name} still runs on {node}"
            assert hosts - machines.away or (node, name) in REHEARSED_OUTAGES, f"{name} runs nowhere"


@pytest.mark.parametrize("seed", [f"{SEED}.{it}" for it in range(ROUNDS)])
@pytest.mark.parametrize("fault", FAULTS)
def test_the_script_is_safe(tmp_path, fault, seed):
    (tmp_path / "cluster.yaml").write_text(CLUSTER)
    with Served(tmp_path, "cluster.yaml") as served:
        api = served.client("manager1").api
        eventually(lambda: sum(it["Status"]["State"] == "running" for it in api.tasks()) == TASKS)
        trial = Trial(served, fault, random.Random(f"{seed} {fault}"))
        trial.machines.rehearse(*trial.order)
        if trial.start(TIMEOUT="200", CALL_TIMEOUT="2" if fault == "call-hangs" else "60") == 0:
            return
        trial.has_struck, trial.spoiled = True, 0
        trial.meddle()
        if trial.start(TIMEOUT="120") == 0:
            return
        trial.machines.repair()
        assert trial.start() == 0
