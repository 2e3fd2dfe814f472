#!/usr/bin/env python3
"""Prints two hashes of everything that a stage's result depends on: the tree, the toolchain and the variables.

The first hash covers contents, and tells `check --resume` whether an earlier pass still counts. The second covers the
files' modification times, so it also changes if a file is edited and restored while a stage runs."""
import hashlib
import os
import pathlib
import re
import shlex
import subprocess
from collections.abc import Iterable, Iterator

# What a tree without git leaves out, as .gitignore does.
GENERATED = re.compile(r"(build|reports/out)/|(.*/)?node_modules/")
# These list the versions of the installed libraries and headers.
PACKAGE_LISTS = ("/var/lib/dpkg/status", "/var/lib/rpm/rpmdb.sqlite", "/lib/apk/db/installed")
# The tools read these variables. Those that the Makefile reads are found in its text.
TOOL_VARIABLES = re.compile(r"(GO|CGO_|CARGO_|RUST|NODE_|PYTHON|CK_|LD_|PKG_CONFIG|RAFTSIM|KAFKA_).*|.*SAN_OPTIONS|"
                            r"CPATH|C_INCLUDE_PATH|LIBRARY_PATH|CHROMIUM|SANITIZED|THOROUGH")
# These variables name files or folders, which may be outside the tree.
INPUT_VARIABLES = ("VECTORS", "OLD", "PROGRAMS", "KAFKA_CASES")


def output_of(*command: str) -> str:
    """Returns "" if the command is missing or fails."""
    try:
        return os.fsdecode(subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=True).stdout)
    except (OSError, subprocess.CalledProcessError):
        return ""


def files_in(path: pathlib.Path) -> list[pathlib.Path]:
    return sorted(one for one in (path, *path.rglob("*")) if one.is_file())


def input_files() -> list[pathlib.Path]:
    names = set(output_of("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")) - {""}
    files = sorted(map(pathlib.Path, names)) or [path for path in files_in(pathlib.Path()) if not GENERATED.match(str(path))]
    named = [pathlib.Path(word) for name in INPUT_VARIABLES for word in os.environ.get(name, "").split()]
    return files + [path for one in named for path in files_in(one)]


def contents(path: pathlib.Path) -> object:
    if path.is_file():
        return path, path.stat().st_mode, hashlib.sha256(path.read_bytes()).digest()
    return path, path.is_symlink() and path.readlink()


def toolchain() -> Iterator[object]:
    """Covers every program in PATH, because a list of those that the tests use would soon be incomplete."""
    programs = {path.name: path for folder in reversed(os.get_exec_path()) for path in pathlib.Path(folder).glob("*")}
    for path in [*sorted(programs.values()), *map(pathlib.Path, PACKAGE_LISTS)]:
        if os.path.isfile(path):
            yield path, path.stat().st_size, path.stat().st_mtime_ns
    # These can be launchers, which stay the same when the tool behind them changes.
    for command in (f"{os.environ.get('CC', 'cc')} --version", "go version", "rustc -V", "node --version", "python3 -V"):
        yield output_of(*shlex.split(command))


def variables() -> list[tuple[str, str]]:
    makefiles = [path for path in (pathlib.Path("Makefile"), *pathlib.Path("scripts/compile").glob("*.mk")) if path.exists()]
    read_by_make = {name for path in makefiles for name in re.findall(r"\$\(([A-Z_]+)[):]", path.read_text())}
    return sorted(item for item in os.environ.items() if item[0] in read_by_make or TOOL_VARIABLES.fullmatch(item[0]))


def digest(items: Iterable[object]) -> str:
    return hashlib.sha256(ascii(list(items)).encode()).hexdigest()


def main() -> None:
    files = input_files()
    committed = output_of("git", "rev-parse", "HEAD^{tree}")  # Some tests archive or clone the last commit.
    print(digest([*map(contents, files), committed, *toolchain(), *variables()]),
          digest(path.stat().st_mtime_ns for path in files if path.exists()))


if __name__ == "__main__":
    main()
