#!/usr/bin/env python3
"""Prints the files whose lint result may differ from that at a commit: scripts/checks/changes.py COMMIT

Uncommitted edits and untracked files count as changes."""
import collections
import pathlib
import posixpath
import re
import subprocess
import sys

# Go and Rust are linted per module, and a module may depend on any other of its language.
MODULES = {"go.mod": re.compile(r"\.go(\.in)?$|(^|/)go\.(mod|sum)$|/overlay$"),
           "Cargo.toml": re.compile(r"\.rs$|(^|/)Cargo\.(toml|lock)$")}
# Captures the name of a file that C includes, or of a module that Python imports.
USES = re.compile(r'^[ \t]*(?:#include "(.+?)"|(?:from|import) (\w+))', re.M)


def git(*words: str) -> str:
    return subprocess.run(["git", "--literal-pathspecs", *words], stdout=subprocess.PIPE, encoding="utf-8", errors="replace",
                          check=True).stdout


def git_paths(command: str, *words: str) -> set[str]:
    return set(git(command, "-z", *words).split("\0")) - {""}


def untracked_files() -> set[str]:
    return git_paths("ls-files", "--others", "--exclude-standard")


def changed_files(commit: str) -> set[str]:
    """Includes deleted files, and both names of a moved file."""
    return git_paths("diff", "--name-only", "--no-renames", "--relative", commit, "--") | untracked_files()


def diff(commit: str, path: str) -> str:
    return git("diff", "--unified=0", "--no-color", "--no-ext-diff", commit, "--", path)


def changed_lines(commit: str, paths: set[str]) -> dict[str, set[int]]:
    """Returns the numbers of the new or edited lines in each of the files that has changed."""
    untracked, lines = untracked_files(), {}
    for path in paths & changed_files(commit):
        hunks = re.findall(r"^@@ \S+ \+(\d+)(?:,(\d+))? @@", diff(commit, path), re.M)
        if path in untracked:
            hunks = [(1, len(pathlib.Path(path).read_bytes().splitlines()))]
        lines[path] = {int(first) + offset for first, count in hunks for offset in range(int(count or 1))}
    return lines


def users_of(files: set[str]) -> dict[str, set[str]]:
    """Maps each path to the files that include or import it."""
    users = collections.defaultdict(set)
    for path in map(pathlib.Path, files):
        if path.suffix in ("", ".c", ".h", ".def", ".py") and path.is_file():
            for header, module in USES.findall(path.read_text(errors="replace")):
                name = header or f"{module}.py"
                users[name].add(str(path))
                users[posixpath.normpath(path.parent / name)].add(str(path))
    return users


def files_to_lint(commit: str) -> set[str]:
    files, affected = git_paths("ls-files") | untracked_files(), changed_files(commit)
    if ".clang-tidy" in affected:
        return files
    users, unvisited = users_of(files), list(affected)
    while unvisited:
        found = users[unvisited.pop()] - affected
        affected |= found
        unvisited += found
    for manifest, sources in MODULES.items():
        if any(map(sources.search, affected)):
            affected |= {path for path in files if posixpath.basename(path) == manifest}
    no_longer_exempt = re.findall(r"^-(.*)", diff(commit, "scripts/lint-exempt.txt"), re.M)
    return files & affected.union(no_longer_exempt)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    for name in sorted(files_to_lint(sys.argv[1])):
        print(name)
