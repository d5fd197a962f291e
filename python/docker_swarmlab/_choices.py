"""Draws ties, delays and races, with the same mix as the strategies for proptest.

Hypothesis shrinks by lowering the numbers that were drawn, and never by drawing more. So every
example draws all numbers that its simplest form may need.
"""

from collections.abc import Sequence
from itertools import cycle
from typing import NamedTuple

from . import _native
from ._dice import Dice
from ._draws import Places

_SEED_LIMIT = 2**24
# Shrinking can replace a seed by entries for this many occurrences.
_OCCURRENCE_COUNT = 16
_SPELLED_KIND_COUNT_MAX = 4
# How many names of an order such an entry keeps. With 0 it is dropped, and with `None` it has all.
_NAME_COUNTS = (0, 1, 2, 3, 4, None)
# Services and nodes share this many flags, so that removing a node shifts no later draw.
_SUBJECT_FLAG_COUNT = 16
_NODE_ODDS = 11


class _Mix(NamedTuple):
    """The kinds of entries that an example has."""

    seeds: bool = False
    """Each occurrence of a choice is drawn anew, unless another entry decides it."""
    orders: bool = False
    """The same node wins every tie, which independent draws would hardly ever give."""
    extremes: bool = False
    """Delays are at the ends of their ranges, and races have their rare outcomes."""


_MIXES = (
    [_Mix()]
    + [_Mix(orders=True, extremes=True)] * 2
    + [_Mix(seeds=True)] * 2
    + [_Mix(seeds=True, extremes=True)] * 3
)


def draw_choices(dice: Dice, chance: _native.OpenChance, places: Places) -> list[str]:
    """Entries for `Lab.choose`. The simplest draw leaves each choice to its default."""
    mix = dice.random.choice(_MIXES)
    occurrences = _draw_occurrences(dice, mix, chance, places)
    constants = _draw_constants(dice, mix, chance.choices(), places)
    # Of two entries for the same choices, the first wins.
    return constants + occurrences


def _draw_occurrences(
    dice: Dice, mix: _Mix, chance: _native.OpenChance, places: Places
) -> list[str]:
    """Entries with a seed, which shrink to entries for single occurrences."""

    def highest(count: int, limit: int) -> tuple[int, ...]:
        return dice.row([limit] * count, [limit - 1 if mix.seeds else 0] * count)

    seeded = chance.seeded(dice.below(_SEED_LIMIT))
    services = {choice.of for choice in chance.choices() if choice.of and not choice.node}
    subjects = [*sorted(services), *places]

    kind_flags = highest(len(seeded), 2)
    subject_flags = highest(_SUBJECT_FLAG_COUNT, 2)
    name_counts = [_NAME_COUNTS[index] for index in highest(_OCCURRENCE_COUNT, len(_NAME_COUNTS))]

    kept = [entry for entry, is_kept in zip(seeded, kind_flags, strict=True) if is_kept]
    if all(subject_flags) and set(name_counts) == {None}:
        return [entry.text(None) for entry in kept]

    # Hypothesis also tries numbers of its own. Spelled out, so many kinds would put every delay and
    # race at an extreme, and shrinking can drop the needless kinds first.
    if len(kept) > _SPELLED_KIND_COUNT_MAX:
        return []

    # A seed covers every subject and occurrence, so it cannot stay once one of them is dropped.
    kept_subjects = {name for name, is_kept in zip(subjects, cycle(subject_flags)) if is_kept}
    texts = []
    for entry in kept:
        for occurrence in chance.spelled_out(entry, _OCCURRENCE_COUNT):
            name_count = name_counts[occurrence.nth - 1]
            if name_count != 0 and (occurrence.of is None or occurrence.of in kept_subjects):
                texts.append(occurrence.text(name_count))
    return texts


def _draw_constants(
    dice: Dice, mix: _Mix, choices: Sequence[_native.OpenChoice], places: Places
) -> list[str]:
    """Entries that hold for a whole run."""

    def take(choice: _native.OpenChoice) -> str | None:
        if not choice.is_order:
            # Most nodes follow the entry for all, which still fits when operations move to others.
            limit = 1 + (_NODE_ODDS if choice.node else len(choice.options))
            index = dice.below(limit, () if mix.extremes else [0])
            return choice.entry(choice.options[index - 1 : index] if index else [])

        names = places if choice.kind == "node-order" else choice.options
        length = dice.random.randint(0, len(names)) if mix.orders else 0
        picks = dice.several(len(names), length, lambda: dice.below(len(names)))
        return choice.entry([name for pick in picks if (name := names[pick]) is not None])

    branches = [choice for choice in choices if choice.kind == "branch-order"]
    entries = [take(choice) for choice in choices if choice.node is None and choice not in branches]

    of_nodes = [choice for choice in choices if choice.node is not None]
    for name in places if of_nodes else ():
        if name is None:
            # A gap draws as much as a node, so that those behind it keep their draws.
            for choice in of_nodes:
                if choice.node == of_nodes[0].node:
                    take(choice)
        else:
            entries += [take(choice) for choice in of_nodes if choice.node == name]

    # Only some clusters have branches, so they are drawn last.
    entries += map(take, branches)
    return [entry for entry in entries if entry]
