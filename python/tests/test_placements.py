"""Services, the placement that a test reads, and the cases that `placements` draws."""

import json
import os
import pickle
import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any, get_args

import pytest
from hypothesis import HealthCheck, Phase, find, given, seed, settings
from hypothesis import strategies as st

from docker_swarmlab import CommandError, Lab, Node, Property, Service, ServicePlacement
from docker_swarmlab.strategies import (
    DrawnOperation,
    PlacementCase,
    ServiceFeature,
    Story,
    any_clusters,
    placements,
    placements_on,
    services_on,
    stories,
)

# No drawn cluster may give a warning, such as the one for two managers.
pytestmark = pytest.mark.filterwarnings("error::UserWarning")

GUIDE = Path(__file__).parents[2] / "docs/guides/placement-tests.md"
IS_SHORT = "SWARMLAB_SHORT_TESTS" in os.environ
FEW = settings(
    deadline=None,
    derandomize=False,
    database=None,
    max_examples=25,
    suppress_health_check=[HealthCheck.too_slow],
)
OWN = Lab.cluster(
    [Node("boss", paused=True)], [Node("w", count=2, labels={"disk": "ssd"}, memory="1000MiB")]
)


def test_a_service_is_its_command() -> None:
    web = Service("web", replicas=3, spread=["node.labels.disk"], memory_reserved_bytes=600 << 20)
    assert str(web) == (
        "docker service create --detach --name web --replicas 3"
        " --placement-pref spread=node.labels.disk --reserve-memory 600MiB nginx"
    )
    assert eval(repr(web)) == pickle.loads(pickle.dumps(web)) == web
    (placed,) = OWN.service(web).play().placement()
    assert placed.spec == replace(web, image="nginx:latest")
    assert [node.labels for node in placed.nodes()] == [{"disk": "ssd"}] * 2
    assert placed.checked_tasks_per("node") == {"w1": 1, "w2": 1}
    assert placed.checked_skew("disk") == 0
    (pending,) = placed.pending()
    assert "insufficient resources on 2 nodes" in str(pending.pending_reason)


def test_a_property_waits_for_a_service_that_is_added_later() -> None:
    assert OWN.always(Property.serving("web", at_least=1)).service(Service("web")).run()


def test_wrong_arguments_are_errors() -> None:
    wrong: Any = "wrong"
    with pytest.raises(ValueError, match="`stop-first` or `start-first`"):
        OWN.service(Service("web", update_order=wrong))
    with pytest.raises(CommandError, match="replicas"):
        OWN.service(Service("web", mode="global", replicas=2)).play()
    with pytest.raises(ValueError, match="`max-per-node`"):
        placements(features=[wrong])
    with pytest.raises(ValueError, match="cannot draw 7 to 6 workers"):
        placements(min_workers=7)
    with pytest.raises(ValueError, match="negative"):
        placements(max_operations=-1)


@FEW
@given(
    placements(
        features=get_args(ServiceFeature), max_operations=2, operations=get_args(DrawnOperation)
    )
)
def test_the_file_of_a_case_repeats_it(case: PlacementCase) -> None:
    swarm = case.play()
    assert Lab(case.replay()).run().end.placement() == swarm.placement()
    for service in swarm.placement():
        (inspected,) = json.loads(swarm.docker(f"docker service inspect {service.name}").stdout)
        rules = inspected["Spec"]["TaskTemplate"]["Placement"]
        assert service.spec.constraints == rules.get("Constraints", [])
        assert all(service.allows(node) for node in service.nodes())


@FEW
@given(placements_on(OWN.service(Service("own")), max_services=1), services_on(OWN))
def test_services_fit_a_lab_of_the_caller(case: PlacementCase, service: Service) -> None:
    assert [one.name for one in case.play().placement()] == ["own", "svc1"]
    assert not any("zone" in constraint for constraint in service.constraints)


def test_kinds_of_operations_alone_draw_some() -> None:
    lab = OWN.service(Service("own"))
    cases = placements_on(lab, min_services=0, max_services=0, operations=["scale-up"])
    (own,) = find(cases, lambda case: bool(case.operations), settings=FEW).play().placement()
    assert own.checked_tasks_per("node.hostname") == {"w1": 1, "w2": 1}


