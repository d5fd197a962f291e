"""The usual work of docker-py."""

import base64
import io
import tarfile
from urllib.request import urlopen

import pytest
from docker import errors, types
from docker.models.containers import Container

from served import NODES, Served, eventually


def test_swarm_and_nodes(served: Served) -> None:
    manager, worker, other = map(served.client, NODES)
    for client in (other, worker, manager):
        client.swarm.leave(force=True)
    manager.swarm.init("127.0.0.1", "0.0.0.0:4567", default_addr_pool=["10.20.0.0/16"], snapshot_interval=500)
    swarm = manager.swarm.attrs
    assert (swarm["DefaultAddrPool"], swarm["Spec"]["Raft"]["SnapshotInterval"]) == (["10.20.0.0/16"], 500)
    address = manager.nodes.list()[0].attrs["ManagerStatus"]["Addr"]
    assert address.endswith(":4567")
    with pytest.raises(errors.APIError, match="connection refused"):
        worker.swarm.join([address.replace("4567", "2377")], swarm["JoinTokens"]["Worker"])
    worker.swarm.join([address], swarm["JoinTokens"]["Worker"])
    [node] = manager.nodes.list(filters={"role": "worker"})
    spec = {"Role": "worker", "Availability": "drain", "Labels": {"disk": "ssd"}}
    node.update(spec)
    assert manager.nodes.get(node.id).attrs["Spec"] == spec
    with pytest.raises(errors.APIError, match="update out of sequence"):
        node.update(spec)


def test_services_with_configs_secrets_and_networks(served: Served) -> None:
    client = served.client()
    network = client.networks.create("back", driver="overlay")
    secret = client.secrets.create(name="key", data=b"hidden")
    config = client.configs.create(name="settings", data=b"\xff=1", templating={"Name": "golang"})
    spec = client.configs.get("settings").attrs["Spec"]
    assert (base64.b64decode(spec["Data"]), spec["Templating"]) == (b"\xff=1", {"Name": "golang"})
    service = client.services.create(
        "alpine:3",
        ["sh", "-c", "echo up; sleep 1d"],
        name="app",
        mode=types.ServiceMode("replicated", 5),
        networks=["back"],
        secrets=[types.SecretReference(secret.id, "key")],
        configs=[types.ConfigReference(config.id, "settings")],
    )
    eventually(lambda: [task["Status"]["State"] for task in service.tasks()] == ["running"] * 5)
    assert b"".join(service.logs(stdout=True)) == b"up\n" * 5
    assert client.containers.list()[0].exec_run("cat /run/secrets/key") == (0, b"hidden")
    for used in (secret, config, network):
        with pytest.raises(errors.APIError, match="in use"):
            used.remove()
    service.reload()
    service.update(image="alpine:3.20")
    eventually(lambda: client.services.get("app").attrs.get("UpdateStatus", {}).get("State") == "completed")
    service.remove()
    secret.remove()
    with pytest.raises(errors.NotFound):
        client.secrets.get("key")


def test_known_keys_are_kept(served: Served) -> None:
    api = served.client().api
    network = api.create_network("back", driver="overlay")["Id"]
    mounts = [
        {"Type": "tmpfs", "Target": "/a", "TmpfsOptions": {"Mode": 0o700, "Options": [["noexec"]]}},
        {"Type": "bind", "Source": "/b", "Target": "/b", "BindOptions": {"NonRecursive": True}},
    ]
    task = {"ContainerSpec": {"Image": "nginx", "Mounts": mounts}}
    api.create_service(task, name="web", networks=["back"], update_config={"MaxFailureRatio": 0.4})
    spec = api.inspect_service("web")["Spec"]
    assert spec["TaskTemplate"]["ContainerSpec"]["Mounts"] == mounts
    assert spec["TaskTemplate"]["Networks"] == [{"Target": network}]
    assert spec["UpdateConfig"]["MaxFailureRatio"] == 0.4


def test_known_keys_without_a_model_are_refused(served: Served) -> None:
    client = served.client()
    pool = types.IPAMPool("10.9.0.0/24", aux_addresses={"router": "10.9.0.5"})
    with pytest.raises(errors.APIError, match="501.*AuxiliaryAddresses"):
        client.networks.create("back", ipam=types.IPAMConfig(pool_configs=[pool]))
    with pytest.raises(errors.APIError, match="501.*generic resource"):
        client.services.create("nginx", resources=types.Resources(generic_resources={"gpu": "one"}))


def test_archives(nginx: Container) -> None:
    chunks, stat = nginx.get_archive("/usr/share/nginx/html/index.html")
    archive = b"".join(chunks)
    with tarfile.open(fileobj=io.BytesIO(archive)) as opened:
        assert [(entry.name, entry.size) for entry in opened] == [("index.html", stat["size"])]
    nginx.put_archive("/srv", archive)
    assert b"Welcome to nginx!" in nginx.exec_run("cat /srv/index.html").output
    with pytest.raises(errors.APIError, match="400"):
        nginx.put_archive("/srv", b"not an archive")


def test_containers_and_volumes(served: Served) -> None:
    client = served.client()
    *_, last = client.api.pull("nginx", stream=True, decode=True)
    assert last["status"].startswith("Status: ")
    volume = client.volumes.create("data", labels={"a": "b"})
    client.networks.create("local")
    assert client.containers.run("alpine:3", "echo hello", remove=True) == b"hello\n"
    container = client.containers.run(
        "nginx", name="web", network="local", volumes=["data:/data"], ports={80: 18080}, detach=True
    )
    assert container.exec_run(["sh", "-c", "echo a; echo b >&2; exit 3"], demux=True) == (3, (b"a\n", b"b\n"))
    assert client.networks.get("local").containers == [container]
    with urlopen(served.url(18080)) as response:
        assert b"Welcome to nginx!" in response.read()
    with pytest.raises(errors.APIError, match="in use"):
        volume.remove()
    container.stop()
    assert client.containers.prune()["ContainersDeleted"] == [container.id]
    volume.remove()
    assert client.volumes.list() == []
