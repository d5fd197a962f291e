"""Random stack files as values: every key of compose 3.13, in its short and long forms.

The grammar is written independently of the simulator's table of keys. A tuple is a choice, a list
repeats its item, and a dict has some of its keys (those that end with `!` always).
"""

from dataclasses import dataclass
from random import Random


@dataclass(frozen=True)
class Raw:
    """A scalar that is written as it is."""

    text: str


Value = None | bool | int | float | str | Raw | list["Value"] | dict[str, "Value"]

VARIABLES = {"TAG": "1.27", "COUNT": "3", "EMPTY": "", "YES": "yes", "WORDS": "two words"}
ENV_FILES = {"a.env": "A9=file\n# note\nTAG\nQUOTED='x y'\n", "b.env": "\ufeffA9=later\r\n  B=\r\n"}


def words(text: str) -> tuple[str, ...]:
    return tuple(text.split())


def keys(names: str, value: object) -> dict[str, object]:
    return dict.fromkeys(names.split(), value)


NAMES = "web web9 web10 v6-dns v6data db_1 DB a.b y"
LABELS = "A9 A10 A09 HOST_ROOT HOSTNAME a-b a.b aB 1st 10 TAG EMPTY on 키 " + "long." * 27
NAME = words(NAMES)
TEXT = (
    NAME,
    words("$TAG ${TAG} ${NONE:-d} ${EMPTY:-d} ${EMPTY-d} $$TAG ${WORDS} a${NONE}b ${TAG:?set}"),
    words("true No null ~ 1 010 1.5 1e3 0x1F 22:22 2026-01-02 2026-1-2T3:04:05Z - -x --- ...a <<"),
    words(r"""a:b a: *a &a !a hi!,you %a @a `a` #a a#b it's "q" a\b [a] {{.Node.ID}} é 한글 🐳 a?b ="""),
    ("", " a", "a ", "a: b", "a #b", "- a", "a\tb", "\x1b[0m", "a\xa0b", "a\r\nb", "word " * 30 + "end"),
    ("a\nb", "a\n", "a\n\n", " a\nb\n", "\na", "a \nb", "a\n\n  b\n", "a\n\tb\n"),
)
SPELLINGS = "0400 0o17 0x1F 1_000 1e3 1.50 +1 .5 1234567.5 yes 1.2.3 2026-02-30 2026-01-02"
TAGGED = ('!!int "2"', "!!str 1", "!!float 3", "!reset 5", "!!binary aGk=")
TIMES = ("2026-01-02T03:04:05.50+09:00", "2026-01-02 3:04:05")
NUMBER = (0, 7, -1, 0.25, tuple(map(Raw, words(SPELLINGS) + TAGGED + TIMES)))
COUNT = (0, 1, 2, 10, "${COUNT}", Raw("0440"))
BOOL = (True, False, Raw("True"), Raw('!!bool "true"'))
FLAG = (*BOOL, "${YES}", "${NONE:-off}")
DURATION = words("0s 10s 90s 1h 1.5m 500ms 1m30s 100us ${COUNT}s")
BYTES = words("0 512 64k 50M 1g 1.5G 20MiB 1gb")
OPTIONS = keys(LABELS, (TEXT, NUMBER))
SCALARS = keys(LABELS, (TEXT, TEXT, NUMBER, None))
PAIRS = (SCALARS, [words("A9=1 A9=2 A10= TAG EMPTY NONE a.b=c=d HOSTNAME=$TAG HOST_ROOT=true")])
HOSTS = (keys(NAMES, ("10.0.0.1", "[::1]", None)), [words("a:10.0.0.1 b=10.0.0.2 c:::1 d=[::1] e")])
COMMAND = ([TEXT], ("", "run", "sh -c 'a && b'", 'a "b c" d\\ e', "a # b", "a\nb $$X", "a ''"))
ANY = (TEXT, NUMBER, None, BOOL, SCALARS, [(TEXT, [NUMBER], SCALARS)])
EXTENSIONS = keys("x-a9 x-a10", ANY)
REFERENCES = [(NAME, {"source!": NAME, "target": TEXT, **keys("uid gid", ("0", "103")), "mode": COUNT})]
PORT = (
    (80, 3000),
    words("81 8080:80 53:53 53:53/udp 9-11:99-101 70-72:80 3000-3001 1:2/sctp ${COUNT}:80 5:6/TCP"),
    words("0.0.0.0:80:80 127.0.0.1:81:80 127.0.0.1::80 [::1]:82:80 [::]:83:80 127.0.0.1:8-9:80"),
    {
        "target!": (80, 53),
        "published": (53, 8080, 0),
        "protocol": ("tcp", "udp"),
        "mode": ("host", "ingress"),
    },
)
MOUNT = (
    words("/a data:/a data:/b:ro ./src:/b ~/c:/c .:/d /h:/d:ro,rshared data:/e:nocopy /h:/f:z /h/:/g/"),
    {
        "type!": words("volume bind tmpfs npipe cluster"),
        "source!": words("data ./src /h ~"),
        "target!": words("/a /b /c"),
        "read_only": FLAG,
        "consistency": "cached",
        "bind": {"propagation": "rslave", "create_host_path": True},
        "volume": {"nocopy": FLAG, "subpath": NAME},
        "tmpfs": {"size": (0, 1000)},
    },
)
UPDATE = {
    **keys("delay monitor", DURATION),
    "parallelism": COUNT,
    "failure_action": words("pause continue rollback"),
    "max_failure_ratio": (0, 1, 0.3, "${NONE:-0.1}"),
    "order": words("start-first stop-first"),
}
AMOUNTS = {"cpus": words("0.5 2 0.001"), "memory": BYTES}
GENERIC = [{"discrete_resource_spec": {"kind": "gpu", "value": (0, 2)}}]
DEPLOY = {
    **keys("update_config rollback_config", UPDATE),
    "mode": words("replicated global replicated-job global-job"),
    "replicas": COUNT,
    "labels": PAIRS,
    "endpoint_mode": ("vip", "dnsrr"),
    "resources": {
        "limits": {**AMOUNTS, "pids": (0, 100)},
        "reservations": {**AMOUNTS, "generic_resources": GENERIC},
    },
    "restart_policy": {"condition": ("any", "none"), "max_attempts": COUNT, **keys("delay window", DURATION)},
    "placement": {
        "constraints": [("node.role == manager", "node.labels.a!=b")],
        "preferences": [{"spread": "node.labels.zone"}],
        "max_replicas_per_node": COUNT,
    },
}
BUILD = {
    **keys("context dockerfile network target", TEXT),
    **keys("args labels", PAIRS),
    "cache_from": [NAME],
    "extra_hosts": HOSTS,
    "shm_size": (BYTES, 64),
}
ATTACHMENT = {
    "aliases": [NAME],
    "driver_opts": OPTIONS,
    "ipv4_address": ("10.0.0.5", "10.0.0.6"),
    "ipv6_address": "::5",
}
SERVICE = {
    **keys("cgroupns_mode cgroup_parent container_name domainname hostname image ipc isolation", TEXT),
    **keys("mac_address network_mode restart stop_signal user userns_mode working_dir", TEXT),
    **keys("cap_add cap_drop depends_on devices external_links links security_opt", [NAME]),
    **keys("dns dns_search tmpfs", (NAME, [NAME])),
    **keys("privileged read_only stdin_open tty", FLAG),
    **keys("command entrypoint", COMMAND),
    **keys("environment labels sysctls", PAIRS),
    **keys("configs secrets", REFERENCES),
    **EXTENSIONS,
    "build": (TEXT, BUILD),
    "credential_spec": keys("config file registry", NAME),
    "deploy!": (DEPLOY, DEPLOY, None),
    "env_file": ("a.env", [tuple(ENV_FILES)]),
    "expose": [(80, "81", "82-84/udp")],
    "extra_hosts": HOSTS,
    "healthcheck": {
        **keys("interval timeout start_period start_interval", DURATION),
        "test": COMMAND,
        "retries": COUNT,
        "disable": FLAG,
    },
    "init": BOOL,
    "logging": {"driver": ("syslog", "json-file"), "options": SCALARS},
    "networks": ([NAME], keys("web9 web10 DB", (None, ATTACHMENT, ATTACHMENT))),
    "oom_score_adj": COUNT,
    "pid": ("host", None),
    "ports": [PORT],
    "shm_size": BYTES,
    "stop_grace_period": DURATION,
    "ulimits": keys("nofile nproc memlock", (COUNT, -1, keys("soft! hard!", COUNT))),
    "volumes": [MOUNT],
}
OBJECT = {"name": NAME, "labels": PAIRS, **EXTENSIONS}
DRIVER = {"driver!": NAME, "driver_opts": OPTIONS}
EXTERNAL = ({"external!": FLAG, "name": NAME, **EXTENSIONS}, {"external!": {"name": NAME}})
NETWORK = {
    **OBJECT,
    **DRIVER,
    **keys("internal attachable", FLAG),
    "ipam": {"driver": "default", "config": [{"subnet": "10.1.0.0/24"}]},
}
CLUSTER_VOLUME = {
    **keys("group availability", NAME),
    "access_mode": {
        **keys("scope sharing", NAME),
        "block_volume": {},
        "mount_volume": {"fs_type": "xfs", "mount_flags": [NAME]},
    },
    "accessibility_requirements": keys("requisite preferred", [{"segments": PAIRS}]),
    "capacity_range": keys("required_bytes limit_bytes", BYTES),
    "secrets": [keys("key secret", NAME)],
}
DATA = {**OBJECT, "file!": words("a.env ./b/../c /etc/d"), "template_driver": "golang"}
FILE = {
    "services!": keys("web9! web10", SERVICE),
    "networks": keys(NAMES, (None, NETWORK, EXTERNAL)),
    "volumes": keys(NAMES, (None, {**OBJECT, **DRIVER, "x-cluster-spec": CLUSTER_VOLUME}, EXTERNAL)),
    "secrets": keys(NAMES, (DATA, DRIVER, EXTERNAL)),
    "configs": keys(NAMES, (DATA, EXTERNAL)),
    **EXTENSIONS,
}
WRONG = (None, True, 5, -1, 1.5, "text", "${", "${NONE:?set}", [NAME], [{"a!": NAME}], {"unknown!": 1})


