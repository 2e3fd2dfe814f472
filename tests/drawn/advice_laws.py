"""Checks that the causes and fixes of `explain` concern its subject, on random incidents with objectives.

usage: advice_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LAW...]
The JSON of `explain` only says what to change. Each effect is measured by `raftsim run`."""
import json
import math
import sys
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import figure, harms
from laws.runner import law, main
from objective_incidents import objective_incident
from scenario_facts import Json

RUNS = 6  # This is the fewest that can confirm a fix.
OTHER_SEEDS = 7


def explained_incident(case: Case) -> tuple[Json, Json]:
    """Returns the seed's incident and its explanation. Skips the law unless that has a subject to measure."""
    scenario = objective_incident(case.seed)
    require(case.run("incident", scenario)["verdict"] != "pass" or harms(case.run("incident", scenario)))
    explained = json.loads(case.shared_output("explain", "incident", scenario, "--format", "json", "--runs", str(RUNS), "--jobs", "1"))
    require(explained["subject"] and explained["subject"]["measure"])
    return scenario, explained


def rerun(case: Case, scenario: Json, explained: Json, sets: list[str], offset: int = 0) -> Json:
    """Runs the incident that the advice is about. A check becomes an objective, so that both are read alike."""
    subject = explained["subject"]
    if subject["kind"] == "check":
        scenario = scenario | {"objectives": scenario["expect"], "expect": {}}
    flags = [word for one in explained["advice_about"] + sets for word in ("--set", one)]
    return json.loads(case.shared_output("run", "rerun", scenario, "--format", "json", "--seed", str(case.seed + offset), *flags))


def badness(result: Json, subject: Json) -> float:
    """Returns the limited measure, negated for a lower limit. A value that would grow for ever is infinite."""
    objective = next(one for one in result["objectives"] if one["name"] == subject["measure"])
    if objective["value"] is None:
        return math.inf if objective["beyond_limit"] else -math.inf
    if subject["limit"].startswith(">"):
        return -objective["value"]
    return math.inf if objective["value_text"].startswith("at least") else objective["value"]


def is_lower(before: Json, after: Json, subject: Json, claimed: Json) -> bool:
    """A harm other than lost data has no single metric. It must be gone, or the figure in `claimed` must be lower."""
    if subject["limit"]:
        return badness(after, subject) < badness(before, subject)
    if subject["harm"] == "data-lost":
        return any(figure(after, name) < figure(before, name) for name in ("data.lost", "produce.lost"))
    return subject["harm"] in harms(before) - harms(after) or any(
        claimed.get(name, math.inf) < claimed.get(f"{name}_before", 0) for name in ("value", "median"))


@law("Raft", "Kafka", "objective")
def necessary_cause_matters(case: Case) -> Iterator[str]:
    """Removing a cause that is called necessary lowers the subject's measure."""
    scenario, explained = explained_incident(case)
    subject = explained["subject"]
    if {cause["text"] for cause in explained["causes"]} != set(explained["necessary"]) - {"the faults"}:
        yield "`causes` and `necessary` differ"
    for cause in explained["causes"]:
        case.count(subject["kind"], scenario)
        removal = [f"{cause['entry']}=null"] if cause["entry"] else cause["set"]
        if not is_lower(rerun(case, scenario, explained, []), rerun(case, scenario, explained, removal), subject, cause["subject"]):
            yield f"{subject['measure']} does not fall without {cause['text']}"


@law("Raft", "Kafka", "objective")
def numbered_fix_matters(case: Case) -> Iterator[str]:
    """Every numbered fix lowers the subject's measure, on the explained seed or on most others."""
    scenario, explained = explained_incident(case)
    subject = explained["subject"]
    fixes = [fix for fix in explained["advice"] if fix["helps"] and fix["actionable"]]
    if len(fixes) != sum(line["what"].isdigit() for line in explained["advice_words"]):
        yield "the numbered fixes are not those that help and are actionable"

    def helps(fix: Json, offset: int) -> bool:
        return is_lower(rerun(case, scenario, explained, [], offset), rerun(case, scenario, explained, fix["set"], offset),
                        subject, fix["subject"])
    for fix in fixes:
        case.count(subject["kind"], scenario)
        if not helps(fix, 0) and 2 * sum(helps(fix, offset + 1) for offset in range(OTHER_SEEDS)) < OTHER_SEEDS:
            yield f"{subject['measure']} does not fall with {' '.join(fix['set'])}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