@FEW
@given(stories(any_clusters(), lambda nodes: Lab.cluster(**nodes).service(Service("web")), 1))
def test_stories_take_any_clusters(story: Story) -> None:
    assert len(story.play().placement()[0].tasks) == 1


def over_zones(service: ServicePlacement) -> bool:
    return service.spec.spread[:1] == ["node.labels.zone"]


def is_even(case: PlacementCase) -> bool:
    services = case.play().placement()
    return all(one.checked_skew("zone") <= 1 for one in services if over_zones(one))


def stays_even(case: PlacementCase) -> bool:
    pairs = zip(case.lab().play().placement(), case.play().placement(), strict=True)
    return all(
        old.checked_skew("zone") > 1 or new.checked_skew("zone") <= 1
        for old, new in pairs
        if over_zones(old)
    )


def uses_each_zone(case: PlacementCase) -> bool:
    zones = [one.checked_tasks_per("zone") for one in case.play().placement() if over_zones(one)]
    return not any(0 in one.values() and max(one.values()) > 1 for one in zones if "" not in one)


def uses_all_room(case: PlacementCase) -> bool:
    return not any(
        sum(node.cpu_free_nano for node in one.eligible_nodes) >= one.spec.cpu_reserved_nano
        and sum(node.memory_free_bytes for node in one.eligible_nodes)
        >= one.spec.memory_reserved_bytes
        for one in case.play().placement()
        if one.pending() and one.eligible_nodes
    )


def can_be_updated(case: PlacementCase) -> bool:
    before, after = case.lab().play().placement(), case.play().placement()
    return all(old.pending() or not new.pending() for old, new in zip(before, after, strict=True))


# The false beliefs of the guide.
BELIEFS: dict[Callable[[PlacementCase], bool], st.SearchStrategy[PlacementCase]] = {
    is_even: placements(min_workers=2, max_services=12, features=["spread"]),
    stays_even: placements(
        min_workers=3,
        max_workers=8,
        features=["spread"],
        max_operations=3,
        operations=["scale-down"],
    ),
    uses_each_zone: placements(features=["spread"], max_operations=2, operations=["maintain"]),
    uses_all_room: placements(features=["reservations"]),
    can_be_updated: placements(
        features=["global", "reservations", "max-per-node", "host-ports", "update-policy"],
        max_operations=2,
        operations=["update"],
    ),
}


def counterexample(
    belief: Callable[[PlacementCase], bool], number: int, *phases: Phase
) -> tuple[PlacementCase, str] | None:
    """The last case that breaks a belief, and what Hypothesis reports."""
    failed = []

    @seed(number)
    @settings(FEW, max_examples=100, phases=phases)
    @given(BELIEFS[belief])
    def holds(case: PlacementCase) -> None:
        if not belief(case):
            failed.append(case)
            raise AssertionError

    try:
        holds()
    except AssertionError as error:
        return failed[-1], "\n".join(error.__notes__)
    return None


@pytest.mark.parametrize("belief", BELIEFS)
def test_a_false_belief_fails(belief: Callable[[PlacementCase], bool]) -> None:
    run_count = 5 if IS_SHORT else 20
    missed = [n for n in range(run_count) if not counterexample(belief, n, Phase.generate)]
    assert len(missed) <= run_count // 20


@pytest.mark.parametrize("belief", [uses_each_zone] if IS_SHORT else BELIEFS)
def test_a_failure_shrinks_and_shows_its_commands(belief: Callable[[PlacementCase], bool]) -> None:
    found = counterexample(belief, 0, Phase.generate, Phase.shrink)
    assert found
    case, report = found
    workers = case.cluster["workers"]
    assert isinstance(workers, list)
    assert len(workers) <= 4
    assert len(case.services) <= 2
    for text in ("manager manager1: ", f"$ {case.services[0]}", "svc1 on "):
        assert text in report


def test_the_property_of_the_guide_holds() -> None:
    code = "\n".join(re.findall(r"```python\n(.*?)```", GUIDE.read_text(), re.DOTALL))
    Path("guide.py").write_text(code)
    names: dict[str, Any] = {}
    exec(compile(code, "guide.py", "exec"), names)
    names["test_tasks_meet_their_constraints_and_are_spread_evenly"]()
