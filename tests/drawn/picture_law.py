"""Checks on random scenarios that both pictures of a run draw the reason for its verdict.

usage: picture_law.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Even seeds have topics. Prints each violation, keeps its files in FOLDER, and counts the situations that occurred.
tests/pages/picture.test.js checks that the page's first view contains the period in `focus`."""
import math
import re
import sys
from collections.abc import Iterator

from incidents import with_loose_ends
from laws.case import FEATURES, Case
from laws.reading import outage_metrics, page_data, wait_metrics
from laws.runner import law, main
from scenario_facts import Json

ROUNDING_US = 2
UNITS_US = {"ms": 1e3, "s": 1e6}
TROUBLE = re.compile("no working|not served|never served|acknowledge|received nothing|could not (read|commit)|survive|lost|"
                     "churn|backlog|gave up|violated|_ms was")


def missing_shapes(result: Json, facts: Json) -> Iterator[str]:
    shapes = {row["name"]: row["shapes"] for row in facts.get("symptoms", [])}
    waits = shapes.get("clients", []) + shapes.get("consumers", [])
    for row in result["outages"]:
        start, end = row["start_ms"] * 1e3, (row["end_ms"] or row["start_ms"]) * 1e3
        if row["subject"] == "client" and not any(
                shape["at"] - ROUNDING_US <= start and end <= shape["end"] + ROUNDING_US for shape in waits):
            yield f"no shape covers {row}"
    lost = sum(int(shape["words"].split()[0].replace(",", "")) for shape in shapes.get("lost data", []))
    if lost != (result["metrics"].get("produce.lost") or 0):
        yield f"the page shows {lost} lost records"


def mismatched_subject(facts: Json) -> Iterator[str]:
    subject, focus = facts["subject"], facts.get("focus")
    if focus and (subject["end"] < focus["at"] or focus["end"] < subject["at"]):
        yield f"the text is about {subject}, but {focus} is marked"
    longest = re.match(r"the longest (?:failover|outage) took ([\d.]+) (m?s)\b", facts["judged"])
    if longest and not math.isclose(subject["end"] - subject["at"], float(longest[1]) * UNITS_US[longest[2]], rel_tol=0.01):
        yield f"{subject} is not the failover in: {facts['judged']}"


def endless_outage_of_subject(facts: Json) -> Json:
    """The page marks an outage that never ended by its own bar. The plot's mark begins with the period."""
    return next(({"at": one["at"], "end": facts["end"], "words": f" s to {facts['end'] // 1000 / 1000:.3f} s"}
                 for one in facts["outages"] if one["end"] is None and one["at"] == facts["subject"]["at"]), {})


@law("limit", "harm", *FEATURES)
def reason_is_drawn(case: Case) -> Iterator[str]:
    """Every wait and loss is a shape. If the reason names trouble, both pictures mark a period that is long enough."""
    scenario = with_loose_ends(case.incident)
    if case.chance.random() < 0.4:
        name = case.chance.choice([*outage_metrics(scenario), *wait_metrics(scenario)])
        scenario[case.chance.choice(["objectives", "expect"])] = {name: "<= 100ms"}
    result = case.run("scenario", scenario)
    page = case.folder / case.command("plot", "scenario.json", "--out", "out").splitlines()[0]
    facts = page_data(page)
    yield from missing_shapes(result, facts)
    yield from mismatched_subject(facts)
    reason, focus = facts["judged"].split(". ")[0], facts.get("focus")
    if facts["verdict"] == "PASS" or not TROUBLE.search(reason):
        return
    case.count("limit" if "_ms was" in reason else "harm", scenario)
    focus = focus or endless_outage_of_subject(facts)
    if not focus:
        yield f"nothing marks: {reason}"
        return
    if not 0 <= focus["at"] <= focus["end"] <= facts["end"]:
        yield f"{focus} is outside the run"
    named = re.search(r"(?:_ms was|for|for the last) ([\d.]+) (m?s)\b(?! of)", reason)
    if named and focus["end"] - focus["at"] < 0.99 * float(named[1]) * UNITS_US[named[2]]:
        yield f"{focus} is shorter than: {reason}"
    if focus["words"][:40].split("'")[0] not in page.with_suffix(".gp").read_text():
        yield f"the plot lacks {focus}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
