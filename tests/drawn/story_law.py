"""Checks that the story of `explain` covers its subject's interval, client and partition, on random incidents.

usage: story_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED"""
import re
import sys
from collections.abc import Iterator

from commands import json_output
from laws.case import Case, require
from laws.runner import law, main
from objective_incidents import objective_incident
from scenario_facts import Json


def instants_ms(text: str) -> list[float]:
    return [1000 * float(seconds) for seconds in re.findall(r"\b(\d+\.\d{3}) s\b", text)]


def is_among(at_ms: float, printed: list[float]) -> bool:
    """Printed instants are rounded down to milliseconds."""
    return any(-0.01 < at_ms - one < 1.01 for one in printed)


def breaches(explained: Json) -> Iterator[str]:
    subject, story, gist = explained["subject"], explained["story"], explained["gist"]
    if story["from_ms"] > subject["from_ms"] or story["to_ms"] < subject["to_ms"]:
        yield "the story does not cover the subject's interval"
    for key in ("client", "partition"):
        if subject[key] not in (None, story[key]):
            yield f"the story is about another {key}"
    if story["partition"] not in (None, (explained["timeline"] or {}).get("partition")):
        yield "the timeline is about another partition"
    if subject["kind"] == "rule":
        return
    # The fields must describe the words. A loss is dated by the timeline, and a failover may be dated by its end.
    dated = instants_ms(gist)
    if subject["harm"] == "data-lost" and story["partition"]:
        dated += instants_ms(" ".join(row["what"] for row in explained["timeline"]["words"]))
    bounds = (subject["from_ms"], subject["to_ms"], story["from_ms"], story["to_ms"])
    if story["from_ms"] > 0 and not any(is_among(at_ms, dated) for at_ms in bounds):
        yield "the summary does not date the story"


@law("Raft", "Kafka")
def story_covers_subject(case: Case) -> Iterator[str]:
    """If the subject of `explain` has an interval, the story covers it, and is about the same client and partition."""
    scenario = objective_incident(case.seed)
    explained = json_output(case, "explain", case.save("incident", scenario), "--runs", "1")
    require(explained["subject"] and explained["subject"]["from_ms"] is not None)
    case.count(explained["subject"]["kind"], scenario)
    yield from breaches(explained)


if __name__ == "__main__":
    sys.exit(main(__doc__))
