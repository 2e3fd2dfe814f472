"""Writes each scenario of scenarios/ again, as block-style YAML and as JSON with comments and trailing
commas. Compares each copy's run with the accepted output in tests/golden.

Usage: rewritten.py PROGRAM FOLDER [whole]
To save time, only the first events of a long run are compared, unless `whole` is given."""
import json
import pathlib
import re
import subprocess
import sys
from typing import Any

# This matches strings that YAML reads correctly without quotes, such as 5s, zone:a or <= 4s. Others are quoted.
PLAIN = re.compile(r"(?!(true|false|null|[-0-9.e+]+)$)[\w<]([\w <=./@%\[\]-]|:\w)*(?<! )", re.I)
LONG, FIRST = 15000, 3000  # A run with more than LONG events is compared only on its FIRST events.


class Number(str):
    """Holds a JSON number as its original text, so that it is written back unchanged."""


def json_scalar(value: Any) -> str:
    return value if isinstance(value, Number) else json.dumps(value, ensure_ascii=False)


def yaml_scalar(value: Any) -> str:
    return value if isinstance(value, str) and PLAIN.fullmatch(value) else json_scalar(value)


def yaml_lines(value: Any) -> list[str]:
    if not value or not isinstance(value, (dict, list)):
        return [yaml_scalar(value)]
    lines = []
    if isinstance(value, list):
        for first, *rest in map(yaml_lines, value):
            lines += [f"- {first}"] + [f"  {line}" for line in rest]
        return lines
    for key, member in value.items():
        if member and isinstance(member, (dict, list)):
            lines += [f"{yaml_scalar(key)}:  # {key}"] + [f"  {line}" for line in yaml_lines(member)]
        else:
            lines.append(f"{yaml_scalar(key)}: {yaml_scalar(member)}")
    return lines


def json_with_comments(value: Any) -> str:
    if isinstance(value, dict):
        return '{ // "{\n' + "".join(f"{json_scalar(key)} /* : */: {json_with_comments(member)}, # ],\n"
                                     for key, member in value.items()) + "}"
    if isinstance(value, list):
        return "[" + "".join(f"{json_with_comments(item)} /* é\n// */," for item in value) + "]"
    return json_scalar(value)


def run_and_summarize(program: str, path: pathlib.Path, flags: list[str]) -> str:
    """Runs the scenario and returns its summary in the format of the golden files, or the error if there is no
    output."""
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
            wanted = run_and_summarize(program, path, flags)
        for ending, text in (".scenario.yaml", "\n".join(yaml_lines(scenario))), (".json", json_with_comments(scenario)):
            copy = folder / (path.stem + ending)
            copy.write_text(text)
            got = run_and_summarize(program, copy, flags)
            if got != wanted:
                failed += 1
                print(f"{copy.name}: {got}")
    return int(failed > 0 or not paths)


sys.exit(main())
