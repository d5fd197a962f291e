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
        case [item], list(items):
            for one in items:
                yield from mismatches(shapes, item, one, path)
        case dict(fields), dict(given):
            keys = {key.rstrip("!?"): key for key in fields}
            yield from (f"{path}.{name}: missing" for name in keys if "!" in keys[name] and name not in given)
            for name, one in given.items():
                key = keys.get(name, "*")
                if key not in fields:
                    yield f"{path}.{name}: not specified"
                elif one is not None or "?" not in key:
                    yield from mismatches(shapes, fields[key], one, f"{path}.{key.rstrip('!?')}")
        case str(name), _ if type(value) in TYPES.get(name, []):
            pass
        case str(words), str(word) if words.startswith("=") and word in words[1:].split("|"):
            pass
        case _:
            yield f"{path}: {json.dumps(value)} does not fit"


def derive(specification: dict[str, Any]) -> dict[str, Shape]:
    """The shape of each GET route with a JSON response, and the named shapes that they use."""
    shapes: dict[str, Shape] = {}

    def shape(schema: dict[str, Any]) -> Shape:
        if "$ref" in schema:
            name: str = schema["$ref"].rpartition("/")[2]
            if name not in shapes:
                shapes[name] = "any"
                shapes[name] = shape(specification["definitions"][name])
            return name
        if "items" in schema:
            return [shape(schema["items"])]
        if schema.get("type") == "string" and "enum" in schema:
            return "=" + "|".join(schema["enum"])
        if schema.get("type") in TYPES:
            return str(schema["type"])
        fields: dict[str, Shape] = {}
        for part in map(shape, schema.get("allOf", [])):
            inherited = shapes[part] if isinstance(part, str) else part
            assert isinstance(inherited, dict)
            fields |= inherited
        for name, field in schema.get("properties", {}).items():
            marks = "!" * (name in schema.get("required", [])) + "?" * field.get("x-nullable", False)
            fields[name + marks] = shape(field)
        if isinstance(schema.get("additionalProperties"), dict):
            fields["*"] = shape(schema["additionalProperties"])
        return fields or "any"

    for path, methods in specification["paths"].items():
        schema = methods.get("get", {}).get("responses", {}).get(200, {}).get("schema")
        if schema and schema.get("type") != "string":
            shapes[path] = shape(schema)
    return shapes


if __name__ == "__main__":
    import yaml

    derived = derive(yaml.safe_load(Path(sys.argv[1]).read_text()))
    print("{\n" + ",\n".join(f'"{name}": {json.dumps(derived[name])}' for name in sorted(derived)) + "\n}")
