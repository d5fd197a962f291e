"""Random arguments of `docker service create` and `docker service update`."""

from collections.abc import Callable

from draws import Draws, Words
from world import Json

SLEEP = ["sleep", "100000"]


def create(draw: Draws, free_names: list[str]) -> Words:
    mode = draw.weighted({"replicated": 12, "global": 3.5, "replicated-job": 1.5, "global-job": 0.8})
    words: list[object] = [] if mode == "replicated" else ["--mode", mode]
    if "replicated" in mode and draw.chance(0.9):
        words += ["--replicas", draw.replicas()]
    if mode == "replicated-job" and draw.chance(0.5):
        words += ["--max-concurrent", draw.one(1, 2)]

    for probability, option in _create_options(draw, mode):
        if draw.chance(probability):
            words += option()

    image = _image(draw, mode)
    command = []
    if draw.chance(0.08):
        command = draw.one(SLEEP, SLEEP, ["sh", "-c", "sleep 3; exit 3"], ["sleep", "3"])
    exits = image in ("crash:1", "late:1") or command not in ([], SLEEP)
    if exits and "--restart-max-attempts" not in words and draw.chance(0.7):
        words += ["--restart-max-attempts", draw.one(1, 2)]

    words += ["web:1", *command] if command else [image]
    return [draw.wait_flag(), "--no-resolve-image", "--name", draw.choice(free_names), *words]


def _image(draw: Draws, mode: str) -> str:
    if "job" in mode:
        return draw.weighted({"batch:1": 8, "crash:1": 1.5, "web:1": 0.7})
    return "web:1" if draw.chance(0.75) else draw.image()


def _create_options(draw: Draws, mode: str) -> list[tuple[float, Callable[[], Words]]]:
    """Returns the probability of each option, with a function that draws its words."""
    is_job = "job" in mode
    return [
        (0.35, lambda: ["--constraint", draw.constraint()]),
        (0.06, lambda: ["--constraint", draw.constraint()]),
        (0.22, lambda: ["--placement-pref", "spread=node.labels." + draw.one("zone", "zone", "disk")]),
        (0.2 if "replicated" in mode else 0.02, lambda: ["--replicas-max-per-node", draw.one(1, 1, 2)]),
        (0.35, draw.reservation),
        (0.05, lambda: draw.one(["--limit-memory", "64M"], ["--limit-cpu", draw.one("0.5", "2")])),
        (0.04 if is_job else 0.35, lambda: ["-p", draw.port()]),
        (0.03 if is_job else 0.5, lambda: draw.policy_flags("update")),
        (0.02 if is_job else 0.15, lambda: draw.policy_flags("rollback")),
        (0.35, lambda: draw.policy_flags("restart")),
        (0 if is_job else 0.1, draw.health),
        (0.13, lambda: ["--network", draw.one("front", "back")]),
        (0.15, lambda: ["--secret", draw.one("key1", "key2")]),
        (0.1, lambda: ["--config", draw.one("conf1", "conf2")]),
        (0.2, lambda: ["-e", "MODE=" + draw.choice("ab")]),
        (0.1, lambda: ["--label", "team=" + draw.choice("ab")]),
        (0.12, lambda: ["--mount", draw.mount()]),
        (0.05, lambda: ["--stop-grace-period", draw.one("2s", "20s")]),
        (0.03, lambda: ["--endpoint-mode", "dnsrr"]),
    ]


def update(draw: Draws, spec: Json, networks: list[Json]) -> Words:
    changes = _update_changes(draw, spec, networks)
    change_count = draw.one(1, 1, 2, 2, 3)
    # A change that is drawn twice counts once. Unlike a set, a dict keeps the order.
    picked = dict.fromkeys(draw.weighted(changes) for _ in range(change_count))

    words: list[object] = [draw.wait_flag(), "--no-resolve-image"]
    for change in picked:
        words += change()
    return [*words, spec["Name"]]


def _update_changes(draw: Draws, spec: Json, networks: list[Json]) -> dict[Callable[[], Words], float]:
    """Returns functions that each draw the words of one change, with their weights."""
    present = _removable(spec, networks)
    has_check = spec["TaskTemplate"]["ContainerSpec"].get("Healthcheck")

    def toggle(kind: str, new: str) -> Words:
        if present[kind] and draw.chance(0.6):
            return [f"--{kind}-rm", draw.choice(present[kind])]
        return [f"--{kind}-add", new]

    return {
        lambda: ["--image", draw.image()]: 22,
        lambda: ["--force"]: 6,
        lambda: ["--replicas", draw.replicas()]: 5 if "Replicated" in spec["Mode"] else 0.5,
        lambda: toggle("env", "MODE=" + draw.choice("abc")): 5,
        lambda: toggle("label", "team=" + draw.choice("abc")): 3,
        lambda: ["--container-label-add", "tier=" + draw.choice("ab")]: 1,
        lambda: toggle("constraint", draw.constraint()): 10,
        lambda: toggle("placement-pref", "spread=node.labels.zone"): 3,
        lambda: ["--replicas-max-per-node", draw.one(0, 1, 1, 2)]: 4,
        lambda: draw.reservation() if draw.chance(0.8) else ["--reserve-cpu", 0, "--reserve-memory", 0]: 7,
        lambda: toggle("publish", draw.port()): 7,
        lambda: toggle("network", draw.one("front", "back")): 3,
        lambda: toggle("secret", draw.one("key1", "key2")): 3,
        lambda: toggle("config", draw.one("conf1", "conf2")): 2,
        lambda: toggle("mount", draw.mount()): 3,
        lambda: ["--no-healthcheck"] if has_check and draw.chance(0.5) else draw.health(): 3,
        lambda: draw.policy_flags("update"): 9,
        lambda: draw.policy_flags("rollback"): 2,
        lambda: draw.policy_flags("restart"): 4,
        lambda: ["--args", draw.one("sleep 100000", "false", "")]: 1.5,
    }


def _removable(spec: Json, networks: list[Json]) -> dict[str, Words]:
    """Returns the values that each `--KIND-rm` can name."""
    task = spec["TaskTemplate"]
    container = task["ContainerSpec"]
    placement = task.get("Placement") or {}
    network_names = {it["Id"]: it["Name"] for it in networks}
    preferences = placement.get("Preferences") or []
    return {
        "env": [it.split("=")[0] for it in container.get("Env") or []],
        "label": [key for key in spec.get("Labels") or {} if "." not in key],
        "constraint": placement.get("Constraints") or [],
        "placement-pref": ["spread=" + it["Spread"]["SpreadDescriptor"] for it in preferences],
        "publish": [it["TargetPort"] for it in (spec.get("EndpointSpec") or {}).get("Ports") or []],
        "network": [network_names.get(it["Target"], it["Target"]) for it in task.get("Networks") or []],
        "secret": [it["SecretName"] for it in container.get("Secrets") or []],
        "config": [it["ConfigName"] for it in container.get("Configs") or []],
        "mount": [it["Target"] for it in container.get("Mounts") or []],
    }
