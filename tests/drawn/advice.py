"""Checks the changes that `explain` shows without a warning, for random incidents with a harm.

usage: advice.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LAW...]
Seed 0 is advice_regression.json, in which the most obvious fix leaves nine tenths of the clients' outage."""
import json
import re
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from commands import set_flags
from incident_edits import small_incident
from incident_faults import COMMON
from laws.case import Case, require
from laws.reading import cell, changes_without_warning
from laws.runner import law, main
from scenario_facts import Json, is_rolling, node_names, parse_ms

FRESH = range(1001, 1021)
# The metrics that measure each harm, independently of its limit. Other harms are measured by the runs that have them.
SIZES = {"data-lost": ["data.lost"], "term-churn": ["terms.begun"], "partitions-down": ["partition.leaderless"],
         "followers-behind": ["followers.behind"], "requests-failed": ["client.failed_share"],
         "backlog": ["client.slowest_ms"], "long-outage": ["outage.total_ms"],
         "client-outage": ["client.unserved_ms", "partition.longest_outage_ms"]}
SIDE_EFFECTS = {"requests-failed", "backlog", "not-survived", "records-dropped"}
# Maps a harm to the harms that it implies. An implied harm does not count as new (see docs/measures.md).
IMPLIED = {"no-leader": {"clients-unserved", "followers-behind", "long-outage", "step-unfinished"} | SIDE_EFFECTS,
           "partitions-down": {"clients-unserved", "long-outage", "step-unfinished"} | SIDE_EFFECTS,
           "clients-unserved": {"client-outage"} | SIDE_EFFECTS,  # the same outage, but it ends
           "long-outage": SIDE_EFFECTS, "client-outage": SIDE_EFFECTS}


def harmed_incident(case: Case) -> tuple[Json, Json]:
    """Returns an incident, whose fault is often permanent, and its most serious harm. Skips the law if it has none."""
    if case.seed == 0:
        scenario = json.loads(Path(__file__).with_name("advice_regression.json").read_text())
    else:
        scenario = small_incident(case.seed, COMMON)
        if case.seed % 3 == 0 and not is_rolling(scenario["timeline"][0]):
            del scenario["timeline"][0]["for"]
    harms = case.run("incident", scenario)["harms"]
    require(harms and harms[0]["name"] != "fault-not-fired")  # That harm needs another scenario, not a fix.
    return scenario, harms[0]


def equivalent_scenario(scenario: Json) -> Json:
    """Returns the scenario with other node names and units, and with lists for single targets."""
    named = scenario | {"cluster": scenario["cluster"] | {"nodes": node_names(scenario)}}
    text = re.sub(r'"([nbc]\d)"', r'"host-\1"', json.dumps(named))
    other: Json = json.loads(text)
    for step in other["timeline"]:
        step["at"] = f"{parse_ms(step['at']) * 1000}us"
        if isinstance(step.get("node"), str) and not is_rolling(step):
            step["node"] = [step["node"]]
    return other


def explanation(case: Case, name: str, scenario: Json) -> Json:
    return json.loads(case.shared_output("explain", name, scenario, "--format", "json", "--runs", "12", "--jobs", "1"))


def helpful_advice(explained: Json) -> list[str]:
    """Returns the text of each change, with node names replaced by NODE."""
    return [re.sub(r"\b(host-)?[nbc]\d+\b", "NODE", one["text"])
            for one in (explained["reruns"] or {}).get("rows", []) if one["kind"] == "change"]


def harms_on_fresh_seeds(case: Case, scenario: Json, sets: list[str], worst: Json,
                         seeds: range = FRESH) -> tuple[Counter[str], Counter[str], float, float]:
    """Runs the scenario, changed by the --set values `sets`, on seeds that `explain` did not use. Returns four values.
    The first counts the runs that have each harm. The second counts the runs that have or imply each harm. The third is
    the size of the harm `worst`, such as the outage time, summed over all runs. The fourth is the outage time of the
    Raft leader and the partitions together."""
    had: Counter[str] = Counter()
    covered: Counter[str] = Counter()
    size = outages = 0.0
    of_partition = worst["name"] == "long-outage" and re.search(r"\w/\d", worst["text"])
    metrics = ["partition.longest_outage_ms"] if of_partition else SIZES.get(worst["name"], [])
    for run in case.sweep("incident", scenario, seeds, *set_flags(sets)):
        names = set(run["harms"].split())
        had.update(names)
        covered.update(names.union(*(IMPLIED.get(name, set()) for name in names)))
        # A run with the harm counts at least once: a partition whose leader hangs is down, but not leaderless.
        size += max(sum(cell(run, name) for name in metrics), worst["name"] in names)
        outages += sum(cell(run, name) for name in ("outage.total_ms", "partition.longest_outage_ms"))
    return had, covered, size, outages


def adds_harm(after: Counter[str], covered: Counter[str]) -> bool:
    return any(after[name] > covered[name] * 1.25 + 1 for name in after)


def adds_harm_on_more_seeds(case: Case, scenario: Json, sets: list[str], worst: Json) -> bool:
    """A rare harm can double by chance on a few seeds."""
    seeds = range(FRESH.start, FRESH.start + 5 * len(FRESH))
    return adds_harm(harms_on_fresh_seeds(case, scenario, sets, worst, seeds)[0],
                     harms_on_fresh_seeds(case, scenario, [], worst, seeds)[1])


@law("fix")
def fix_shrinks_harm(case: Case) -> Iterator[str]:
    """On seeds that `explain` did not use, every change without a warning shrinks the most serious harm that `run` reports,
    and adds no other harm. `explain` does not say that nothing is wrong with a run that has a harm."""
    scenario, worst = harmed_incident(case)
    explained, harm = explanation(case, "incident", scenario), worst["name"]
    if "had no harm" in json.dumps(explained):
        yield f"nothing is wrong, despite {harm}"
    for fix in changes_without_warning(explained):
        case.count("fix", scenario)
        before, covered, size_before, outages_before = harms_on_fresh_seeds(case, scenario, [], worst)
        after, _, size, outages = harms_on_fresh_seeds(case, scenario, fix["set"], worst)
        if before[harm] and size > 0.9 * size_before:
            yield f"{fix['text']} leaves {size:g} of {size_before:g} {harm}: {after} instead of {before}"
        if harm == "long-outage" and before[harm] and outages > outages_before:
            yield f"{fix['text']} only moves the outage: {outages:g} ms instead of {outages_before:g}"
        if adds_harm(after, covered) and adds_harm_on_more_seeds(case, scenario, fix["set"], worst):
            yield f"{fix['text']} adds a harm: {after} instead of {before}"


@law("fix")
def advice_ignores_spelling(case: Case) -> Iterator[str]:
    """An equivalent scenario, with other node names and time units, gets the same advice."""
    require(case.seed != 0)
    scenario, _ = harmed_incident(case)
    advice = helpful_advice(explanation(case, "incident", scenario))
    case.counts["fix"] += len(advice)
    if advice != (again := helpful_advice(explanation(case, "rewritten", equivalent_scenario(scenario)))):
        yield f"{advice} became {again}"


if __name__ == "__main__":
    sys.exit(main(__doc__))
