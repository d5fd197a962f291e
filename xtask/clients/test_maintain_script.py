"""What the script of `maintain` trusts, and where it stops. Its law is in `test_maintain_law.py`."""

import contextlib
import shutil

import pytest

from machines import Machines
from served import Served, eventually

pytestmark = pytest.mark.skipif(not shutil.which("docker"), reason="needs docker")

SMALL = "cluster: {managers: 1, workers: 2}\n"
SERVICE = "steps:\n- at: 0s\n  run: docker service create -d --name app "


@pytest.fixture
def rehearsed(tmp_path):
    with contextlib.ExitStack() as stack:

        def rehearse(cluster, *order, tasks=0):
            (tmp_path / "cluster.yaml").write_text(cluster)
            served = stack.enter_context(Served(tmp_path, "cluster.yaml"))
            api = served.client("manager1").api
            eventually(lambda: sum(it["Status"]["State"] == "running" for it in api.tasks()) == tasks)
            machines = Machines(served, "manager1")
            machines.rehearse(*order)
            return machines

        yield rehearse


def start(machines, reply=lambda _: None, **variables):
    """What the script has printed."""
    ending = machines.start("sh", reply, **variables)
    assert (ending.code == 0) == ("All nodes are done." in ending.printed)
    return ending.printed


def availability(machines, node):
    return machines.api("manager1").inspect_node(node)["Spec"]["Availability"]


def with_addresses(machines, node, status, manager=None, **variables):
    """Starts the script while docker shows other addresses for a node. REBOOT prints the one that it gets."""
    real = machines.nodes[node]["Status"]["Addr"]
    edits = f"s/{real}:2377/{manager}/; s/{real}$/{status}/"
    return start(
        machines,
        lambda _: f"{machines.docker} \"$@\" | sed '{edits}'",
        REBOOT='echo "got $ADDRESS."; exit 1',
        **variables,
    )


def test_a_manager_is_rebooted_at_its_own_address(rehearsed):
    machines = rehearsed(SMALL, "manager1")
    for status, manager, expected in [
        ("0.0.0.0", "192.0.2.7:2377", "got 192.0.2.7."),
        ("::", "[2001:db8::1]:2377", "got 2001:db8::1."),
        ("192.0.2.8", "0.0.0.0:2377", "got 192.0.2.8."),
        ("127.0.0.1", "[::1]:2377", "its address is '127.0.0.1', which would be this machine"),
    ]:
        assert expected in with_addresses(machines, "manager1", status, manager, ALLOW="quorum")


def test_an_address_of_another_machine_stops_it_before_the_drain(rehearsed):
    machines = rehearsed(SMALL, "worker1")
    for address in ["", "0.0.0.0", "127.0.1.1", "::", "::1", "0:0:0:0:0:0:0:1", "::ffff:127.0.0.1"]:
        assert "which would be this machine" in with_addresses(machines, "worker1", address)
    shared = machines.nodes["worker2"]["Status"]["Addr"]
    assert f"another node has its address {shared} too" in with_addresses(machines, "worker1", shared)
    assert availability(machines, "worker1") == "active"
    assert "got unknown.invalid." in with_addresses(machines, "worker1", "0.0.0.0", ALLOW="address")


def test_backslashes_are_as_rehearsed(rehearsed):
    cluster = "cluster: {managers: 1, workers: [{name: win, platform: windows/x86_64}]}\n"
    mount = r"--mount 'type=bind,src=C:\site,dst=C:\app\new\content' iis:1"
    machines = rehearsed(cluster + SERVICE + mount, "win", tasks=1)
    assert "All nodes are done." in start(machines, ALLOW="data")


