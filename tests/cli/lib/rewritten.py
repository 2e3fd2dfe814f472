"""Writes each scenario of scenarios/ again, as block-style YAML and as JSON with comments and trailing
commas, and compares the runs with the goldens: rewritten.py PROGRAM FOLDER"""
import json
import pathlib
import re
import subprocess
import sys
from typing import Any

# Text that YAML reads as text without quotes: 5s, zone:a, <= 4s. All other text gets them.
PLAIN = re.compile(r"(?!(true|false|null|[-0-9.e+]+)$)[\w<]([\w <=./@%\[\]-]|:\w)*(?<! )", re.I)


class Number(str):
    """A number as its file has it."""


def literal(value: Any) -> str:
    return value if isinstance(value, Number) else json.dumps(value, ensure_ascii=False)


def plain(value: Any) -> str:
    return value if isinstance(value, str) and PLAIN.fullmatch(value) else literal(value)


def yaml_lines(value: Any) -> list[str]:
    if not value or not isinstance(value, (dict, list)):
        return [plain(value)]
    lines = []
    if isinstance(value, list):
        for first, *rest in map(yaml_lines, value):
            lines += [f"- {first}"] + [f"  {line}" for line in rest]
        return lines
    for key, member in value.items():
        if member and isinstance(member, (dict, list)):
            lines += [f"{plain(key)}:  # {key}"] + [f"  {line}" for line in yaml_lines(member)]
        else:
            lines.append(f"{plain(key)}: {plain(member)}")
    return lines


def commented(value: Any) -> str:
    if isinstance(value, dict):
        return '{ // "{\n' + "".join(f"{literal(key)} /* : */: {commented(member)}, # ],\n"
                                     for key, member in value.items()) + "}"
    if isinstance(value, list):
        return "[" + "".join(f"{commented(item)} /* é\n// */," for item in value) + "]"
    return literal(value)


def main() -> int:
    program, folder = sys.argv[1], pathlib.Path(sys.argv[2])
    paths, failed = sorted(pathlib.Path("scenarios").rglob("*.json")), 0
    for path in paths:
        scenario = json.loads(path.read_text(), parse_int=Number, parse_float=Number)
        golden = (pathlib.Path("tests/golden") / f"{path.stem}.txt").read_text()
        for ending, text in (".scenario.yaml", "\n".join(yaml_lines(scenario))), (".json", commented(scenario)):
            copy = folder / (path.stem + ending)
            copy.write_text(text)
            done = subprocess.run([program, "run", str(copy), "--format", "golden"], capture_output=True,
                                  text=True, check=False)
            if done.stdout != golden:
                failed += 1
                print(f"{copy.name}: {done.stderr or done.stdout}")
    return int(failed > 0 or not paths)


sys.exit(main())
