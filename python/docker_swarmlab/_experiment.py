"""One question, and its variants side by side."""

from collections.abc import Sequence

from . import _native
from ._lab import Lab
from ._questions import Answer
from ._sweep import Vary, read_vary

_SEED_COUNT_MAX = 1000


class Experiment(Answer):
    """The result of `experiment`. It is true if no variant has failed."""

    @property
    def answers(self) -> dict[str, str]:
        """By the name of each variant, its short answer and its other endings."""
        return {variant["name"]: variant["answer"]["text"] for variant in self.data()["variants"]}

    @property
    def table(self) -> dict[str, dict[str, str]]:
        """The cells by variant and by row, as `pandas.DataFrame` takes them."""
        data = self.data()
        table: dict[str, dict[str, str]] = {variant["name"]: {} for variant in data["variants"]}
        for row in data["rows"]:
            for column, cell in zip(table.values(), row["cells"], strict=True):
                # A story can have the same command twice.
                title = row["title"]["text"]
                while title in column:
                    title += " (again)"
                column[title] = cell["value"]["text"]
        return table


def experiment(
    lab: Lab,
    vary: Vary | None = None,
    *,
    seeds: int | None = None,
    measure: str | Sequence[str] | None = None,
    full: bool = False,
) -> Experiment:
    """Play the lab's variants, and each combination of some values, as `swarmlab run --vary` does.

    A single value is tried with and without. `seeds` further runs of each variant give the odds.
    `measure` replaces the topics that the answers state, as in `["quorum", "tasks:web"]`. `full`
    adds the table, the causes and all assumptions to the report, as `--all` does.
    """
    if seeds is not None and not 0 <= seeds <= _SEED_COUNT_MAX:
        raise ValueError(f"seeds must be from 0 to {_SEED_COUNT_MAX}, found {seeds}")

    _, texts = read_vary(vary)
    topics = measure.split(",") if isinstance(measure, str) else measure
    return Experiment(_native.Answer.experiment(lab._core, texts, seeds, topics, full))
