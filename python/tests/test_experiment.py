import pytest

from docker_swarmlab import Lab, ScenarioError, experiment, sweep

LOSS = "cluster: {managers: 3}\nsteps: [{at: 9s, crash: manager2}, {crash: manager3}]\nuntil: 1m\n"


def test_variants_stand_side_by_side() -> None:
    result = experiment(Lab(LOSS), {"managers": [3, 5]}, seeds=2)
    assert result
    assert result.table == {"managers=3": {"quorum": "lost"}, "managers=5": {"quorum": "kept"}}
    assert "it needs 2 of 3 managers, and has 1" in result.render("markdown")
    assert "The quorum is lost" in str(sweep(Lab(LOSS), {"managers": [3]}))


def test_a_variant_fails_on_its_expectation() -> None:
    lab = Lab(LOSS + "variants: [{name: a}, {name: b, expect: [{at: end, quorum: true}]}]")
    result = experiment(lab, seeds=0)
    assert not result
    assert [line[:2] for line in result.verdict.failed] == ["b:"]


def test_a_change_that_cannot_be_made() -> None:
    with pytest.raises(ScenarioError, match="there is no node `w9`"):
        experiment(Lab(LOSS), {"down": "w9"})


def test_measure_takes_only_known_topics() -> None:
    assert experiment(Lab(LOSS), seeds=0, measure=["quorum", "leader"])
    assert experiment(Lab(LOSS), seeds=0, measure="quorum,leader")
    with pytest.raises(ValueError, match="the topics are data, quorum"):
        experiment(Lab(LOSS), measure=["qorum"])
