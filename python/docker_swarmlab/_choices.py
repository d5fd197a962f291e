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
# A choice about one node draws among this many options. Those that it lacks give no entry.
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

    def draw_row(count: int, limit: int) -> tuple[int, ...]:
        """Numbers below `limit`: the highest if the mix has seeds, and else 0."""
        return dice.row([limit] * count, [limit - 1 if mix.seeds else 0] * count)

    seeded = chance.seeded(dice.below(_SEED_LIMIT))
    services = {choice.of for choice in chance.choices() if choice.of and not choice.node}
    subjects = [*sorted(services), *places]

    kind_flags = draw_row(len(seeded), 2)
    subject_flags = draw_row(_SUBJECT_FLAG_COUNT, 2)
    name_counts = [_NAME_COUNTS[index] for index in draw_row(_OCCURRENCE_COUNT, len(_NAME_COUNTS))]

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
    branch_choices = [choice for choice in choices if choice.kind == "branch-order"]
    node_choices = [choice for choice in choices if choice.node is not None]
    general_choices = [
        choice for choice in choices if choice.node is None and choice not in branch_choices
    ]

    entries = [_draw_entry(dice, mix, choice, places) for choice in general_choices]
    if node_choices:
        entries += _draw_node_entries(dice, mix, node_choices, places)
    # Only some clusters have branches, so they are drawn last.
    entries += [_draw_entry(dice, mix, choice, places) for choice in branch_choices]
    return [entry for entry in entries if entry]


def _draw_node_entries(
    dice: Dice, mix: _Mix, choices: Sequence[_native.OpenChoice], places: Places
) -> list[str | None]:
    """Entries for the choices about single nodes, in the order of `places`."""
    entries = []
    for name in places:
        # A gap draws as much as a node, so that the nodes behind it keep their draws.
        is_gap = name is None
        node = choices[0].node if is_gap else name
        drawn = [
            _draw_entry(dice, mix, choice, places) for choice in choices if choice.node == node
        ]
        if not is_gap:
            entries += drawn
    return entries


def _draw_entry(dice: Dice, mix: _Mix, choice: _native.OpenChoice, places: Places) -> str | None:
    """The entry for one choice, or `None` if it keeps its default."""
    if choice.is_order:
        names = places if choice.kind == "node-order" else choice.options
        length = dice.random.randint(0, len(names)) if mix.orders else 0
        picks = dice.several(len(names), length, lambda: dice.below(len(names)))
        return choice.entry([name for pick in picks if (name := names[pick]) is not None])

    # Most nodes follow the entry for all, which still fits when operations move to others.
    limit = 1 + (_NODE_ODDS if choice.node else len(choice.options))
    number = dice.below(limit, () if mix.extremes else [0])
    # Options are numbered from 1. Any other number picks none.
    return choice.entry(choice.options[number - 1 : number] if number else [])
