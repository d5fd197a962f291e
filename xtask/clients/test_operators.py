"""What operators run: the script of `maintain` with the real client, and the metrics of `check`."""

import os
import re
import shutil
import subprocess
import time
from pathlib import Path

import pytest

from served import HERE, PROGRAM, Served, eventually

needs_docker = pytest.mark.skipif(not shutil.which("docker"), reason="needs docker")

CLUSTER = """
cluster:
  managers: 3
  workers: [{labels: {db: "yes"}}]
steps:
- {at: 0s, run: docker swarm update --autolock}
- {at: 0s, run: docker node update --availability pause manager3}
- {at: 0s, run: docker service create -d --name web --replicas 3 nginx}
- {at: 0s, run: docker service create -d --name agent --mode global nginx}
- at: 0s
  run: docker service create -d --name db --constraint node.labels.db==yes --mount src=db,dst=/db nginx
"""
M = "manager1"
PROMTOOL = os.environ.get("PROMTOOL", "promtool")


@pytest.fixture
def cluster(tmp_path):
    (tmp_path / "cluster.yaml").write_text(CLUSTER)
    with Served(tmp_path, "cluster.yaml") as served:
        eventually(lambda: running(served) == 7)
        yield served


def running(served):
    return sum(it["Status"]["State"] == "running" for it in served.client(M).api.tasks())


def availabilities(served):
    nodes = [it.attrs for it in served.client(M).nodes.list()]
    return {it["Description"]["Hostname"]: it["Spec"]["Availability"] for it in nodes}


def rehearse(served, order):
    line = f"{PROGRAM} maintain --from-docker --order {order} --script maintain.sh; shellcheck maintain.sh"
    served.run(line, M)


def start(served, **variables):
    """Starts the script without REBOOT, so that it asks."""
    environment = served.environment(M) | {"POLL": "0.05", "STEADY": "1", "TIMEOUT": "90"} | variables
    return subprocess.Popen(
        ["./maintain.sh"],
        cwd=served.folder,
        env=environment,
        text=True,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )


def finish(script, code):
    printed = script.communicate()[0]
    assert script.returncode == code, printed
    return printed


def reboot_when_asked(served, script, node):
    next(line for line in script.stdout if line.endswith(f"{node}: rebooting\n"))
    assert [name for name, it in availabilities(served).items() if it == "drain"] == [node]
    tasks = served.client(M).api.tasks({"node": node})
    assert not any(it["Status"]["State"] == "running" for it in tasks)
    # The node is still listed as Ready when the script hears that it reboots.
    script.stdin.write("\n")
    script.stdin.flush()
    time.sleep(1.5)
    assert availabilities(served)[node] == "drain"
    served.type(f"crash {node}")
    next(line for line in script.stdout if f"{node}: waiting until it is back" in line)
    served.type(f"recover {node}")


@needs_docker
def test_the_script_maintains_one_node_at_a_time(cluster):
    before = availabilities(cluster)
    (cluster.folder / "key").write_text(cluster.run("docker swarm unlock-key -q", M))
    rehearse(cluster, "worker1,manager3")
    script = start(cluster, UNLOCK=f"docker -H {cluster.host('manager3')} swarm unlock <key")
    for node in ["worker1", "manager3"]:
        reboot_when_asked(cluster, script, node)
    assert "All nodes are done." in finish(script, 0)
    assert (availabilities(cluster), running(cluster)) == (before, 7)
    assert not list(cluster.folder.glob("*.progress"))


@needs_docker
def test_the_script_stops_at_a_problem_and_goes_on_from_there(cluster):
    rehearse(cluster, "manager2,worker1")
    cluster.run("docker service scale -d web=4", M)
    printed = finish(start(cluster), 1)
    assert "now:       service web x4" in printed and "rehearsed: service web x3" in printed
    cluster.run("docker service scale -d web=3", M)

    assert "REBOOT has failed for manager2" in finish(start(cluster, REBOOT="false"), 1)
    script = start(cluster, TIMEOUT="4")
    reboot_when_asked(cluster, script, "manager2")
    assert "A locked manager needs" in finish(script, 1)
    assert availabilities(cluster)["worker1"] == "active"

    cluster.run(f"docker swarm unlock-key -q | docker -H {cluster.host('manager2')} swarm unlock", M)
    script = start(cluster)
    reboot_when_asked(cluster, script, "worker1")
    finish(script, 0)


@needs_docker
def test_the_script_spares_the_quorum_and_data(cluster):
    cluster.run("docker service update -d --constraint-rm node.labels.db==yes db", M)
    rehearse(cluster, "worker1")
    assert "db.1 would start on another node, without its data" in finish(start(cluster), 1)
    rehearse(cluster, "manager2")
    cluster.type("crash manager3")
    eventually(lambda: cluster.client(M).nodes.get("manager3").attrs["Status"]["State"] == "down")
    assert "the managers have no quorum" in finish(start(cluster, ALLOW="changes"), 1)
    assert "drain" not in availabilities(cluster).values()


def test_promtool_accepts_the_metrics_and_the_alert_rules(cluster, tmp_path):
    metrics = cluster.run(f"{PROGRAM} check --from-docker --kind power --format prometheus 2>warnings", M, 1)
    assert 'swarmlab_check_finding_fails{id="check/served/db",severity="high",accepted="false"} 1' in metrics
    subprocess.run([PROMTOOL, "check", "metrics"], input=metrics, text=True, check=True)
    page = Path(HERE.parents[1], "docs/guides/ci.md").read_text()
    rules = re.findall(r"(?ms)^```yaml\n(groups:.*?)^```", page)[0]
    (tmp_path / "rules.yml").write_text(rules)
    subprocess.run([PROMTOOL, "check", "rules", tmp_path / "rules.yml"], check=True)
    assert all(f"\n{name}" in metrics for name in re.findall(r"swarmlab_check_\w+", rules))
