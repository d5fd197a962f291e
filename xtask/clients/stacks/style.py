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
            opening = "{"
            closing = "}"
            items = [f"{self.scalar(key)}: {self.flow(item, indent)}" for key, item in value.items()]
        elif isinstance(value, list):
            opening = "["
            closing = "]"
            items = [self.flow(item, indent) for item in value]
        else:
            return self.scalar(value)

        if self.sometimes(0.3):
            lines = "".join(f"\n{indent}{item}," for item in items)
            return f"{opening}{lines}\n{indent.removesuffix(self.step)}{closing}"
        return opening + ", ".join(items) + closing

    def block(self, value: Value, indent: str) -> str:
        """The text after a colon or a dash."""
        if repr(value) in self.anchors:
            return f" *{self.anchors[repr(value)]}"

        text = self.content(value, indent)
        if isinstance(value, dict | list) and self.sometimes(0.03):
            text = " !override" + text
        if self.sometimes():
            anchor = self.anchors.setdefault(repr(value), f"a{len(self.anchors)}")
            return f" &{anchor}{text}"
        return text

    def content(self, value: Value, indent: str) -> str:
        """A value without its anchor and tag, in block or flow style."""
        if value is None:
            return self.random.choice(["", " ~", " null"])
        if isinstance(value, str) and re.fullmatch(r"[a-z][ -~\n]*", value) and self.sometimes():
            return self.block_scalar(value, indent)
        if isinstance(value, list) and value and self.sometimes(0.7):
            return self.block_sequence(value, indent)
        if isinstance(value, dict) and value and self.sometimes(0.85):
            return self.block_mapping(value, indent)

        text = self.flow(value, indent)
        comment = " # note!, too" if self.sometimes() else ""
        return f" {text}{comment}"

    def block_scalar(self, value: str, indent: str) -> str:
        style = self.random.choice("|>")
        chomping = "+" if value.endswith("\n") else "-"
        return f" {style}{chomping}" + "".join(f"\n{indent}{line}" for line in value.splitlines())

    def block_sequence(self, value: list[Value], indent: str) -> str:
        items = [self.block(item, indent + "  ") for item in value]
        # A nested collection begins on the line of its dash.
        return "".join(f"\n{indent}-" + item.removeprefix(f"\n{indent} ") for item in items)

    def block_mapping(self, value: dict[str, Value], indent: str) -> str:
        inner = indent + self.step
        pairs = list(value.items())
        text = ""

        # The last pair may come from a merge key, perhaps with a pair that the mapping overrides.
        if len(pairs) > 2 and self.sometimes():
            last_key, last_item = pairs.pop()
            first_key, _ = pairs[0]
            merged: Value = {last_key: last_item}
            if self.sometimes(0.5):
                merged = [merged, {first_key: "overridden"}]
            text = f"\n{indent}<<:{self.content(merged, inner)}"

        for key, item in pairs:
            text += f"\n{indent}{self.scalar(key)}:{self.block(item, inner)}"
        return text


def with_typo(random: Random, text: str) -> str:
    """The text with a typing mistake in one line."""
    lines = text.split("\n")
    at = random.randrange(len(lines))
    line = lines[at]
    # Docker's older port of libyaml takes a bracket as a part of a tag, and the simulator's refuses it.
    bracket = " ]" if line.endswith("!override") else "]"
    mistakes = [f" {line}", f"\t{line}", f"{line}\n{line}", f"{line}: x", line + bracket, line[:-1]]
    lines[at] = random.choice([*mistakes, line.replace(": ", ":"), line.replace(": ", ": *")])
    return "\n".join(lines)


def write(random: Random, value: Value) -> bytes:
    """The bytes of a YAML file with this value. A few files get a typing mistake."""
    writer = Writer(random)
    text = random.choice(["", "---\n", "# stack\n\n"]) + writer.content(value, "").lstrip()
    text += random.choice(["", "\n", "\n", "\n...\n", "\n---\nsecond: document\n"])

    if writer.sometimes(0.04):
        text = with_typo(random, text)
    if writer.sometimes():
        text = text.replace("\n", "\r\n")

    [encoding] = random.choices(["utf-8", "utf-8-sig", "utf-16"], weights=[30, 1, 1])
    return text.encode(encoding)
