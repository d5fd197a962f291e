"""With the default number of examples, ten false properties each fail in 19 of 20 runs."""

import os
from collections.abc import Callable
from pathlib import Path

import pytest
from hypothesis import HealthCheck, Phase, given, seed, settings

from docker_swarmlab import Lab, Property, ViolationError
from docker_swarmlab.strategies import Story, clusters, stories


def reserving(deploy: str, gib: int) -> str:
    return f"{deploy}, resources: {{reservations: {{memory: {gib}G}}}}"


PLACED = Property.pending("*", at_most=0)
# Each has the key `deploy` of every service of the stack `s`, and what is expected of the lab.
CASES: dict[str, tuple[dict[str, str], Callable[[Lab], Lab]]] = {
    "smallest": ({"web": reserving("replicas: 3", 3)}, lambda lab: lab.at_end(PLACED)),
    "spare room": (
        {"web": reserving("replicas: 2", 3)},
        lambda lab: lab.always(PLACED.tolerate("30s")),
    ),
    "uniform": (
        {"web": reserving("replicas: 4", 9)},
        lambda lab: lab.at_end(Property.serving("s_web", at_most=3)),
    ),
    "just fits": (
        {"web": reserving("replicas: 6, update_config: {order: start-first}", 3)},
        lambda lab: lab.only("update").at_end(PLACED),
    ),
    "served": (
        {"web": "replicas: 4"},
        lambda lab: lab.always(Property.serving("s_web", at_least=1)),
    ),
    "balanced": ({"web": "replicas: 4"}, lambda lab: lab.at_end(Property.max_skew("s_web", 1))),
    "headroom": (
        {"web": reserving("replicas: 2", 2)},
        lambda lab: lab.at_end(Property.max_reserved("*", memory_percent=80)),
    ),
    "stays": ({"db": ""}, lambda lab: lab.always(Property.stays("s_db", per="zone"))),
    "apart": (
        {"db": "", "standby": ""},
        lambda lab: lab.at_end(Property.apart("s_db", "s_standby")),
    ),
    "two of three": (
        {"zk1": "", "zk2": "", "zk3": ""},
        lambda lab: lab.always(Property.serving("s_zk?", at_least=2)),
    ),
}


def effect(lab: Lab, operations: list[str]) -> str:
    try:
        lab.play(operations)
    except ViolationError as error:
        return str(error)
    return ""


def is_found(case: str, number: int) -> bool:
    @seed(number)
    @settings(
        deadline=None,
        database=None,
        phases=[Phase.generate],
        report_multiple_bugs=False,
        suppress_health_check=[HealthCheck.too_slow],
    )
    @given(stories(clusters(), lambda nodes: CASES[case][1](Lab.stack("s.yml", **nodes))))
    def holds(story: Story) -> None:
        if case != "just fits" or not effect(story.lab, []):
            story.play()

    try:
        holds()
    except ViolationError as error:
        return "no service" not in str(error)
    return False


@pytest.mark.parametrize("case", CASES)
def test_a_false_property_fails(case: str) -> None:
    lines = (f"  {name}: {{image: nginx, deploy: {{{it}}}}}" for name, it in CASES[case][0].items())
    Path("s.yml").write_text("\n".join(["services:", *lines]))
    # `cargo xtask test` makes a quarter of the runs.
    run_count = 5 if "SWARMLAB_SHORT_TESTS" in os.environ else 20
    missed = [number for number in range(run_count) if not is_found(case, number)]
    assert len(missed) <= run_count // 20
