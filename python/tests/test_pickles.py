"""The pickles of earlier releases open whole."""

import pickle
from dataclasses import MISSING, fields, is_dataclass, make_dataclass
from typing import Any

import pytest

from docker_swarmlab import Search, SequenceSearch, results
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
