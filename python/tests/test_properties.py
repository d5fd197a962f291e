"""Properties, operations, strategies, and the questions of the program as functions."""

import json
import pickle
from pathlib import Path

import pytest
from conftest import Program
from hypothesis import Phase, find, given, settings

from docker_swarmlab import (
    Lab,
    Machines,
    Node,
    NotFoundError,
    Property,
    SequenceSearch,
    ViolationError,
    maintain,
    plan,
    search,
    size,
)
from docker_swarmlab.strategies import Story, clusters, sequences, stories

QUICK = settings(max_examples=40, deadline=None, derandomize=False, database=None)
TWO_WORKERS: Machines = {
    "managers": [Node("m", drained=True)],
    "workers": [Node("w", count=2, labels={"zone": "a"}, memory="4GiB", cpus=2)],
}


def shop(cluster: Machines) -> Lab:
    return Lab.stack("shop.yml", **cluster).always(Property.serving("shop_web", at_least=1))


def breaks(story: Story) -> bool:
    try:
        story.play()
    except ViolationError:
        return True
    return False


def test_a_failure_shrinks_to_a_story_and_a_file() -> None:
    # The phase `explain` takes minutes for a story, and its notes are not read here.
    phases = [Phase.generate, Phase.shrink]
    same_search = settings(QUICK, max_examples=500, derandomize=True, phases=phases)
    story = find(stories(clusters(2, 3), shop, 4), breaks, settings=same_search)
    assert len(story.operations) == 2
    assert "Node('w2', labels={'zone': 'b'}, memory='4GiB')" in repr(story)
    with pytest.raises(ViolationError, match=r"at first shop_web on w1") as error:
        story.play()
    assert not Lab(pickle.loads(pickle.dumps(error.value)).scenario).run(check=False)


def test_generated_sequences_are_valid() -> None:
    workers = [Node("w1"), Node("new", outside=True)]
    lab = Lab.stack("shop.yml", workers=workers).only("join", "maintain")
    assert lab.operations() == ["maintain manager1", "maintain w1", "maintain new", "join new"]

    @QUICK
    @given(sequences(lab, 4))
    def play(operations: list[str]) -> None:
        assert lab.play(operations).serving("shop_web") == 3

    play()


@pytest.mark.parametrize(
    ("claim", "holds"),
    [
        (Property.serving("shop_web", at_least=3), False),
        (Property.serving("shop_web", at_least=3).tolerate("10s"), True),
        (Property.serving("shop_web", per="node", at_most=2), False),
        (Property.distinct("shop_web", per="zone", at_most=1), True),
        (Property.together("shop_web", "shop_web"), True),
        (Property.apart("shop_web", "shop_web"), False),
    ],
)
def test_properties_under_maintenance(claim: Property, holds: bool) -> None:
    lab = Lab.stack("shop.yml", **TWO_WORKERS).always(claim)
    assert breaks(Story(["maintain w1"], TWO_WORKERS, lab)) != holds


def test_sessions_have_nodes_invariants_and_a_verdict() -> None:
    swarm = shop(TWO_WORKERS).play()
    node = swarm.nodes()[1]
    assert (node.name, node.labels, node.memory_free_bytes) == ("w1", {"zone": "a"}, 4 << 30)
    assert swarm.nodes().to_polars()["serving"][2] == '["shop_web"]'
    with pytest.raises(NotFoundError, match="`w1`"):
        swarm.apply("maintain w3")

    mistyped = swarm.fork()
    mistyped.invariant("typo", lambda cluster: cluster.serving("web"))
    assert "there is no service web" in mistyped.verdict().failed[0]

    swarm.invariant("all serve", lambda cluster: cluster.serving("shop_web") == 3)
    assert swarm.verdict()
    with pytest.raises(ViolationError, match='"all serve" is false'):
        swarm.apply("update shop_web")
    assert not swarm.verdict()


def test_the_search_equals_that_of_the_program(lab: Lab, program: Program) -> None:
    line = "check scenario.yaml --depth 2 --only-expected --format"
    findings = search(lab, SequenceSearch(2, only_expected=True), resume="runs.jsonl")
    printed = json.loads(program(f"{line} json"))
    assert findings.data() == printed
    assert Path("runs.jsonl").read_text() == program(f"{line} jsonl")
    assert not findings
    [story] = findings.counterexamples
    assert story.operations == ["maintain worker1"]
    assert not Lab(story.scenario).run(check=False)


def test_questions_equal_those_of_the_program(lab: Lab, program: Program) -> None:
    Path("new").mkdir()
    Path("new/web.env").write_text("A=b")
    Path("new/shop.yml").write_text("services: {web: {image: nginx:2, env_file: web.env}}")
    for answer, line in [
        (plan(lab, "new/shop.yml"), "plan new/shop.yml --against scenario.yaml"),
        (maintain(lab), "maintain scenario.yaml"),
        (size(lab, ["new/shop.yml"]), "size new/shop.yml --against scenario.yaml"),
    ]:
        printed = json.loads(program(f"{line} --format json"))
        # Only the program relates findings to the lines of files.
        for finding in printed["verdict"].get("findings", []):
            finding.pop("review", None)
        assert answer.data() == printed, line
        assert bool(answer) == printed["verdict"]["passes"]
