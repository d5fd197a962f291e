"""The field names and types of the Engine API's GET responses, and a check of JSON against them.

`data/shapes.json` holds only these facts. To derive it from moby's specification (needs PyYAML):

    python shapes.py MOBY/api/swagger.yaml > data/shapes.json

A shape is a JSON type, the name of another shape, `=a|b` for an enumeration, `[item]`, or an object:
its key `*` stands for any key, `!` marks a required field and `?` one that may be null.
"""

import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Shape = str | list["Shape"] | dict[str, "Shape"]
TYPES: dict[str, list[type]] = {"string": [str], "integer": [int], "number": [int, float], "boolean": [bool]}


def mismatches(shapes: dict[str, Shape], shape: Shape, value: object, path: str) -> Iterator[str]:
    """Wrong types and words, missing required fields, and fields that are not specified."""
    match shape, value:
        case str(name), _ if name in shapes:
            yield from mismatches(shapes, shapes[name], value, name)
        case ("any", _) | (list() | dict(), None):
            pass  # Go writes null for empty lists, maps and pointers, whatever the specification says.
        case [item_shape], list(items):
            for item in items:
                yield from mismatches(shapes, item_shape, item, path)
        case dict(fields), dict(given):
            yield from field_mismatches(shapes, fields, given, path)
        case str(name), _ if type(value) in TYPES.get(name, []):
            pass
        case str(words), str(word) if words.startswith("=") and word in words[1:].split("|"):
            pass
        case _:
            yield f"{path}: {json.dumps(value)} does not fit"


def field_mismatches(
    shapes: dict[str, Shape], fields: dict[str, Shape], given: dict[str, object], path: str
) -> Iterator[str]:
    """The mismatches of the object `given`, whose shape has these `fields`."""
    marked_keys = {key.rstrip("!?"): key for key in fields}
    for name, key in marked_keys.items():
        if "!" in key and name not in given:
            yield f"{path}.{name}: missing"

    for name, value in given.items():
        key = marked_keys.get(name, "*")
        if key not in fields:
            yield f"{path}.{name}: not specified"
        elif value is not None or "?" not in key:
            yield from mismatches(shapes, fields[key], value, f"{path}.{key.rstrip('!?')}")


class ShapeReader:
    """Turns the schemas of a specification into shapes, and collects the named ones in `shapes`."""

    def __init__(self, specification: dict[str, Any]) -> None:
        self.specification = specification
        self.shapes: dict[str, Shape] = {}

    def shape(self, schema: dict[str, Any]) -> Shape:
        if "$ref" in schema:
            return self.reference(schema["$ref"])
        if "items" in schema:
            return [self.shape(schema["items"])]
        if schema.get("type") == "string" and "enum" in schema:
            return "=" + "|".join(schema["enum"])
        if schema.get("type") in TYPES:
            return str(schema["type"])
        return self.fields(schema) or "any"

    def reference(self, path: str) -> str:
        _, _, name = path.rpartition("/")
        if name not in self.shapes:
            # The placeholder ends the recursion if the definition refers to itself.
            self.shapes[name] = "any"
            self.shapes[name] = self.shape(self.specification["definitions"][name])
        return name

    def fields(self, schema: dict[str, Any]) -> dict[str, Shape]:
        fields: dict[str, Shape] = {}
        for part in map(self.shape, schema.get("allOf", [])):
            inherited = self.shapes[part] if isinstance(part, str) else part
            assert isinstance(inherited, dict)
            fields |= inherited

        for name, field in schema.get("properties", {}).items():
            required = "!" if name in schema.get("required", []) else ""
            nullable = "?" if field.get("x-nullable") else ""
            fields[name + required + nullable] = self.shape(field)

        if isinstance(schema.get("additionalProperties"), dict):
            fields["*"] = self.shape(schema["additionalProperties"])
        return fields


def derive(specification: dict[str, Any]) -> dict[str, Shape]:
    """The shape of each GET route with a JSON response, and the named shapes that they use."""
    reader = ShapeReader(specification)
    for path, methods in specification["paths"].items():
        schema = methods.get("get", {}).get("responses", {}).get(200, {}).get("schema")
        if schema and schema.get("type") != "string":
            reader.shapes[path] = reader.shape(schema)
    return reader.shapes


if __name__ == "__main__":
    import yaml

    derived = derive(yaml.safe_load(Path(sys.argv[1]).read_text()))
    print("{\n" + ",\n".join(f'"{name}": {json.dumps(derived[name])}' for name in sorted(derived)) + "\n}")
