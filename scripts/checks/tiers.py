#!/usr/bin/env python3
"""Selects test files by tests/tiers.txt, and prints them with the most expensive first.

    tiers.py check|ci FOLDER    the files of a tier in tests/cli or tests/unit
    tiers.py cheap FOLDER       those of check that cost at most a second
    tiers.py about NAME ...     the CLI tests about these commands, or with these names; NAME.sh is only that file
    tiers.py order FILE ...     these files
"""
import dataclasses
import difflib
import math
import pathlib
import re
import sys
from collections.abc import Iterable

LIST = pathlib.Path("tests/tiers.txt")
TEST_FILES = ("tests/cli/*.sh", "tests/unit/test_*.c")
ROW = re.compile(r"(check|ci) +(\d+\.\d) (\S+)((?: +[a-z]+)*)")
# Four minutes on two cores are 480 CPU seconds. The builds and the other stages take 225, and the rest is left
# for a slower machine.
CHECK_BUDGET_S = 160
# CI's 25 minutes on two cores are about 2,800 CPU seconds, because the cores are not always busy. make check, the other
# builds and the other stages take about 1,400, and lint up to 250 more if a central header has changed.
CI_BUDGET_S = 1150
EXIT_STATUSES = (0, 1, 2, 3, 4, 5, 6, 70, 74, 130, 143)


@dataclasses.dataclass(frozen=True)
class Test:
    path: str
    tier: str = "ci"
    cost_s: float = math.inf  # A file that was never measured may be long, so it starts first.
    about: tuple[str, ...] = ()

    def row(self) -> str:
        return f"{self.tier:<5} {self.cost_s:5.1f} {self.path:<42} {' '.join(self.about)}".rstrip()


def listed() -> dict[str, Test]:
    rows = filter(None, map(ROW.fullmatch, LIST.read_text().splitlines()))
    return {row[3]: Test(row[3], row[1], float(row[2]), tuple(row[4].split())) for row in rows}


def tests_of(paths: Iterable[str]) -> list[Test]:
    known = listed()
    return sorted((known.get(path, Test(path)) for path in set(paths)), key=lambda test: (-test.cost_s, test.path))


def all_tests() -> list[Test]:
    return tests_of(str(path) for pattern in TEST_FILES for path in pathlib.Path().glob(pattern))


def cli_tests_about(name: str) -> list[Test]:
    tests = [test for test in all_tests() if test.path.startswith("tests/cli/")]
    pattern = re.compile(rf"tests/cli/{re.escape(name.removeprefix('tests/cli/'))}((-.*)?\.sh)?")
    found = [test for test in tests if name in test.about or pattern.fullmatch(test.path)]
    if not found:
        names = {word for test in tests for word in (pathlib.Path(test.path).stem, *test.about)}
        nearest = difflib.get_close_matches(name, names, 1, 0)[0]
        print(f"no test of the command line is about '{name}'; did you mean '{nearest}'?", file=sys.stderr)
        sys.exit(2)
    return found


def list_errors() -> list[str]:
    """What `make tidy` finds wrong with the list. It adds up recorded costs, and times nothing."""
    errors, seen = [], set()
    commands = re.findall(r"^ROW\((\w+),", pathlib.Path("sim/cli/commands.def").read_text(), re.M)
    for number, line in enumerate(LIST.read_text().splitlines(), 1):
        if not line or line.startswith("#"):
            continue
        row = ROW.fullmatch(line)
        if not row:
            errors.append(f"{LIST}:{number}: expected check or ci, CPU seconds such as 1.0, a file, and its commands")
        elif row[3] in seen or not pathlib.Path(row[3]).is_file():
            errors.append(f"{LIST}:{number}: {row[3]} {'is listed twice' if row[3] in seen else 'does not exist'}")
        else:
            seen.add(row[3])
            errors += [f"{LIST}:{number}: unknown command {word}" for word in row[4].split() if word not in commands]
    core = [test for test in all_tests() if test.tier == "check"]
    if (cost_s := sum(test.cost_s for test in core)) > CHECK_BUDGET_S:
        errors.append(f"{LIST}: make check's files cost {cost_s:.1f} CPU s, at most {CHECK_BUDGET_S}: move one to ci")
    errors += [f"{LIST}: {test.path} has no recorded cost: run scripts/checks/measure-tests {test.path}"
               for test in all_tests() if test.path not in seen]
    if (cost_s := sum(test.cost_s for test in all_tests() if test.tier == "ci" and test.path in seen)) > CI_BUDGET_S:
        errors.append(f"{LIST}: the files of the tier ci cost {cost_s:.1f} CPU s, at most {CI_BUDGET_S}: "
                      "guard some costly claims with beyond_sample")
    errors += [f"{LIST}: make check has no file about the command {command}"
               for command in commands if not any(command in test.about for test in core)]
    claims = "".join(pathlib.Path(test.path).read_text() for test in core)
    return errors + [f"{LIST}: make check has no file that expects the exit status {status}"
                     for status in EXIT_STATUSES if not re.search(rf'\bexpect "[^"]*" {status} ', claims)]


def main() -> None:
    match sys.argv[1:]:
        case ["check" | "ci" as tier, folder]:
            tests = [test for test in all_tests() if test.tier == tier and test.path.startswith(f"{folder}/")]
        case ["cheap", folder]:
            tests = [test for test in all_tests()
                     if test.tier == "check" and test.cost_s <= 1 and test.path.startswith(f"{folder}/")]
        case ["about", *names]:
            tests = tests_of(test.path for name in names for test in cli_tests_about(name))
        case ["order", *paths]:
            tests = tests_of(paths)
        case _:
            sys.exit(__doc__)
    print("\n".join(test.path for test in tests))


if __name__ == "__main__":
    main()
