"""Properties with selectors, and those about skew, reserved capacity and tasks that stay."""

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from docker_swarmlab import Lab, Property, ScenarioError, ViolationError

DOCS = Path(__file__).parents[2] / "docs"


def test_python_has_each_property_of_the_manual() -> None:
    page = (DOCS / "reference/properties.md").read_text(encoding="utf-8")
    calls = re.findall(r"^\| \d+ \| .* \| `(.*)` \|$", page, re.MULTILINE)
    assert len(calls) == 15
    lab = Lab.load(DOCS / "sample/story/properties.yaml")
    report = lab.always(*(eval(f"Property.{call}") for call in calls)).run()
    claims = [one.claim for one in report.outcome.expectations]
    assert claims[:15] == claims[15:]


def test_a_selector_that_matches_nothing_is_an_error() -> None:
    lab = Lab.stack("shop.yml")
    with pytest.raises(ScenarioError, match="no node matches `db"):
        lab.always(Property.tasks("db*", at_most=9))
    with pytest.raises(ViolationError, match="no service matches blog_"):
        lab.always(Property.stays(["shop_*", "blog_*"])).play()


@pytest.mark.parametrize(
    "make",
    [
        lambda: Property.stays([]),
        lambda: Property.tasks("*"),
        lambda: Property.tasks("*", at_most=1).on("w1"),
        lambda: Property.max_skew("web", -1),
        lambda: Property.max_reserved("*"),
        lambda: Property.max_reserved("*", cpu_percent=101),
    ],
)
def test_a_property_that_says_nothing_is_refused(make: Callable[[], Property]) -> None:
    with pytest.raises(ValueError, match="expected"):
        make()
