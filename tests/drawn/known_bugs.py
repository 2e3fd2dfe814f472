"""Checks that each case in tests/known-bugs is still wrong, and that each case in tests/right-answers is right.

usage: known_bugs.py PROGRAM
Prints a claim for each case. tests/known-bugs/README.md describes the files."""
import configparser
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import NamedTuple

from laws.case import ENVIRONMENT, VERDICTS

TOP = Path(__file__).resolve().parents[2]
KNOWN_BUGS, RIGHT_ANSWERS = TOP / "tests/known-bugs", TOP / "tests/right-answers"


class Listed(NamedTuple):
    path: Path
    keys: configparser.SectionProxy
    seeds: dict[str, list[int]]  # This maps a law to the seeds on which the bug breaks it.


def read_cases(folder: Path) -> Iterator[Listed]:
    for path in sorted(folder.glob("*.ini")):
        file = configparser.ConfigParser(interpolation=None)
        file.read(path, encoding="utf-8")
        seeds = dict(file["seeds"]) if file.has_section("seeds") else {}
        yield Listed(path, file["case"], {law: [int(seed) for seed in seeds[law].split()] for law in seeds})


def listed_seeds() -> dict[tuple[str, int], str]:
    """Maps a law and a seed to the name of the known bug that breaks the law there."""
    return {(law, seed): bug.path.stem for bug in read_cases(KNOWN_BUGS) for law, seeds in bug.seeds.items() for seed in seeds}


@cache
def law_names() -> set[str]:
    sources = (file.read_text(encoding="utf-8") for file in (TOP / "tests/drawn").rglob("*.py"))
    return {name for source in sources for name in re.findall(r"^@law\(.*\)\ndef (\w+)", source, re.MULTILINE)}


def is_right(program: Path, case: Listed) -> bool:
    """Runs the case and evaluates its condition. Raises ValueError if there is no answer to judge."""
    verb, *flags = shlex.split(case.keys.get("command", "run"))
    with tempfile.TemporaryDirectory() as folder:
        file = case.path.with_suffix(".json")
        if verb == "merge":
            scenario, file = file, Path(folder) / "runs.db"
            subprocess.run([program, "sweep", scenario, "--seeds", "1..1", "--store", file],
                           env=ENVIRONMENT, capture_output=True, check=False)
        ran = subprocess.run([program, verb, file, "--format", "json", *flags],
                             env=ENVIRONMENT, capture_output=True, text=True, check=False)
    if ran.returncode not in VERDICTS:
        raise ValueError(f"raftsim exited with {ran.returncode}: {ran.stderr}")
    as_string = ["--raw-input", "--slurp"] if "text" in flags else []
    judged = subprocess.run(["jq", *as_string, "--argjson", "status", str(ran.returncode),
                             f"def harms: [.harms[].name]; {case.keys['check']}"],
                            input=ran.stdout, capture_output=True, text=True, check=False)
    if judged.stdout.strip() not in ("true", "false"):
        raise ValueError(f"the check is neither true nor false: {judged.stdout}{judged.stderr}")
    return judged.stdout.strip() == "true"


def one_line(text: str) -> str:
    return " ".join(text.split())


def find_problem(program: Path, case: Listed) -> str | None:
    if case.path.parent == RIGHT_ANSWERS:
        if case.seeds or "wrong" in case.keys:
            return "a right answer has no `wrong` and no seeds"
        return None if is_right(program, case) else f"the check fails: {case.keys['check']}"
    if unknown := case.seeds.keys() - law_names():
        return f"there is no law {', '.join(sorted(unknown))}"
    if "manual" in case.keys:
        page, _, quote = one_line(case.keys["manual"]).partition(": ")
        if quote not in one_line((TOP / page).read_text(encoding="utf-8")):
            return f"{page} does not say: {quote}"
    return "it has become right, so move it to tests/right-answers" if is_right(program, case) else None


def main(program: Path) -> None:
    for case in [*read_cases(KNOWN_BUGS), *read_cases(RIGHT_ANSWERS)]:
        claim = f"is still a known bug: {case.keys['wrong']}" if case.path.parent == KNOWN_BUGS else case.keys["right"]
        try:
            problem = find_problem(program, case)
        except ValueError as error:
            problem = str(error)
        print(f"{'not ok' if problem else 'ok'} {case.path.stem}: {one_line(claim)}")
        if problem:
            print(f"    {one_line(problem)}")
    for folder in KNOWN_BUGS, RIGHT_ANSWERS:
        for scenario in folder.glob("*.json"):
            if not scenario.with_suffix(".ini").exists():
                print(f"not ok {scenario.name} has its right answer in an .ini file")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve())
