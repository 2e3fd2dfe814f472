"""Checks that `compare` never finds a scenario worse after the first two changes that `explain` shows without a warning.

usage: shipped_advice.py PROGRAM RUNS FILE_OR_FOLDER...
Prints the command for each failure, and for each fix that leaves some runs unsafe. The last line has the counts."""
import json
import shlex
import subprocess
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from laws.reading import changes_without_warning

PROGRAM, RUNS = sys.argv[1:3]


def run_json(*words):
    ran = subprocess.run([PROGRAM, *words, "--runs", RUNS, "--jobs", "1", "--format", "json"],
                         capture_output=True, check=False)
    return json.loads(ran.stdout) if ran.stdout else {"verdict": "error"}


def compare_advised_fixes(file):
    """Returns the verdict and the command for each of those changes."""
    explained = run_json("explain", file)
    if "reruns" not in explained:
        return [("error", ["explain", file])]
    commands = [["compare", file, *(word for change in fix["set"] for word in ("--set", change))]
                for fix in changes_without_warning(explained)[:2]]
    return [(run_json(*command)["verdict"], command) for command in commands]


def main():
    files = [str(file) for path in map(Path, sys.argv[3:])
             for file in (sorted(path.rglob("*.json")) if path.is_dir() else [path])]
    verdicts: Counter[str] = Counter()
    with ThreadPoolExecutor(2) as pool:
        for results in pool.map(compare_advised_fixes, files):
            for verdict, command in results:
                verdicts[verdict] += 1
                if verdict in ("worse", "error", "unsafe"):
                    print(f"{verdict}: raftsim {shlex.join(command)} --runs {RUNS}", flush=True)
    print(f"{sum(verdicts.values())} fixes in {len(files)} scenarios: {dict(verdicts)}")
    sys.exit(not verdicts or "worse" in verdicts or "error" in verdicts)


main()
