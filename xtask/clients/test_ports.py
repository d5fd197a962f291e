"""Published ports on loopback."""

import socket
from urllib.request import urlopen

import pytest
from docker.types import EndpointSpec, ServiceMode

from served import Served, eventually


def page(url: str) -> str | None:
    try:
        with urlopen(url) as response:
            return str(response.read().decode())
    except OSError:
        return None


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def test_a_port_is_bound_while_it_is_published(served: Served) -> None:
    port = free_port()
    service = served.client().services.create("nginx", endpoint_spec=EndpointSpec(ports={port: 80}))
    url = served.url(port)
    assert url == f"http://127.0.0.1:{port}"
    assert "Welcome to nginx!" in eventually(lambda: page(url))
    with pytest.raises(OSError, match="404"):
        urlopen(f"{url}/it's;$(missing)")
    service.reload()
    service.scale(0)
    eventually(lambda: page(url) is None)
    service.remove()

    def is_closed() -> bool:
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", port)) != 0

    eventually(is_closed)


def test_a_port_in_use_is_mapped_and_a_browser_sees_each_task(served: Served) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        served.client().services.create(
            "traefik/whoami", mode=ServiceMode("replicated", 2), endpoint_spec=EndpointSpec(ports={port: 80})
        )
        url = served.printed(rf"(http://\S+) \({port}: address in use\)")
    eventually(lambda: len({page(url), page(url)} - {None}) == 2)
    first, _, second = (page(url + path) for path in ["/", "/favicon.ico", "/"])
    assert first != second


def test_each_node_has_its_own_host_port(served: Served) -> None:
    port = free_port()
    served.client().services.create(
        "traefik/whoami",
        mode=ServiceMode("global"),
        hostname="{{.Node.Hostname}}",
        endpoint_spec=EndpointSpec(ports={port: (80, "tcp", "host")}),
    )
    for node in ["swarm-worker1", "swarm-worker2"]:
        assert f"Hostname: {node}\n" in str(page(served.printed(rf"{node}:{port}  (http://\S+)\s")))
