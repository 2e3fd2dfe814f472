"""Checks that the text that `diagnose` prints without -v is short, and omits nothing important from its JSON.

Usage: log_screen.py PROGRAM FOLDER, where FOLDER holds the unpacked archives of tests/logs."""
import json
import pathlib
import re
import subprocess
import sys

PROGRAM, FOLDER = sys.argv[1], pathlib.Path(sys.argv[2])


def report_check(name: str, holds: object, shown: object) -> None:
    print(f"ok {name}" if holds else f"not ok {name}\n    {shown}")


def diagnose(cluster: pathlib.Path, *flags: str) -> str:
    return subprocess.run([PROGRAM, "diagnose", "--advice-seeds", "1", *flags, *sorted(cluster.glob("n*.log"))],
                          capture_output=True, text=True, check=False).stdout


def omissions(page: str, cluster: pathlib.Path, *flags: str) -> list[str]:
    """Lists what diagnose's JSON has but its default text output, `page`, leaves out."""
    diagnosis = json.loads(diagnose(cluster, "--format", "json", *flags))
    wanted = [diagnosis["answer"], "Add -v", *(step["text"] for step in diagnosis["end"]["steps"])]
    wanted += [f"({pathlib.Path(group['file']).name}:{group['line']})" for group in diagnosis["known_warnings"]]
    if routine := diagnosis["lines"]["routine_warnings"]:
        wanted.append(f"{routine:,} routine warning")
    missing = [words for words in wanted if words not in " ".join(page.split())]
    section = page.partition("UNRECOGNISED LINES\n")[2].partition("\n\n")[0]
    counts = re.findall(r"(?m)^  (\d+) (?:more|fatal|error|warning|line)", section.replace(",", ""))
    if sum(map(int, counts)) < diagnosis["lines"]["errors_and_warnings"]:
        missing.append("unrecognised lines")
    return [f"{cluster.name}: {words}" for words in missing]


pages = {cluster: diagnose(cluster) for cluster in sorted([*FOLDER.glob("history/*"), *FOLDER.glob("miswired/*")])}
long = [cluster.name for cluster, page in pages.items() if page.count("\n") > 40]
report_check("nine in ten pages fit 40 lines", pages and len(long) * 10 <= len(pages), long)
folders = sorted(FOLDER.glob("history/*"))
long = [folder.name for folder in folders
        if subprocess.run([PROGRAM, "diagnose", "--runs", "1", folder], capture_output=True, check=False).stdout.count(b"\n") > 40]
report_check("so do those of whole folders, which list the files that are not logs", folders and len(long) * 10 <= len(folders), long)
lost = [words for cluster, page in pages.items() for words in omissions(page, cluster)]
report_check("no step is shortened, and every warning is at least counted", not lost, lost)

stopped = FOLDER / "history/etcd-3.6-stopped-103"
forced = diagnose(stopped, "--gone")
report_check("a step that can lose data keeps its warning",
      "This can lose acknowledged writes" in " ".join(forced.split()) and not omissions(forced, stopped, "--gone"), forced)
