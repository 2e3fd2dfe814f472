"""Tables of docs/reference.md that are written as Markdown from the program's JSON, for scripts/docs/readme."""
import json
import re
import subprocess
from collections.abc import Callable
from typing import Any

Tree = dict[str, Any]
MANY = 10
# What the schema calls a kind of value, and what the reader is told.
VALUES = {
    "bool": "true or false", "boolean": "true or false", "text": "text", "topic": "text", "integer": "integer",
    "positive": "integer", "number": "number", "factor": "number", "probability": "fraction", "duration": "duration",
    "signed_duration": "duration", "range": "two durations", "size": "size", "bandwidth": "bandwidth",
    "distribution": "[distribution](#distributions)", "targets": "[target](#targets)", "nodes": "nodes", "node": "node",
    "sides": "list of [targets](#targets)", "kinds": "[messages](#messages)", "members": "number or nodes",
    "nodes_plan": "number or names", "array": "list", "object": "object",
}


def printed(program: str, *words: str) -> Any:
    return json.loads(subprocess.run([program, *words], capture_output=True, check=True).stdout)


def prose(text: str) -> str:
    """Help text in which Markdown finds no emphasis, tag or table cell."""
    return re.sub(r"([|*<])", r"\\\1", text)


class Schema:
    def __init__(self, program: str) -> None:
        self.root: Tree = printed(program, "schema")

    def resolved(self, value: Tree) -> Tree:
        return self.resolved(self.root["$defs"][value["$ref"].split("/")[-1]]) if "$ref" in value else value

    def kind(self, value: Tree) -> str:
        name, value = value.get("$ref", "").split("/")[-1], self.resolved(value)
        choices = list(dict.fromkeys(map(str, value.get("enum", []))))
        if name in VALUES:
            return VALUES[name]
        if 0 < len(choices) <= 6:
            return ", ".join(f"`{choice}`" for choice in choices)
        if "anyOf" in value:
            return " or ".join(dict.fromkeys(map(self.kind, value["anyOf"])))
        if "const" in value:
            return f"`{value['const']}`"
        return VALUES.get(value.get("type", ""), "name" if choices else "text")

    def table(self, owner: Tree, keys: list[str]) -> list[str]:
        lines = ["| key | value | meaning |", "|---|---|---|"]
        for key in keys:
            value = owner["properties"][key]
            meaning = re.sub(r"^(the nodes to act on): .*", r"\1", value.get("description", ""))
            required = " (required)" if key in owner.get("required", []) else ""
            lines.append(f"| `{key}`{required} | {self.kind(value)} | {prose(meaning)} |")
        return [*lines, ""]

    def items(self, name: str) -> dict[str, Tree]:
        """The keys of an item of the timeline or of chaos, by its action."""
        return {case["if"]["properties"]["do"]["const"]: case["then"] for case in self.root["$defs"][name]["allOf"]}

    def objects(self, path: str, value: Tree) -> list[tuple[str, Tree]]:
        """The objects with fixed keys that this value may be or contain, each with its path."""
        if value.get("$ref", "").endswith("/distribution"):
            return []
        value = self.resolved(value)
        if "allOf" in value:  # an item: its action's own parameters have their own section
            cases = [case["then"] for case in value["allOf"]]
            crash = cases[0]["properties"]
            shared = [key for key in crash if key == "for" or all(key in case["properties"] for case in cases)]
            value = {"properties": {key: crash[key] for key in shared}, "required": cases[0]["required"]}
        keys = value.get("properties", {})
        found = [(path, value)] if any("description" in inner for inner in keys.values()) else []
        for key, inner in keys.items():
            found += self.objects(f"{path}.{key}".lstrip("."), inner)
        for inner in value.get("anyOf", []):
            found += self.objects(path, inner)
        for part, step in (("items", "[]"), ("additionalProperties", ".NAME")):
            if isinstance(value.get(part), dict):
                found += self.objects(path + step, value[part])
        return found


def keys(program: str) -> list[str]:
    """Every key of a scenario. An object that repeats all or many keys of an earlier one refers to it."""
    schema = Schema(program)
    lines: list[str] = []
    told: dict[str, Tree] = {}
    for path, owner in schema.objects("", schema.root):
        own = owner["properties"]
        lines += [f"### `{path}`" if path else "### The top level", ""]
        new = list(own)
        for at, known in told.items():
            same = [key for key in known if own.get(key) == known[key]]
            if len(same) == len(known) or len(same) > MANY:
                new = [key for key in own if key not in same]
                left_out = ", ".join(f"`{key}`" for key in known if key not in own)
                rest = f"{left_out and ' except '}{left_out}{', plus these:' if new else '.'}"
                lines += [f"Accepts the same keys as `{at}`{rest}", ""]
                break
        lines += schema.table(owner, new) if new else []
        told[path] = own
    return lines


def actions(program: str) -> list[str]:
    schema = Schema(program)
    items = schema.items("item")
    lines: list[str] = []
    for action in printed(program, "list", "actions", "--format", "json"):
        name, text = action["name"], action["help"]
        lasts = "" if "ends_by" in action else " This action does not accept `for`."
        lines += [f"### `{name}`", "", f"{prose(text[0].upper() + text[1:])}.{lasts}", ""]
        lines += ["```json", json.dumps(action["example"]), "```", ""]
        lines += schema.table(items[name], [parameter["name"] for parameter in action["parameters"]])
    return lines


WRITERS: dict[str, Callable[[str], list[str]]] = {"keys": keys, "actions": actions}
