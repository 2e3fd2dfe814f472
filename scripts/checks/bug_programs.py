"""Builds the programs of `make check` with all planted bugs behind a switch, and sets that switch.

The switch is a few bytes of the program, which are set in a copy of it. An environment variable
would not do, because some tests start raftsim with an empty environment."""
import functools
import multiprocessing.pool
import os
import pathlib
import shlex
import struct
import subprocess

from bug_sites import Bug, rewritten

MARKER = "switch of planted bugs:"  # With its final zero it fills 24 bytes, so no padding follows.
# mkdir needs no file descriptor, and works under the limits on file sizes that some tests set.
SWITCH = """
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

static volatile struct { char marker[sizeof MARKER]; int bug, test; } setting = {MARKER};

int planted(int bug)
{
    static char recorded[LAST_BUG + 1];
    if (!setting.bug && !recorded[bug]) {
        int error = errno;
        char path[sizeof RECORDS + 32];
        snprintf(path, sizeof path, "%s/%d-%d", RECORDS, setting.test, bug);
        mkdir(path, 0777);
        recorded[bug] = 1;
        errno = error;
    }
    return bug == setting.bug;
}
"""


def run(*command: str | pathlib.Path) -> str:
    """Returns the output of a step of the build, and exits if it fails."""
    environment = {name: value for name, value in os.environ.items()
                   if name not in ("MAKEFLAGS", "MFLAGS", "MAKELEVEL", "BUILD", "CFLAGS")}
    done = subprocess.run(command, capture_output=True, text=True, check=False, env=environment)
    if done.returncode:
        raise RuntimeError(f"{command[0]} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


@functools.cache
def parts() -> tuple[list[str], dict[str, str], list[str]]:
    """Returns the compile command of build/quick, the object of each of its sources, and its libraries."""
    lines = run("make", "-s", "BUILD=build/quick", "REST=build", "OPTIMIZE=quick", ".parts").splitlines()
    compiler, objects, libraries = map(shlex.split, lines)
    return compiler, {one.removeprefix("build/").removeprefix("quick/")[:-1] + "c": one for one in objects}, libraries


def test_objects(folder: str) -> list[str]:
    """Returns the objects of a folder of tests, without those that this machine's libraries rule out."""
    unbuilt = ("test_mesh", "test_member") if "sim/live/member/no_io.c" in parts()[1] else ("no_io",)
    return [f"build/{source.with_suffix('.o')}" for source in sorted(pathlib.Path("tests", folder).glob("*.c"))
            if source.stem not in unbuilt]


def compile_switch(compiler: list[str], work: pathlib.Path, last_bug: int) -> pathlib.Path:
    """Returns the object that defines planted()."""
    (work / "records").mkdir(parents=True)
    (work / "switch.c").write_text(SWITCH)
    run(*compiler, "-w", f'-DMARKER="{MARKER}"', f'-DRECORDS="{work.resolve()}/records"', f"-DLAST_BUG={last_bug}",
        "-c", "-o", work / "switch.o", work / "switch.c")
    return work / "switch.o"


def build(bugs: dict[int, Bug], work: pathlib.Path, jobs: int) -> None:
    """Links the programs into `work`, from changed copies of the bugs' files and the objects of build/quick."""
    compiler, unchanged, libraries = parts()
    run("make", "-s", f"-j{jobs}", "build/quick", *test_objects("conformance"))

    def compile_copy(path: str) -> str:
        copy = work / path
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_text(rewritten(path, bugs))
        run(*compiler, "-w", "-O1", "-c", "-o", copy.with_suffix(".o"), copy)
        return str(copy.with_suffix(".o"))

    switch = compile_switch(compiler, work, max(bugs))
    changed = sorted({bug.path for bug in bugs.values()})
    with multiprocessing.pool.ThreadPool(jobs) as pool:
        objects = unchanged | dict(zip(changed, pool.map(compile_copy, changed)))
    library = [one for source, one in objects.items() if source != "sim/cli/main.c"]
    raft = [one for source, one in objects.items() if source.startswith("raft/")]
    inputs = {"raftsim": list(objects.values()),
              "unit": library + test_objects("unit") + shlex.split(run("pkg-config", "--libs", "check")),
              "replay": raft + test_objects("transcripts"),
              "conformance": raft + test_objects("conformance")}
    for name, files in inputs.items():
        run(*compiler, "-o", work / name, switch, *files, *libraries)


def copy_with_switch(program: pathlib.Path, folder: pathlib.Path, bug: int, test: int) -> None:
    """Copies a program with one bug switched on. With bug 0, the copy records the bugs that `test` triggers."""
    marker = MARKER.encode() + b"\0"
    before, after = program.read_bytes().split(marker + struct.pack("ii", 0, 0))
    (folder / program.name).write_bytes(before + marker + struct.pack("ii", bug, test) + after)
    (folder / program.name).chmod(0o755)


def triggers(work: pathlib.Path, test: int, bug: int) -> bool:
    """Returns true if the bug would have changed a value while the test ran without bugs."""
    return (work / "records" / f"{test}-{bug}").exists()