def draw(random: Random, grammar: object, density: float) -> Value:
    """A random value of a grammar. `density` scales how many optional keys it has."""
    match grammar:
        case tuple():
            return draw(random, random.choice(grammar), density)
        case [item]:
            items = [draw(random, item, density) for _ in range(random.randrange(5))]
            # Drop the duplicates.
            return [value for index, value in enumerate(items) if value not in items[:index]]
        case dict():
            # The fewer keys a mapping has, the likelier each is.
            chance = density * max(0.3, 3 / (len(grammar) + 2))
            chosen = [key for key in grammar if key.endswith("!") or random.random() < chance]
            random.shuffle(chosen)
            return {key.rstrip("!"): draw(random, grammar[key], density) for key in chosen}
        case None | int() | float() | str() | Raw():
            return grammar
    raise TypeError(f"not a grammar: {grammar!r}")


def mappings(value: Value) -> list[dict[str, Value]]:
    """The mappings in a value that are not empty."""
    if isinstance(value, dict) and value:
        return [value, *mappings(list(value.values()))]
    if isinstance(value, list):
        return [mapping for item in value for mapping in mappings(item)]
    return []


def stack(random: Random) -> list[Value]:
    """The files of one command. Some have an older version, and some one wrong value."""
    is_old = random.random() < 0.08
    version = f"3.{random.randrange(13)}" if is_old else random.choice([None, "3", "3.13"])
    density = 0.15 if is_old else 1
    file_count = random.choice([1, 2, 2, 3])
    files = [draw(random, FILE, density) for _ in range(file_count)]

    if not is_old and random.random() < 0.2:
        mapping = random.choice(mappings(files))
        mapping[random.choice(list(mapping))] = draw(random, WRONG, 1)

    if version:
        for file in files:
            top_level = mappings(file)[0]
            top_level["version"] = version
    return files
