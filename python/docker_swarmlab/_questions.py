"""`swarmlab plan`, `maintain` and `size` as functions."""

import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from . import _native
from ._document import Document
from ._lab import Lab
from ._source import Duration, StrPath, read, written


class Answer(Document):
    """The result of `plan`, `maintain` or `size`. It is true if the program would exit with 0."""

    def __init__(self, native: _native.Answer) -> None:
        self._core = native

    def __bool__(self) -> bool:
        return self.verdict.passes


def plan(lab: Lab, path: StrPath, stack: str | None = None) -> Answer:
    """What deploying a stack file to the lab would do, by default under the name of the file."""
    core, [file] = _with_files(lab, [path])
    return Answer(_native.Answer.plan(core, file, stack or Path(path).stem))


def maintain(lab: Lab, *, reboot: Duration = "90s") -> Answer:
    """Drain and reboot each node, in the best order that is found."""
    return Answer(_native.Answer.maintain(lab._core, written(reboot)))


def size(lab: Lab, paths: Sequence[StrPath] = (), *, lose: str = "node") -> Answer:
    """How many workers the lab's services and these stack files need to survive a loss.

    `lose` is `nothing`, `node`, `zone` or `zone=LABEL`.
    """
    if isinstance(paths, str | os.PathLike):
        raise TypeError("size takes a list of stack files")
    core, files = _with_files(lab, paths)
    return Answer(_native.Answer.size(core, files, lose))


def _with_files(lab: Lab, paths: Sequence[StrPath]) -> tuple[_native.Lab, list[str]]:
    """The lab with these stack files added, and their names in it.

    The names are absolute paths, so that they cannot hide the lab's own files.
    """
    files = [Path(path).absolute() for path in paths]
    if not files:
        return lab._core, []

    source = replace(
        lab._source,
        files=lab._core.files() | {file.as_posix(): read(file) for file in files},
        directory=files[0].parent,
    )
    return _native.Lab(source), [file.as_posix() for file in files]
