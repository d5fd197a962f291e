"""The real docker client and curl."""

import re
import shutil
import subprocess

import pytest
from docker.models.containers import Container

from served import HERE, NODES, Served, eventually

pytestmark = pytest.mark.skipif(
    not (shutil.which("docker") and shutil.which("curl")), reason="docker or curl is not installed"
)


def test_bootcamp_walkthrough(served: Served) -> None:
    """A day of a Swarm course, command by command. Only the manager's address is replaced."""
    run = served.run

    def running(command: str) -> list[str]:
        return sorted(re.findall(r"(swarm-\w+) +Running +Running", run(command)))

    # Nodes and tokens. A node can only be removed once it is down.
    run("docker node update --availability drain swarm-worker2")
    assert "is not down and can't be removed" in run("docker node rm swarm-worker2", code=1)
    assert run("docker swarm leave", "swarm-worker2") == "Node left the swarm.\n"
    eventually(lambda: re.search("swarm-worker2 +Down", run("docker node ls")))
    run("docker node rm swarm-worker2")
    roles = ["worker", "manager", "--rotate worker"]
    joins = [re.findall("docker swarm join .*", run(f"docker swarm join-token {role}"))[0] for role in roles]
    assert len(set(joins)) == 3
    assert "A valid join token is necessary" in run(joins[0], "swarm-worker2", code=1)
    assert run(joins[2], "swarm-worker2") == "This node joined a swarm as a worker.\n"

    # The visualizer, and a first service.
    run("""docker service create \
        --name=viz_swarm \
        --publish=7070:8080 \
        --constraint=node.role==manager \
        --mount=type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock \
        dockersamples/visualizer""")
    run("""docker service create \
        --name swarm-replicated \
        --replicas 2 \
        --constraint node.role==worker \
        alpine:3 /bin/ash -c "while true; do echo 'Replicated Service'; sleep 3; done" """)
    assert re.search("swarm-replicated +replicated +2/2 +alpine:3", run("docker service ls"))
    assert running("docker service ps swarm-replicated") == NODES[1:]
    past = run("docker service logs swarm-replicated").count("\n")
    follow = ["docker", "service", "logs", "-f", "swarm-replicated"]
    with subprocess.Popen(follow, env=served.environment(), stdout=subprocess.PIPE, text=True) as logs:
        assert logs.stdout
        lines = [logs.stdout.readline() for _ in range(past + 15)]
        logs.kill()
    for line in lines:
        assert re.fullmatch(r"swarm-replicated\.[12]\.\w+@swarm-worker[12] +\| Replicated Service\n", line)
    run("docker service rm swarm-replicated")

    # Load balancing.
    run(
        "docker service create --name web-alb --constraint node.role==worker "
        "--replicas 2 --publish 8081:80 nginx"
    )
    assert running("docker service ps web-alb") == NODES[1:]
    assert run(f"curl -s {served.url(7070)}").count("web-alb.") == 2
    pages = [f"<h1>Hello - Docker Swarm Worker{number}</h1>" for number in (1, 2)]
    for node, page in zip(NODES[1:], pages, strict=True):
        [container] = re.findall(r"(?m)^(\w{12}) +nginx", run("docker ps", node))
        run(f'echo "{page}" > index.html')
        run(f"docker cp index.html {container}:/usr/share/nginx/html/index.html", node)
    seen = [run(f"curl {served.url(8081)}").splitlines()[0] for _ in range(4)]
    assert seen in (pages * 2, pages[::-1] * 2)

    # Scaling, a rolling update, maintenance.
    for replicas in (5, 3):
        assert "converged" in run(f"docker service scale web-alb={replicas}")
        assert len(running("docker service ps web-alb")) == replicas
    run("docker service create --name my-database --replicas 3 redis:6.0-alpine")
    run("docker service update --image redis:6.2.5-alpine my-database")
    tasks = re.findall(r"redis:(\S+) +\S+ +(\w+)", run("docker service ps my-database"))
    assert tasks == [("6.2.5-alpine", "Running"), ("6.0-alpine", "Shutdown")] * 3
    run("docker node update --availability drain swarm-worker2")
    assert re.search("swarm-worker2 +Ready +Drain", run("docker node ls"))
    eventually(lambda: running("docker service ps web-alb") == ["swarm-worker1"] * 3)
    run("docker node update --availability active swarm-worker2")

    # A stack.
    shutil.copy(HERE / "data/my-stack.yml", served.folder)
    assert "Creating service mystack_web" in run("docker stack deploy --compose-file my-stack.yml mystack")
    assert run("docker stack ls").split() == ["NAME", "SERVICES", "mystack", "1"]
    eventually(lambda: "2/2" in run("docker stack services mystack"))
    assert running("docker stack ps mystack") == ["swarm-manager"] * 2
    assert "Removing service mystack_web" in run("docker stack rm mystack")
    assert "mystack" not in run("docker stack ls")


def test_cp_keeps_trees_and_bytes(served: Served, nginx: Container) -> None:
    served.run("mkdir -p site/empty 'site/a b' && : > site/nothing")
    (served.folder / "site/a b/it's").write_bytes(bytes(range(256)) * 900 + "한글\U0010fe41".encode())
    (served.folder / "site" / ("long" * 40)).write_text("$HOME %s \\n {token:worker}\r\n")
    served.run(f"docker cp site {nginx.id}:/srv && docker cp {nginx.id}:/srv/site back && diff -r site back")
    served.run(f"docker cp site/. {nginx.id}:/new && docker cp {nginx.id}:/new/. dot && diff -r site dot")
    served.run(f"docker cp site/nothing {nginx.id}:/app/")
    assert served.run(f"docker exec {nginx.id} ls /app") == "nothing\n"
    assert served.run(f"docker cp {nginx.id}:/etc/hostname - | tar xO hostname") == f"{nginx.short_id}\n"


def test_cp_says_why_it_fails(served: Served, nginx: Container) -> None:
    served.run("mkdir site && ln -s other site/link && head -c 4200000 /dev/zero > large")
    for arguments, message in [
        (f"{nginx.id}:/none .", "Could not find the file /none in container"),
        ("none:/etc .", "No such container: none"),
        (f"site {nginx.id}:/etc/hostname", "cannot copy directory"),
        (f"site {nginx.id}:/srv", "site/link: links and special files are not simulated"),
        (f"large {nginx.id}:/srv", "archives of more than 4 MiB are not simulated"),
    ]:
        assert message in served.run(f"docker cp {arguments}", code=1)
    assert served.run(f"docker exec {nginx.id} ls /srv") == ""
