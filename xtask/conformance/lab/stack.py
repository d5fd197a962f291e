"""A stack file that changes at random from one deployment to the next."""

import json

from draws import Draws
from world import Json

NAMES = ["app", "cache", "queue"]
EDIT_WEIGHTS = {
    "image": 6,
    "replicas": 4,
    "environment": 3,
    "ports": 3,
    "placement": 4,
    "resources": 3,
    "update_config": 4,
    "restart_policy": 2,
    "secrets": 1.5,
    "labels": 1.5,
    "volumes": 1,
    "healthcheck": 1,
    "networks": 1,
    "mode": 0.4,
}
DEPLOY_KEYS = {"mode", "placement", "resources", "update_config", "restart_policy", "labels"}


class Stack:
    def __init__(self, draw: Draws) -> None:
        self.draw = draw
        self.services: dict[str, Json] = {}
        self.secret = "one"

    def change(self) -> None:
        """Draws the first services, or else adds, removes and edits some."""
        draw = self.draw
        services = self.services
        if not services:
            services.update({name: self._service() for name in draw.sample(NAMES, draw.one(1, 2, 2))})
            return

        for _ in range(draw.one(0, 1, 1, 1, 2, 2, 3)):
            name = draw.choice(NAMES)
            if name not in services and draw.chance(0.35):
                services[name] = self._service()
            elif name in services and len(services) > 1 and draw.chance(0.2):
                del services[name]
            else:
                self._edit(services[draw.choice(sorted(services))])

        if draw.chance(0.06):
            self.secret = draw.one("one", "two")

    def files(self) -> dict[str, str]:
        """Returns the stack file and the file of its secret. Only what a service uses is declared."""
        document: Json = {"version": "3.12", "services": self.services}
        from_file = {"own": {"file": "./own.txt"}}
        declarations: Json = {"secrets": from_file, "configs": from_file, "volumes": {"data": {}}}
        for key, declaration in declarations.items():
            if any(key in service for service in self.services.values()):
                document[key] = declaration

        networks = {name for service in self.services.values() for name in service.get("networks", [])}
        if networks:
            document["networks"] = {
                name: {"external": True} if name == "front" else {} for name in sorted(networks)
            }
        return {"shop.yml": _yaml(document), "own.txt": self.secret + "\n"}

    def _service(self) -> Json:
        draw = self.draw
        service = {
            "image": "web:1" if draw.chance(0.85) else draw.image(),
            "deploy": {"mode": "global"} if draw.chance(0.15) else {"replicas": draw.one(1, 1, 2, 2, 3)},
        }
        for _ in range(draw.one(0, 1, 2, 3)):
            self._edit(service)
        return service

    def _edit(self, service: Json) -> None:
        draw = self.draw
        deploy = service["deploy"]
        match key := draw.weighted(EDIT_WEIGHTS):
            case "image":
                service[key] = draw.image()
            case "replicas":
                if "mode" not in deploy:
                    deploy[key] = draw.one(0, 1, 2, 3, 4)
            case "mode":
                deploy.pop("replicas", None)
                self._toggle(deploy, key, "global")
            case "secrets":
                self._toggle(service, draw.one("secrets", "configs"), ["own"])
            case _:
                self._toggle(deploy if key in DEPLOY_KEYS else service, key, self._value(key))

    def _toggle(self, parent: Json, key: str, value: object) -> None:
        if key in parent and self.draw.chance(0.5):
            del parent[key]
        else:
            parent[key] = value

    def _value(self, key: str) -> object:
        """Draws a value for a key of a service or of its `deploy` section."""
        draw = self.draw
        match key:
            case "environment":
                return {"MODE": draw.choice("abc")}
            case "ports":
                port = draw.one(8080, 8083, 8084, 9000)
                return [draw.one(f"{port}:80", {"target": 80, "published": port, "mode": "host"})]
            case "placement":
                return draw.one(
                    {"constraints": [draw.constraint()]},
                    {"constraints": [draw.constraint()]},
                    {"preferences": [{"spread": "node.labels.zone"}]},
                    {"max_replicas_per_node": 1},
                )
            case "resources":
                cpus = draw.one("0.4", "0.6")
                memory = draw.one("1500M", "2G", "3G")
                return {"reservations": draw.one({"cpus": cpus}, {"memory": memory})}
            case "update_config":
                return self._policy("update") or {"order": "start-first"}
            case "restart_policy":
                return self._policy("restart") or {"condition": "on-failure"}
            case "labels":
                return {"team": draw.choice("ab")}
            case "volumes":
                return ["data:/data"]
            case "healthcheck":
                return draw.one(
                    {"test": "exit 1", "interval": "5s", "retries": 1},
                    {"test": "true", "interval": "5m", "start_period": "20s", "start_interval": "2s"},
                )
            case "networks":
                return [draw.one("front", "inner")]
        raise KeyError(key)

    def _policy(self, kind: str) -> Json:
        return {key.replace("-", "_"): value for key, value in self.draw.policy(kind).items()}


def _yaml(mapping: Json, indent: str = "") -> str:
    text = ""
    for key, value in mapping.items():
        if isinstance(value, dict) and value:
            text += f"{indent}{key}:\n" + _yaml(value, indent + "  ")
        else:
            text += f"{indent}{key}: {json.dumps(value)}\n"
    return text
