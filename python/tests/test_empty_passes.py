"""A test does not pass in silence because of a typo, or because its cases lack a feature."""

import pickle

import pytest
from hypothesis import given, settings

from docker_swarmlab import Lab, Machines, NotFoundError, Property, Service, ViolationError
from docker_swarmlab.strategies import PlacementCase, any_clusters, placements

FEW = settings(max_examples=12, deadline=None, derandomize=False, database=None)
MIXED_CLUSTER = """\
cluster:
  managers: [{name: m, engine_labels: {disk: ssd}}]
  workers: [{name: w, count: 2, labels: {zone: a}}]
"""


def test_nodes_are_grouped_by_each_attribute() -> None:
    [web] = Lab(MIXED_CLUSTER).service(Service("web", replicas=3)).play().placement()

    assert web.checked_tasks_per("node.role") == {"manager": 1, "worker": 2}
    assert web.checked_tasks_per("node.labels.zone") == {"": 1, "a": 2}
    assert web.checked_tasks_per("engine.labels.disk") == {"": 2, "ssd": 1}
    assert list(web.checked_tasks_per("node.id").values()) == [1, 1, 1]
    with pytest.raises(NotFoundError, match="no node has the label `rack`"):
        web.checked_skew("rack")


@FEW
@given(any_clusters(1, 2))
def test_a_drawn_cluster_may_lack_a_label_of_its_strategy(cluster: Machines) -> None:
    lab = pickle.loads(pickle.dumps(Lab.cluster(**cluster).service(Service("web"))))
    [web] = lab.play().placement()

    racks = web.checked_tasks_per("rack").values()
    assert web.checked_skew("rack") == max(racks, default=0) - min(racks, default=0)
    with pytest.raises(NotFoundError, match="did you mean `zone`"):
        web.checked_skew("zoen")


@FEW
@given(placements(features=[], require=["nested-spread", "shared-host-port"]))
def test_every_service_has_the_required_features(case: PlacementCase) -> None:
    assert len(case.services) >= 2
    assert all(len(one.spread) == 2 and one.host_ports == [80] for one in case.services)


def test_features_that_no_case_can_have_are_refused() -> None:
    with pytest.raises(ValueError, match="a global service has neither"):
        placements(require=["global", "spread"])


def test_the_verdict_names_a_service_that_never_had_a_node() -> None:
    lab = Lab.cluster().service(Service("web", constraints=["node.labels.zoen==a"]))
    verdict = lab.always(Property.serving("web", per="node", at_most=1)).play().verdict()

    assert verdict
    [assumption] = verdict.assumed
    assert assumption.kind == "never-placed"
    assert "zoen" in assumption.subjects[0]


def test_an_update_has_to_finish() -> None:
    web = Service("web", memory_reserved_bytes=5 << 30, update_order="start-first")
    Lab.cluster(1, 1).service(web).play(["update web"]).check_updates()

    swarm = Lab.cluster(1, 0).service(web).play(["update web"])
    with pytest.raises(ViolationError, match="insufficient resources") as error:
        swarm.check_updates()
    assert not Lab(error.value.scenario).run(check=False)
