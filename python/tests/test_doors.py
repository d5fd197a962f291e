"""On generated stacks, Python and the program report the same findings and the same fixes."""

import json
from pathlib import Path
from typing import Any

from conftest import Program
from hypothesis import HealthCheck, Phase, given, settings
from hypothesis import strategies as st

from docker_swarmlab import Lab, Search, SequenceSearch, check, search

RUN_COUNT = 30
# Each case overwrites the files in the folder, so the cases of a law can share its fixtures.
LAW = settings(
    max_examples=8,
    deadline=None,
    derandomize=False,
    database=None,
    phases=[Phase.generate],
    suppress_health_check=[HealthCheck.function_scoped_fixture],
)
SCENARIO = """\
cluster: {managers: 1, workers: 3}
steps:
- run: docker stack deploy -d -c s.yml s
"""
IMAGES: list[dict[str, Any]] = [
    {"image": "nginx"},
    {"image": "shop/app"},
    {"image": "redis", "volumes": ["data:/data"]},
    {"image": "postgres:16", "volumes": ["/srv/db:/var/lib/postgresql/data"]},
    {"image": "httpd:alpine", "healthcheck": {"test": "curl -f localhost"}},
]
DEPLOY_KEYS: dict[str, list[Any]] = {
    "replicas": [2, 3],
    "restart_policy": [{"condition": "on-failure"}, {"condition": "none"}, {"max_attempts": 1}],
    "update_config": [{"order": "start-first"}, {"parallelism": 0}],
    "placement": [{"constraints": ["node.role == worker"]}, {"max_replicas_per_node": 1}],
}


@st.composite
def services(draw: st.DrawFn, port: int) -> dict[str, Any]:
    deploy_keys = {key: st.sampled_from(values) for key, values in DEPLOY_KEYS.items()}
    ports: list[list[Any]] = [
        [],
        [f"{port}:80"],
        [{"mode": "host", "published": port, "target": 80}],
    ]
    return {
        **draw(st.sampled_from(IMAGES)),
        "ports": draw(st.sampled_from(ports)),
        "deploy": draw(st.fixed_dictionaries({}, optional=deploy_keys)),
    }


def load(one: dict[str, Any], two: dict[str, Any]) -> Lab:
    stack = {"services": {"one": one, "two": two}, "volumes": {"data": {}}}
    Path("s.yml").write_text(json.dumps(stack))
    Path("s.yaml").write_text(SCENARIO)
    return Lab.load("s.yaml")


def answer(report: dict[str, Any]) -> tuple[list[tuple[str, bool]], list[str]]:
    """The ID of each finding with whether it fails, and the fixes in words."""
    verdict = report["verdict"]
    fixes = verdict["fixes"]["fixes"] if verdict.get("fixes") else []
    return (
        [(finding["id"], finding["fails"]) for finding in verdict["findings"]],
        [fix["change"]["what"] for fix in fixes],
    )


@LAW
@given(one=services(81), two=services(82))
def test_check_answers_as_the_program_does(
    program: Program, one: dict[str, Any], two: dict[str, Any]
) -> None:
    findings = check(load(one, two), Search(runs=RUN_COUNT))
    printed = program(f"check s.yaml --runs {RUN_COUNT} --format json")
    assert answer(findings.data()) == answer(json.loads(printed))


@LAW
@given(one=services(81), two=services(82))
def test_search_answers_as_the_program_does(
    program: Program, one: dict[str, Any], two: dict[str, Any]
) -> None:
    findings = search(load(one, two), SequenceSearch(1, runs=RUN_COUNT))
    printed = program(f"check s.yaml --depth 1 --runs {RUN_COUNT} --format json")
    assert answer(findings.data()) == answer(json.loads(printed))
