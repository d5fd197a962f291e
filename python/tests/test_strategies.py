"""Strategies draw and shrink choices and clusters, invariants fail tests, and the state machine."""

import pickle
import re
from collections.abc import Callable
from pathlib import Path
from random import Random

import pytest
from hypothesis import Phase, find, given, settings
from hypothesis import strategies as st
from hypothesis.stateful import initialize, invariant, rule, run_state_machine_as_test

from docker_swarmlab import Lab, Machines, Property, ScenarioError, Service, Session, ViolationError
from docker_swarmlab.strategies import LabMachine, Story, choices, clusters, stories, stories_on

SEARCH = settings(
    max_examples=300,
    deadline=None,
    derandomize=True,
    database=None,
    phases=[Phase.generate, Phase.shrink],
    stateful_step_count=3,
    report_multiple_bugs=False,
)
LAW = settings(SEARCH, max_examples=8, derandomize=False)
# If `cache` takes the big node, `db` fits nowhere.
TIE = """\
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: a-small, memory: 4GiB}, {name: big, memory: 8GiB}]
operations: {only: [update db]}
steps:
- {at: 1s, run: docker service create -d --name cache --reserve-memory 3g redis}
- {at: 2s, run: docker service create -d --name db --reserve-memory 7g nginx}
expect:
- {at: end, service: db, serving: 1}
"""
LATE = """\
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: w, count: 2}]
steps:
- {at: 1s, run: docker service create -d --name db nginx}
expect:
- {always: {from: 10s}, service: db, serving: {at_least: 1}, tolerate: 20s}
"""
LATEST = "{choice: loss-noticed, of: w1, is: latest}"


def failure(story: Story) -> ViolationError | None:
    try:
        story.play()
    except ViolationError as error:
        return error
    return None


def smallest(drawn: st.SearchStrategy[Story], seed: int = 1) -> Story:
    """The failure after shrinking. Its scenario fails too, and has no needless choice."""
    story = find(drawn, lambda it: bool(failure(it)), settings=SEARCH, random=Random(seed))
    error = failure(story)
    assert error
    replay = Lab(error.scenario).run(check=False)
    assert not replay
    assert not replay.verdict.unfollowed
    return story


def test_a_tie_is_found() -> None:
    story = smallest(stories_on(Lab(TIE)))
    assert story.operations == []
    [choice] = story.choices
    assert choice.replace("of: cache, ", "") == "{choice: node-order, order: [big]}"
    assert choice in repr(story)


def test_a_late_notice_is_found() -> None:
    assert Lab(LATE).play(["outage w1"]).verdict()
    story = smallest(stories_on(Lab(LATE)))
    assert story.operations == ["outage w1"]
    assert story.choices in ([LATEST], ["{choice: loss-noticed, is: latest}"])


def test_a_cluster_shrinks_to_the_fewest_nodes() -> None:
    Path("shop.yml").write_text("services: {web: {image: nginx}}")
    failed: list[Story] = []

    def shop(cluster: Machines) -> Lab:
        claim = Property.serving("shop_web", at_least=1).tolerate("10s")
        return Lab.stack("shop.yml", **cluster).always(claim)

    def breaks(story: Story) -> bool:
        # Shrinking starts from a large cluster, and from a failure on another node than the first.
        is_large = "count=3" in repr(story) and "'w4'" in repr(story)
        if (failed or (is_large and "outage w1" not in story.operations)) and failure(story):
            failed.append(story)
        return story in failed

    # Only about one story in a hundred is such a start.
    patient = settings(SEARCH, max_examples=1000)
    story = find(stories(clusters(2, 4), shop, 2), breaks, settings=patient, random=Random(1))
    assert (story.operations, story.choices) == (["outage w1"], [])
    assert "count=1" in repr(story)
    assert "'w3'" not in repr(story)


def test_a_failure_shows_its_cluster_and_the_services_that_took_the_room() -> None:
    large = "{image: nginx, deploy: {replicas: %d, resources: {reservations: {memory: 3G}}}}"
    services = f"cache: {large % 1}, web: {large % 2}, bystander: {{image: nginx}}"
    Path("shop.yml").write_text(f"services: {{{services}}}")
    claim = Property.serving("shop_web", at_least=2)

    @SEARCH
    @given(stories(clusters(), lambda nodes: Lab.stack("shop.yml", **nodes).at_end(claim)))
    def holds(story: Story) -> None:
        story.play()

    with pytest.raises(ViolationError, match="shop_cache on w") as error:
        holds()
    assert "shop_bystander on" not in str(error.value)
    assert "Not shown: shop_bystander." in str(error.value)
    assert [line.strip() for line in error.value.__notes__[0].splitlines()[1:7]] == [
        "story=Story(",
        "manager manager1: drained",
        "worker w1: zone=a, 4GiB",
        "worker w2: zone=b, 4GiB",
        "operations: none",
        "),",
    ]


@pytest.mark.parametrize(
    "make",
    [
        lambda: Lab(TIE, seed=1),
        lambda: Lab(TIE, ties="by-name"),
        lambda: Lab(TIE, set={"seed": 1}),
        lambda: Lab(TIE + "ties: by-name").only("update"),
    ],
)
def test_a_lab_with_a_seed_or_ties_gets_no_choices(make: Callable[[], Lab]) -> None:
    @LAW
    @given(choices(make()))
    def none(drawn: list[str]) -> None:
        assert drawn == []

    none()


