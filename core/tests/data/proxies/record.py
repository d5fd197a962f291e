"""Asks the real programs about each set-up whose answer is `?`, and writes the answers into the files beside this one.

    unshare --net --mount python3 record.py SWARMLAB TRAEFIK2 TRAEFIK3 NGINX

It needs these namespaces: it gives the addresses of tasks to the loopback device, and covers /etc/hosts.
"""
import contextlib, http.server, json, os, pathlib, socket, subprocess, sys, tempfile, threading, time

HERE = pathlib.Path(__file__).resolve().parent
SWARMLAB, TRAEFIK2, TRAEFIK3, NGINX = map(os.path.abspath, sys.argv[1:])


class App(http.server.BaseHTTPRequestHandler):
    timeout = 1

    def do_GET(self):
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


def resolve():
    """Stands for the DNS server of the engine, and gives every name the same address."""
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("127.0.0.11", 53))
    while True:
        query, peer = server.recvfrom(512)
        record = bytes.fromhex("c00c000100010000000500047f000001") if query[-3] == 1 else b""
        server.sendto(query[:2] + bytes([129, 128, 0, 1, 0, bool(record), 0, 0, 0, 0]) + query[12:] + record, peer)


@contextlib.contextmanager
def running(words, port):
    process = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        for _ in range(100):
            with socket.socket() as probe:
                if process.poll() is not None or probe.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.05)
        yield
    finally:
        process.kill()
        process.wait()


def status(path="/"):
    words = ["curl", "--noproxy", "*", "-sm5", "-o/dev/null", "-w%{http_code}", "-HHost: shop.test", "127.0.0.1" + path]
    return subprocess.run(words, capture_output=True, text=True).stdout


def traefik(program, provider, switch, changes):
    items = [switch, f"--providers.{provider}.exposedByDefault=false", "--entrypoints.web.address=:80", "enable=true",
             "http.routers.shop.rule=Host(`shop.test`)", "http.services.shop.loadbalancer.server.port=8000",
             "other enable=true"]
    path = "/"
    for change in changes.replace("PROVIDER", provider).split(" ; "):
        if change.startswith("GET "):
            path = change[4:]
        elif change.startswith("without "):
            items = [it for it in items if not it.startswith(change[8:])]
        else:
            items = [it for it in items if it.split("=")[0] != change.split("=")[0]] + [change]
    labels = {"shop": [it for it in items if not it.startswith(("--", "other "))],
              "other": [it[6:] for it in items if it.startswith("other ")]}
    services = {name: {"image": "app", "deploy": {"labels": ["traefik." + it for it in own]}} for name, own in labels.items()}
    pathlib.Path("cluster.yaml").write_text(json.dumps({
        "version": 1, "cluster": {"managers": 1}, "files": {"edge.yml": json.dumps({"services": services})},
        "steps": [{"run": "docker stack deploy -d -c edge.yml edge"}]}))
    options = ["--global.checkNewVersion=false", f"--providers.{provider}.endpoint=tcp://127.0.0.1:2375",
               "--providers.providersThrottleDuration=10ms"] + [it for it in items if it.startswith("--")]
    with running([SWARMLAB, "serve", "--no-publish", "--speed=100", "cluster.yaml"], 2375):
        time.sleep(0.3)  # until the tasks run
        with running([program, *options], 80):
            for _ in range(8):  # until it has read its routes
                time.sleep(0.5)
                if status(path) != "404":
                    break
            return status(path)


def both(changes):
    return (traefik(TRAEFIK2, "docker", "--providers.docker.swarmMode=true", changes) + " "
            + traefik(TRAEFIK3, "swarm", "--providers.swarm=true", changes))


def nginx(site):
    pathlib.Path("site.conf").write_text(site)
    pathlib.Path("nginx.conf").write_text("daemon off; user root; master_process off; events {} http { sendfile on; include site.conf; }")
    with running([NGINX, "-c", os.path.abspath("nginx.conf")], 80):
        return status()


if [name for _, name in socket.if_nameindex() if name.startswith(("e", "w"))]:
    sys.exit(__doc__)
with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    pathlib.Path("hosts").write_text("127.0.0.1 localhost app\n")
    subprocess.run("ip link set lo up && ip route add local 10.0.0.0/16 dev lo && mount --bind hosts /etc/hosts", shell=True, check=True)
    for serve in resolve, http.server.ThreadingHTTPServer(("", 8000), App).serve_forever:
        threading.Thread(target=serve, daemon=True).start()
    for name, ask in ("nginx.txt", nginx), ("traefik.txt", both):
        lines = (HERE / name).read_text().splitlines()
        (HERE / name).write_text("".join((ask(it[4:]) + it[1:] if it.startswith("?") else it) + "\n" for it in lines))
