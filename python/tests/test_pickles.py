"""The pickles of earlier releases open whole."""

import pickle
from dataclasses import MISSING, fields, is_dataclass, make_dataclass
from pathlib import Path
from typing import Any

import pytest

from docker_swarmlab import Search, SequenceSearch, ViolationError, results
from docker_swarmlab.strategies import Story

RESULTS = [kind for kind in vars(results).values() if is_dataclass(kind)]


def pickled_with(kind: Any, values: dict[str, object]) -> bytes:
    """Pickle an object as a release did whose class had only these fields."""
    earlier = make_dataclass(kind.__name__, values, frozen=True, slots=hasattr(kind, "__slots__"))
    earlier.__module__ = kind.__module__
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(f"{kind.__module__}.{kind.__name__}", earlier)
        return pickle.dumps(earlier(**values))


@pytest.mark.parametrize("kind", [*RESULTS, Story, Search, SequenceSearch])
def test_a_field_that_a_pickle_lacks_has_its_default(kind: Any) -> None:
    needed = [it.name for it in fields(kind) if it.default is it.default_factory is MISSING]
    values: dict[str, object] = {name: number for number, name in enumerate(needed, 1)}
    assert pickle.loads(pickled_with(kind, values)) == kind(**values)


def test_a_field_without_a_default_is_not_made_up() -> None:
    with pytest.raises(TypeError, match="Output lacks the field `stderr`"):
        pickle.loads(pickled_with(results.Output, {"stdout": ""}))


def written_by(version: str) -> Any:
    """Open the pickle that a release really wrote."""
    return pickle.loads((Path(__file__).parent / f"stored/{version}.pickle").read_bytes())


def test_an_outcome_of_0_1_opens() -> None:
    outcome = written_by("0.1")
    assert outcome.traffic[0].counts.failed > 0
    assert outcome.traffic.to_dict()
    assert repr(outcome)


def test_a_lab_and_an_outcome_of_0_3_open() -> None:
    lab, outcome = written_by("0.3")
    assert lab.play().tasks("web")[0].node == "worker2"
    assert len(lab.run().outcome.expectations) == 1
    assert outcome.traffic[0].counts.failed == 0
    assert repr(outcome)


def test_a_verdict_of_0_4_opens() -> None:
    verdict = written_by("0.4")
    uptime, chain = verdict.uptime[0], verdict.causes[0]
    assert uptime.down_ns == uptime.outages[0].lasting_ns > 0
    assert (chain.effect, chain.subject) == ("outage", "web")
    assert sum(part.lasting_ns for part in chain.parts) == chain.lasting_ns


def test_labs_and_an_outcome_of_0_8_open() -> None:
    patient, versioned, outcome = written_by("0.8")
    assert "outage manager1" not in patient.operations()
    assert "overlap outage worker1 and outage worker2" in patient.operations()
    with pytest.raises(ViolationError):
        patient.play(["outage worker1"])

    assert "29.7.2" in versioned.start().scenario()
    assert [it.outcome for it in outcome.expectations] == ["holds"] * 8
