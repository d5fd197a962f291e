"""The grammar of `generate`, narrowed to files that a swarm often accepts and whose tasks often start."""

from random import Random

from .generate import FILE, NAMES, NETWORK, OBJECT, PAIRS, SERVICE, Value, draw, keys, words

ALL_NAMES = " ".join(f"{name}!" for name in NAMES.split())
DATA = {"labels": PAIRS, "file!": words("a.env b.env")}
OVERLAY = {key: value for key, value in NETWORK.items() if key not in ("driver!", "ipam", "name")}
EXTERNAL_NAMES = words("edge db_net")
EXTERNAL = {"external!": True, "name!": EXTERNAL_NAMES}
# These keys replace those of `SERVICE`, with or without `!`.
NARROW = {
    **keys("cap_add cap_drop", [words("NET_ADMIN cap_chown ALL")]),
    "image!": words("nginx app:$TAG example.com:5000/a/b:1 redis@sha256:" + "ab" * 32),
    "isolation": words("default Default"),
    "credential_spec": {"file!": "a.json"},
    "restart": words("no always on-failure:2"),
    "stop_signal": "SIGINT",
    "sysctls": {"net.core.somaxconn": (0, 1024)},
}
WIDE = {key: value for key, value in SERVICE.items() if f"{key}!" not in NARROW}
DEPLOYABLE = {
    **{key: value for key, value in FILE.items() if key.startswith("x-")},
    "services!": keys("web9! web10", WIDE | NARROW),
    "networks!": keys(ALL_NAMES, (None, OVERLAY, OVERLAY, EXTERNAL)),
    "volumes!": {"data!": (None, OBJECT, EXTERNAL)},
    **keys("secrets! configs!", keys(ALL_NAMES, DATA)),
}


def deployable(random: Random) -> Value:
    """A random stack file of the narrowed grammar."""
    return draw(random, DEPLOYABLE, random.choice([0.3, 0.6, 1]))
