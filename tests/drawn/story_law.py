"""Checks that the timeline of `explain` covers its subject, with its figure and its faults, on random incidents.

usage: story_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED"""
import re
import sys
from collections.abc import Iterator

from commands import json_output
from laws.case import Case, require
from laws.runner import law, main
from objective_incidents import objective_incident
from scenario_facts import Json


def has_length(text: str, length_ms: float) -> bool:
    """Lengths are printed with three digits."""
    printed = (float(number) * {"ms": 1, "s": 1e3, "min": 6e4}[unit] for number, unit in re.findall(r"([\d.]+) (ms|s|min)\b", text))
    return any(abs(one - length_ms) <= 0.006 * length_ms + 0.001 for one in printed)


def breaches(explained: Json, text: str) -> Iterator[str]:
    subject, timeline = explained["subject"], explained["timeline"]
    if timeline["from_ms"] > subject["from_ms"] or timeline["to_ms"] < subject["to_ms"]:
        yield "the timeline does not cover the subject's interval"
    for key in ("client", "partition"):
        if subject[key] not in (None, timeline[key]):
            yield f"the timeline is about another {key}"
    times = [row["at_ms"] for row in timeline["words"]]
    if not times or times != sorted(times):
        yield "the rows are missing or out of order"
    rows = " ".join(text.partition("\nTIMELINE")[2].partition("\n\n")[0].split())
    measure = subject["measure"] or ""
    if measure in ("failover_ms", "client.wait_ms", "outage.longest_ms") and not has_length(rows, subject["to_ms"] - subject["from_ms"]):
        yield f"no row of the default text has the figure of {measure}"
    for row in timeline["words"]:
        for line in re.findall(r"until [\d.]+ s (\(line \d+\))", row["text"]):
            if line not in rows:
                yield f"the default text leaves out the fault in {line}"


@law("Raft", "Kafka")
def timeline_covers_subject(case: Case) -> Iterator[str]:
    """If the subject of `explain` has an interval, the timeline covers it, and is about the same client and partition.
    The default text keeps every fault, and the row with the subject's figure."""
    scenario = objective_incident(case.seed)
    path = case.save("incident", scenario)
    explained = json_output(case, "explain", path, "--runs", "1")
    require(explained["subject"] and explained["subject"]["from_ms"] is not None)
    case.count(explained["subject"]["kind"], scenario)
    yield from breaches(explained, case.command("explain", path, "--runs", "1"))


if __name__ == "__main__":
    sys.exit(main(__doc__))