@pytest.mark.parametrize(
    ("program", "problem", "not_enough", "enough"),
    [
        ("-e POSTGRES_PASSWORD=a postgres:16", "app.1 would lose its data", "unknown-data", "data"),
        ("jenkins/jenkins", "app.1 may keep data that a new task would lack", "changes", "unknown-data"),
    ],
)
def test_the_script_stops_before_a_task_loses_data(rehearsed, program, problem, not_enough, enough):
    machines = rehearsed(f"{SMALL}{SERVICE}--constraint node.hostname==worker1 {program}", "worker1", tasks=1)
    assert problem in start(machines, ALLOW=not_enough)
    assert availability(machines, "worker1") == "active"
    assert "All nodes are done." in start(machines, ALLOW=enough)


@pytest.mark.parametrize("mode", ["--replicas 1", "--mode global", "--replicas 2 --replicas-max-per-node 1"])
def test_the_last_task_of_a_service_is_not_on_a_dead_node(rehearsed, mode):
    service = f"{SERVICE}--constraint node.role==worker {mode} nginx"
    machines = rehearsed(SMALL + service, "worker1", tasks=1 if mode == "--replicas 1" else 2)

    def reply(call):
        assert call.program != "restart"
        if "--availability drain" in call.arguments:
            machines.do("tick 10s")
            machines.crash("worker2")
            machines.do("tick 1m")

    assert "Short: app has 0 of 1 tasks on ready nodes." in start(machines, reply, TIMEOUT="100")


def test_a_node_that_is_down_already_is_left_alone(rehearsed):
    machines = rehearsed(SMALL, "worker1")
    machines.crash("worker1")
    machines.do("tick 1m")
    assert "stopped: worker1: It is not Ready." in start(machines, ALLOW="changes")
    assert availability(machines, "worker1") == "active"


def test_the_progress_of_a_released_script_is_refused(rehearsed):
    machines = rehearsed(SMALL, "worker1")
    node = machines.nodes["worker1"]["ID"]
    old = f"{node} begun\n{node} drained 9\n{node} back\n{node} finished\n"
    (machines.folder / "old").write_text(old)
    assert "old is not from this script" in start(machines, PROGRESS="old")
    assert (machines.folder / "old").read_text() == old


def test_a_reboot_that_the_managers_miss_needs_another_proof(rehearsed):
    machines = rehearsed(SMALL, "worker1")

    def at_once(call):
        if call.program != "restart":
            return None
        machines.do("crash worker1", "recover worker1")
        machines.boots["worker1"] += 1
        return ""

    assert "cannot tell whether it has restarted" in start(machines, at_once)
    assert availability(machines, "worker1") == "drain"
    assert "All nodes are done." in start(machines, at_once, RESTARTED="worker1")
    assert machines.boots["worker1"] == 1
    assert "BOOT_ID prints something else each time" in start(machines, BOOT_ID="echo $$")
    assert "BOOT_ID: it printed nothing" in start(machines, BOOT_ID="true")
    assert "All nodes are done." in start(machines, at_once, BOOT_ID="boot")


def test_the_only_manager_is_rebooted_and_unlocked(rehearsed):
    machines = rehearsed(SMALL + "steps: [{at: 0s, run: docker swarm update --autolock}]", "manager1")
    assert "the managers have no quorum" in start(machines)
    assert "A locked manager needs" in start(machines, ALLOW="quorum", UNLOCK="", TIMEOUT="200")
    assert "All nodes are done." in start(machines, ALLOW="quorum")
    assert machines.boots["manager1"] == 1


def test_a_kill_of_its_first_process_ends_the_script(rehearsed):
    machines = rehearsed(SMALL, "worker1")

    def reply(call):
        assert call.program != "restart"
        if "--availability drain" in call.arguments:
            machines.script.terminate()
            machines.script.wait()

    assert "stopped: interrupted" in start(machines, reply)


def test_of_two_starts_only_the_later_one_goes_on(rehearsed):
    machines = rehearsed(SMALL, "worker1")

    def reply(call):
        assert call.program != "restart"
        if "--availability drain" in call.arguments:
            machines.served.run("REBOOT=false sh maintain.sh", "manager1", 1)

    assert "a later start of the script has taken over" in start(machines, reply, CALL_TIMEOUT="100")
