"""Runs commands as a reader of the docs types them, for scripts/docs/readme and scripts/docs/examples."""
import os
import re
import subprocess

# This matches output that depends on the machine: elapsed times and speeds.
MACHINE = re.compile(
    r"(?<=events, )[\d.]+ m?s"
    r"|[\d.]+ m?s, (?=[\d,]+ runs)|[\d,]+ runs/s|(?<=seeds, )[\d.]+ m?s"
    r"|(?<=runs in )[\d.]+ m?s$|(?<=runs in )[\d.]+ m?s \(slowest scenario: .*"
    r"|(?<=in )[\d.]+ m?s\b(?= on)"
)
PROGRESS = re.compile(r"raftsim: ([\d,]+ (of [\d,]+ |schedules|runs)|\[[# ]+\])")  # printed only if the machine is slow
# These shell functions make `raftsim` and `build/raftsim` run the program under test. They also keep `make` from
# rebuilding raftsim or inheriting the variables of an outer make.
SHELL = """
raftsim() { (exec -a raftsim "$RAFTSIM" "$@"); }
build/raftsim() { (exec -a build/raftsim "$RAFTSIM" "$@"); }
make() { env -u MAKEFLAGS -u MAKELEVEL -u BUILD -u SCENARIO -u SEED -u SEEDS make -o build/raftsim "$@"; }
"""


def run(program: str, command: str, folder: str) -> tuple[list[str], int]:
    """Runs a shell command in the folder, and returns its output lines and exit status."""
    environment = os.environ | {"RAFTSIM": program, "COLUMNS": "80", "NO_COLOR": "1", "LC_ALL": "C.UTF-8"}
    done = subprocess.run(
        ["bash", "-c", SHELL + command],
        cwd=folder,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    return [line for line in done.stdout.splitlines() if not PROGRESS.match(line)], done.returncode
