"""Writes each scenario of scenarios/ again, as block-style YAML and as JSON with comments and trailing
commas, and compares the runs with the goldens: rewritten.py PROGRAM FOLDER [whole]

To be quick, a long run is compared with its original's only in its first events, unless `whole` is given."""
import json
import pathlib
import re
import subprocess
import sys
from typing import Any

# Text that YAML reads as text without quotes: 5s, zone:a, <= 4s. All other text gets them.
PLAIN = re.compile(r"(?!(true|false|null|[-0-9.e+]+)$)[\w<]([\w <=./@%\[\]-]|:\w)*(?<! )", re.I)
LONG, FIRST = 15000, 3000  # events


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


def run(program: str, path: pathlib.Path, flags: list[str]) -> str:
    done = subprocess.run([program, "run", str(path), "--format", "golden", *flags], capture_output=True,
                          text=True, check=False)
    return done.stdout or f"{path}: {done.stderr}"


def main() -> int:
    program, folder, whole = sys.argv[1], pathlib.Path(sys.argv[2]), sys.argv[3:] == ["whole"]
    paths, failed = sorted(pathlib.Path("scenarios").rglob("*.json")), 0
    for path in paths:
        scenario = json.loads(path.read_text(), parse_int=Number, parse_float=Number)
        wanted, flags = (pathlib.Path("tests/golden") / f"{path.stem}.txt").read_text(), []
        if not whole and int(re.findall(r"(\d+) events?", wanted)[0]) > LONG:
            flags = ["--max-events", str(FIRST)]
            wanted = run(program, path, flags)
        for ending, text in (".scenario.yaml", "\n".join(yaml_lines(scenario))), (".json", commented(scenario)):
            copy = folder / (path.stem + ending)
            copy.write_text(text)
            got = run(program, copy, flags)
            if got != wanted:
                failed += 1
                print(f"{copy.name}: {got}")
    return int(failed > 0 or not paths)


sys.exit(main())
