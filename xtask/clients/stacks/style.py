"""Writes values as YAML in random styles: block and flow, quotes, anchors, merge keys, tags, comments."""

import json
import re
from random import Random

from .generate import Raw, Value


class Writer:
    """The state of one file."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.step = " " * random.choice([2, 2, 4])
        self.anchors: dict[str, str] = {}

    def sometimes(self, chance: float = 0.1) -> bool:
        return self.random.random() < chance

    def scalar(self, value: Value) -> str:
        if isinstance(value, Raw):
            return value.text
        if isinstance(value, str):
            is_word = re.fullmatch(r"(?!true|null)[a-zA-Z/$][\w./=$-]*(:[\w/]+)*", value)
            if is_word and self.sometimes(0.8):
                return value
            if value.isprintable() and self.sometimes(0.5):
                return "'" + value.replace("'", "''") + "'"
        return json.dumps(value, ensure_ascii=False)

    def flow(self, value: Value, indent: str) -> str:
        if isinstance(value, dict):
            ends, items = (
                "{}",
                [f"{self.scalar(key)}: {self.flow(item, indent)}" for key, item in value.items()],
            )
        elif isinstance(value, list):
            ends, items = "[]", [self.flow(item, indent) for item in value]
        else:
            return self.scalar(value)
        if self.sometimes(0.3):
            lines = "".join(f"\n{indent}{item}," for item in items)
            return f"{ends[0]}{lines}\n{indent.removesuffix(self.step)}{ends[1]}"
        return ends[0] + ", ".join(items) + ends[1]

    def block(self, value: Value, indent: str) -> str:
        """The text after a colon or a dash."""
        if repr(value) in self.anchors:
            return f" *{self.anchors[repr(value)]}"
        text = self.content(value, indent)
        if isinstance(value, dict | list) and self.sometimes(0.03):
            text = " !override" + text
        if self.sometimes():
            return f" &{self.anchors.setdefault(repr(value), f'a{len(self.anchors)}')}{text}"
        return text

    def content(self, value: Value, indent: str) -> str:
        inner = indent + self.step
        if value is None:
            return self.random.choice(["", " ~", " null"])
        if isinstance(value, str) and re.fullmatch(r"[a-z][ -~\n]*", value) and self.sometimes():
            head = self.random.choice("|>") + ("+" if value.endswith("\n") else "-")
            return f" {head}" + "".join(f"\n{indent}{line}" for line in value.splitlines())
        if isinstance(value, list) and value and self.sometimes(0.7):
            items = [self.block(item, indent + "  ") for item in value]
            return "".join(f"\n{indent}-" + item.removeprefix(f"\n{indent} ") for item in items)
        if isinstance(value, dict) and value and self.sometimes(0.85):
            pairs = list(value.items())
            text = ""
            if len(pairs) > 2 and self.sometimes():
                merged: list[Value] = [dict([pairs.pop()]), {pairs[0][0]: "overridden"}]
                text = f"\n{indent}<<:{self.content(merged if self.sometimes(0.5) else merged[0], inner)}"
            return text + "".join(
                f"\n{indent}{self.scalar(key)}:{self.block(item, inner)}" for key, item in pairs
            )
        return f" {self.flow(value, indent)}" + (" # note!, too" if self.sometimes() else "")


def write(random: Random, value: Value) -> bytes:
    """A file. A few get a typing mistake."""
    writer = Writer(random)
    text = random.choice(["", "---\n", "# stack\n\n"]) + writer.content(value, "").lstrip()
    text += random.choice(["", "\n", "\n", "\n...\n", "\n---\nsecond: document\n"])
    if writer.sometimes(0.04):
        lines = text.split("\n")
        at = random.randrange(len(lines))
        line = lines[at]
        mistakes = [f" {line}", f"\t{line}", f"{line}\n{line}", f"{line}: x", f"{line}]", line[:-1]]
        lines[at] = random.choice([*mistakes, line.replace(": ", ":"), line.replace(": ", ": *")])
        text = "\n".join(lines)
    if writer.sometimes():
        text = text.replace("\n", "\r\n")
    return text.encode(random.choices(["utf-8", "utf-8-sig", "utf-16"], [30, 1, 1])[0])
