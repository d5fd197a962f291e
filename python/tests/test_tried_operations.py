"""A test says which operations it has tried, and which it has left out."""

import pytest
from hypothesis import given, settings

from docker_swarmlab import Lab, Machines, Property, SequenceSearch, Service, ViolationError, search
from docker_swarmlab.strategies import Story, clusters, stories, stories_on

FEW = settings(max_examples=20, deadline=None, derandomize=True, database=None)
ONE_ON_EACH = Service("web", replicas=2, max_per_node=1)


def test_a_search_and_a_session_have_the_counts() -> None:
    lab = Lab.cluster(1, 1).service(ONE_ON_EACH).at_end(Property.quorum()).only("drain", "update")
    findings = search(lab, SequenceSearch(1, only_expected=True))

    assert findings.tried.counts == {"update": 1}
    assert findings.left_out == ["drain manager1, worker1 (web would lack a node or room)"]
    assert lab.play(["update web", "update web"]).tried().counts == {"update": 2}


def test_the_statistics_have_what_was_played(monkeypatch: pytest.MonkeyPatch) -> None:
    events: list[tuple[object, ...]] = []
    monkeypatch.setattr("hypothesis.event", lambda *event: events.append(event))

    @FEW
    @given(stories_on(Lab.cluster().service(ONE_ON_EACH).only("update"), 1))
    def play(story: Story) -> None:
        story.play()

    play()
    assert ("tried update", 1) in events


def test_a_strategy_says_why_it_lacks_a_named_operation() -> None:
    lab = Lab.cluster(1, 1).service(ONE_ON_EACH)
    with pytest.raises(ValueError, match="web would lack a node or room"):
        stories_on(lab.only("drain"))
    with pytest.warns(UserWarning, match="web would lack a node or room"):
        stories_on(lab.only("drain", "update"))


def test_stories_fail_only_if_no_cluster_has_an_operation() -> None:
    def lab_of(cluster: Machines) -> Lab:
        return Lab.cluster(**cluster).service(ONE_ON_EACH).only("drain")

    def play_on(max_workers: int) -> None:
        @FEW
        @given(stories(clusters(2, max_workers), lab_of, 1))
        def play(story: Story) -> None:
            story.play()

        play()

    with pytest.warns(UserWarning, match="on some clusters"):
        play_on(3)
    with pytest.raises(ValueError, match="web would lack a node or room"):
        play_on(2)


def test_a_partition_runs_a_singleton_twice() -> None:
    db = Service("db", constraints=["node.role==worker"])
    lab = Lab.cluster().service(db).always(Property.serving("db", at_most=1))

    assert "partition worker1" not in lab.operations()
    assert "partition worker1" in lab.only("partition").operations()
    with pytest.raises(ViolationError, match="serving 2"):
        lab.play(["partition worker1"])


def test_a_property_can_require_the_quorum() -> None:
    lab = Lab.cluster().always(Property.quorum().tolerate("10s"))
    lab.play(["outage worker1"])
    with pytest.raises(ViolationError, match="quorum"):
        lab.play(["outage manager1"])


def test_a_strategy_warns_if_a_property_has_no_task_to_check() -> None:
    db = Service("db", constraints=["node.labels.zoen==a"])
    lab = Lab.cluster().service(db).always(Property.serving("db", at_most=1))

    with pytest.warns(UserWarning, match="would check no task"):
        stories_on(lab)
    stories_on(lab.at_end(Property.pending("db", at_least=1)))
