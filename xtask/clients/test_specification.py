"""Every GET route with a JSON response, checked against the specification of API 1.50."""

import json
import re
import time
from collections.abc import Iterator

from docker import DockerClient, types

from served import HERE, NODES, Served, eventually
from shapes import Shape, mismatches

SHAPES: dict[str, Shape] = json.loads((HERE / "data/shapes.json").read_text())
ROUTES = {name for name in SHAPES if name.startswith("/")}
NOT_SIMULATED = {"/images/search", "/images/{name}/history", "/plugins/privileges", "/plugins/{name}/json"}


def populate(client: DockerClient) -> None:
    """Creates objects of every kind, and tasks that run, fail, complete and stay pending."""
    client.networks.create("back", driver="overlay", attachable=True, labels={"a": "b"})
    secret = client.secrets.create(name="key", data=b"1")
    config = client.configs.create(name="settings", data=b"2", templating={"Name": "golang"})
    create = client.services.create
    create("alpine:3", "false", name="fails", restart_policy=types.RestartPolicy("none"))
    create("alpine:3", "true", name="job", mode=types.ServiceMode("replicated-job", 2))
    create("nginx", name="pending", resources=types.Resources(generic_resources={"gpu": 1}))
    create(
        "nginx",
        name="web",
        mode=types.ServiceMode("global"),
        networks=["back"],
        env=["A=1"],
        mounts=["data:/data", "/etc:/host:ro", types.Mount("/scratch", None, "tmpfs", tmpfs_size=1000)],
        endpoint_spec=types.EndpointSpec(ports={18081: 80, 18082: (80, "tcp", "host")}),
        secrets=[types.SecretReference(secret.id, "key")],
        configs=[types.ConfigReference(config.id, "settings")],
        healthcheck=types.Healthcheck(test="true", interval=10**9),
        resources=types.Resources(cpu_limit=10**8, mem_reservation=10**7),
        update_config=types.UpdateConfig(max_failure_ratio=0.5),
        log_driver="json-file",
    )
    eventually(lambda: client.containers.list(filters={"name": "web"}))
    client.services.get("web").force_update()
    eventually(lambda: client.services.get("web").attrs.get("UpdateStatus", {}).get("State") == "completed")
    client.networks.create("local")
    client.containers.run("nginx", network="local", ports={80: 18083}, volumes=["own:/own"], detach=True)
    client.containers.create("nginx")


def paths(client: DockerClient, route: str) -> Iterator[str]:
    """The route for each object of its kind that the engine has."""
    api, kind = client.api, route.split("/")[1]
    if "{" not in route or kind in ("distribution", "plugins"):
        names = ["nginx"]
    elif kind == "exec":
        names = [api.exec_create(container, "true")["Id"] for container in api.containers()]
    elif kind == "volumes":
        names = [volume.name for volume in client.volumes.list()]
    else:
        listed = api.get(f"{api.base_url}/{kind}" + "/json?all=1" * (kind in ("containers", "images")))
        names = [one.get("ID") or one["Id"] for one in listed.json()] if listed.ok else []
    return (re.sub(r"\{\w+\}", name, route) for name in names)


def test_get_responses_match_the_specification(served: Served) -> None:
    manager, worker, outside = map(served.client, NODES)
    populate(manager)
    outside.swarm.leave()
    query = f"all=1&status=1&insertDefaults=1&stream=0&one-shot=1&until={time.time()}"
    found: set[str] = set()
    answered, refused = set(), set()
    for client in (manager, worker, outside):
        for route in sorted(ROUTES):
            for path in paths(client, route):
                response = client.api.get(
                    f"{client.api.base_url}/v1.50{path}?{query}" + "&since=1" * (route == "/events")
                )
                for line in response.text.splitlines():
                    found.update(
                        mismatches(
                            SHAPES, route if response.ok else {"message!": "string"}, json.loads(line), route
                        )
                    )
                    if response.ok:
                        answered.add(route)
                    elif response.status_code == 501:
                        refused.add(route)
    lines = (HERE / "data/unspecified.txt").read_text().splitlines()
    assert not (wrong := found - set(lines)), "\n".join(sorted(wrong))
    assert (refused, ROUTES - answered) == (NOT_SIMULATED, NOT_SIMULATED)


def test_mismatches_are_found() -> None:
    port = {"PublicPort": "80", "Type": "icmp", "ip": None}
    assert list(mismatches(SHAPES, "/containers/json", [{"Id": None, "Ports": [port]}], "")) == [
        "ContainerSummary.Id: null does not fit",
        "Port.PrivatePort: missing",
        'Port.PublicPort: "80" does not fit',
        'Port.Type: "icmp" does not fit',
        "Port.ip: not specified",
    ]