def test_own_choices_stay_and_unmet_ones_do_no_harm() -> None:
    lab = Lab(TIE + "choices: [{choice: node-order, of: cache, order: [a-small]}]")

    @LAW
    @given(choices(lab))
    def holds(drawn: list[str]) -> None:
        assert lab.choose(*drawn).run().end.tasks("cache")[0].node == "a-small"

    holds()
    with pytest.raises(ScenarioError, match="w1"):
        lab.choose(LATEST)


def test_a_property_begins_when_the_steps_have_settled_under_the_choices() -> None:
    steps = LATE.split("expect:")[0] + "- {at: 5s, crash: w1}\n"
    lab = Lab(steps).always(Property.serving("db", at_least=1))
    lab = pickle.loads(pickle.dumps(lab.at_end(Property.serving("db", at_most=1))))
    late = lab.choose("{choice: node-order, order: [w1]}").choose(LATEST).play()
    assert late.now > lab.play().now
    assert late.verdict()


def watched() -> Session:
    swarm = Lab(LATE).play()
    swarm.invariant("one serves", lambda cluster: cluster.serving("db") == 1)
    return swarm


@pytest.mark.parametrize(
    ("before", "call"),
    [
        ("true", lambda swarm: swarm.docker("docker service scale db=2")),
        ("true", lambda swarm: swarm.inject("crash", "w1")),
        ("docker service scale -d db=2", lambda swarm: swarm.advance("1m")),
        ("docker service scale -d db=2", Session.converge),
    ],
)
def test_a_session_goes_on_after_a_broken_invariant(
    before: str, call: Callable[[Session], object]
) -> None:
    swarm = watched()
    swarm.docker(before)
    call(swarm)
    assert swarm.serving("db") != 1
    with pytest.raises(ViolationError, match='"one serves" is false'):
        swarm.check_invariants()
    swarm.advance("1s")
    assert not swarm.verdict()


@pytest.mark.filterwarnings("error")
def test_a_session_warns_of_a_broken_invariant_that_no_call_has_reported() -> None:
    swarm = watched()
    swarm.invariant("seen", lambda _: False)
    assert not swarm.verdict()
    del swarm
    with pytest.warns(RuntimeWarning, match="unseen"):
        watched().invariant("unseen", lambda _: False)


def report(machine: type[LabMachine], kind: type[Exception] = ViolationError) -> tuple[str, Lab]:
    """The steps that Hypothesis prints for a failure, and the scenario."""
    with pytest.raises(kind) as error:
        run_state_machine_as_test(machine, settings=SEARCH)
    notes = error.value.__notes__
    [scenario] = (note for note in notes if note.startswith("# The run"))
    return "\n".join(note for note in notes if note != scenario), Lab(scenario)


def test_the_machine_draws_choices_and_operations() -> None:
    class Late(LabMachine):
        lab = Lab(LATE)

    steps, replay = report(Late)
    # An order of nodes can stay: Hypothesis would have to drop it and change the node in one step.
    order = r"('{choice: node-order, (of: db, nth: 1, )?order: \[w.\]}',\s+)?"
    late = r"'{choice: loss-noticed, (of: w., )?(nth: 1, )?is: latest}'"
    assert re.search(rf"choose\(choices=\[{order}{late}\]", steps)
    assert "state.apply(operation='outage w" in steps
    assert not replay.run(check=False)


def test_the_machine_checks_properties_and_invariants_after_further_rules() -> None:
    class Scaling(LabMachine):
        lab = Lab(LATE, ties="by-name").only("update")

        @rule()
        def scale(self) -> None:
            self.swarm.docker("docker service scale -d db=3")

    class WithProperty(Scaling):
        lab = Scaling.lab.at_end(Property.serving("db", at_most=2))

    class WithCondition(Scaling):
        def prepare(self) -> None:
            self.swarm.invariant("few", lambda cluster: cluster.serving("db") <= 2)

    class WithAssertion(Scaling):
        @invariant()
        def few(self) -> None:
            assert self.swarm.serving("db") <= 2

    for machine in (WithProperty, WithCondition, WithAssertion):
        steps, replay = report(machine, AssertionError)
        assert "state.scale()" in steps
        assert "state.apply" not in steps
        assert replay.run(check=False).end.serving("db") == 3


def test_the_machine_skips_operations_that_rules_have_made_impossible() -> None:
    counts: list[int] = []

    class Removing(LabMachine):
        lab = Lab(LATE.split("expect:")[0]).only("update")

        @initialize()
        def remove(self) -> None:
            self.swarm.docker("docker service rm db")

        @invariant()
        def count(self) -> None:
            counts.append(sum(len(node.serving) for node in self.swarm.nodes()))

    run_state_machine_as_test(Removing, settings=LAW)
    assert set(counts) == {0}
    with pytest.raises(TypeError, match="needs a Lab"):
        LabMachine()


def test_a_failed_assertion_gets_the_reason_for_the_placement() -> None:
    lab = Lab.cluster(1, 1).service(Service("web", replicas=2)).only("maintain worker1")

    @SEARCH
    @given(stories_on(lab, 2))
    def stays_even(story: Story) -> None:
        assert story.play().placement()[0].checked_skew("node") == 0

    with pytest.raises(AssertionError) as error:
        stays_even()
    assert "web is uneven since worker1 became active" in error.value.__notes__[0]
