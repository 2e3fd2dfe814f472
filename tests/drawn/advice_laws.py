"""Checks the table of reruns that `explain` prints, on random incidents with and without topics.

usage: advice_laws.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LAW...]
A cure is a single change that removes the problem. It may have another value in another explanation, so only its kind is compared."""
import csv
import json
import re
import shlex
import sys
from collections.abc import Iterator
from statistics import median_low

from laws.case import Case, require
from laws.reading import figure, harms
from laws.runner import law, main
from objective_incidents import objective_incident
from scenario_facts import Json, is_rolling, ms, node_names, parse_ms

FAILURES = ("command.refused", "command.unknown", "read.refused", "read.unknown", "produce.unknown")
WAIT = "client.wait_ms"


def explanation_of(case: Case, name: str, scenario: Json) -> Json:
    return json.loads(case.shared_output("explain", name, scenario, "--format", "json", "--jobs", "1"))


def rows_of(case: Case, name: str, scenario: Json) -> list[Json]:
    reruns = explanation_of(case, name, scenario)["reruns"]
    return reruns["rows"] if reruns else []


def troubled_incident(case: Case) -> tuple[Json, list[Json]]:
    """Returns the seed's incident and its rows. Skips the law if nothing went wrong."""
    scenario = objective_incident(case.seed)
    result = case.run("incident", scenario)
    require(result["verdict"] != "pass" or harms(result))
    rows = rows_of(case, "incident", scenario)
    require(rows)
    return scenario, rows


def kind_of(row: Json) -> str:
    """Returns the instruction without its reason, its numbers and the names of nodes."""
    instruction = re.split(r": | \(", row["text"])[0].lower()
    return re.sub(r"\b(host-)?[nbc]\d+\b|\d+(\.\d+)?( m?s\b)?", "#", instruction)


def single_changes(rows: list[Json]) -> list[Json]:
    return [row for row in rows if row["kind"] == "change" and not row["is_pair"]]


def causes(rows: list[Json]) -> set[str]:
    """If one fault is a cause, so are all faults together."""
    named = {row["entry"] or kind_of(row) for row in rows if row["is_cause"]}
    return named | {"without any fault" for row in rows if row["entry"] and (row["is_cause"] or row["enough_alone"])}


def lost_cures(cures: list[Json], rows: list[Json]) -> Iterator[str]:
    kinds = {kind_of(row) for row in single_changes(rows)}
    return (f"the row '{cure['text']}' is gone" for cure in cures if kind_of(cure) not in kinds)


def added_causes(before: list[Json], after: list[Json]) -> Iterator[str]:
    return (f"{cause} became a cause" for cause in sorted(causes(after) - causes(before)))


def changes_of_table(case: Case, rows: list[Json], name: str, scenario: Json) -> Iterator[str]:
    cures = [row for row in single_changes(rows) if row["removes_problem"]]
    case.count("cure" if cures else "no cure", scenario)
    after = rows_of(case, name, scenario)
    yield from lost_cures(cures, after)
    yield from added_causes(rows, after)


def public_figures(metrics: Json, measure: str) -> Json:
    """Returns a row's figures from a run's metrics. The measure is left out if it is a statistic, or has a window."""
    def number(name: str) -> float:
        return float(metrics.get(name) or 0)
    figures = {"wait_ms": number(WAIT), "failed": round(number("request.count") * number("request.failed_share")), "lost": number("data.lost")}
    return figures | ({"measure": number(measure)} if measure in metrics and not isinstance(metrics[measure], dict) else {})


def differing(shown: Json, figures: Json) -> list[str]:
    """A time without an end has no length to compare."""
    return [f"{key} {shown[key]}, not {value}" for key, value in figures.items()
            if key not in shown["unended"] and abs((shown[key] or 0) - value) > 0.001]


def swept(case: Case, row: Json, seeds: range, measure: str) -> list[Json]:
    flags = [word for value in row["set"] for word in ("--set", value)]
    table = case.command("sweep", "incident.json", "--seeds", f"{seeds[0]}..{seeds[-1]}", "--jobs", "1", "--format", "csv", *flags)
    return [public_figures(run, measure) for run in csv.DictReader(table.splitlines())]


@law("Raft", "Kafka", "change", "without")
def command_reproduces_row(case: Case) -> Iterator[str]:
    """The flags of every row give its figures: `run` those of this seed, and `sweep` the medians of the other seeds."""
    scenario, rows = troubled_incident(case)
    reruns, seed = explanation_of(case, "incident", scenario)["reruns"], scenario["seed"]
    if not reruns["metric"]:
        yield "the first column is no public metric"
    for row in rows:
        case.count(row["kind"], scenario)
        words, shown = shlex.split(row["command"]), row["this_seed"]
        printed = [value.replace(" ", "") for flag, value in zip(words, words[1:]) if flag == "--set"]
        if printed != [value.replace(" ", "") for value in row["set"]]:
            yield f"the command of '{row['text']}' differs from its `set`"
        result = json.loads(case.command(*words[1:], "--format", "json"))
        if "matched no target" in json.dumps(result):
            yield f"the command of '{row['text']}' stops at a fault without a target"
        yield from (f"'{row['text']}' has {one}" for one in differing(shown, public_figures(result["metrics"], reruns["metric"])))
        if sum(figure(result, name) for name in FAILURES) > shown["failed"] + shown["failed_at_start"]:
            yield f"'{row['text']}' leaves out failed requests"
        if row["shown"] and row["median"]:
            runs = swept(case, row, range(seed + 1, seed + 1 + reruns["seeds"]), reruns["metric"])
            medians = {key: median_low(run[key] for run in runs) for key in runs[0]}
            yield from (f"'{row['text']}' has the median {one}" for one in differing(row["median"], medians))


@law("change")
def first_change_worsens_nothing(case: Case) -> Iterator[str]:
    """On 60 seeds that `explain` did not use, the first change does not worsen the problem's metric on far more seeds than it improves it."""
    scenario, rows = troubled_incident(case)
    changes, measure = [row for row in rows if row["kind"] == "change"], explanation_of(case, "incident", scenario)["reruns"]["metric"]
    require(changes)
    seeds = range(scenario["seed"] + 2000, scenario["seed"] + 2060)
    before, after = swept(case, rows[0], seeds, measure), swept(case, changes[0], seeds, measure)
    require("measure" in before[0])
    case.count("change", scenario)
    was, now = ([1 - run["measure"] if measure == "availability" else run["measure"] for run in runs] for runs in (before, after))
    worse = sum(new > 1.1 * old for old, new in zip(was, now))
    better = sum(old > 1.1 * new for old, new in zip(was, now))
    if worse - better > 3 * (worse + better) ** 0.5:
        yield f"'{changes[0]['text']}' worsens {measure} on {worse} seeds, and improves it on {better}"


@law("cure")
def objective_removes_no_fix(case: Case) -> Iterator[str]:
    """If the run misses a limit on the clients' wait that a change meets, that change is a row with and without the limit.
    The limit adds no cause, unless it makes the explanation about another measure."""
    scenario, rows = troubled_incident(case)
    written = rows[0]
    waits = [(written[key] or written["this_seed"])["wait_ms"] or 0 for key in ("this_seed", "median")]
    limit_ms = round(min(waits) / 2)
    cures = [row for row in single_changes(rows)
             if all(((row[key] or row["this_seed"])["wait_ms"] or 0) < limit_ms for key in ("this_seed", "median"))]
    require(cures and WAIT not in scenario.get("objectives", {}))
    case.count("cure", scenario)
    stricter = scenario | {"objectives": scenario.get("objectives", {}) | {WAIT: f"<= {limit_ms}ms"}}
    after = rows_of(case, "stricter", stricter)
    yield from lost_cures(cures, after)
    if after and after[0]["this_seed"]["measure"] == written["this_seed"]["measure"]:
        yield from added_causes(rows, after)


def with_other_targets(scenario: Json, result: Json) -> Json:
    """Returns the scenario with the same faults. Roles become the nodes that they meant, and one name becomes a list."""
    timeline = []
    for step in scenario["timeline"]:
        actions = [action for action in result["actions"] if action["id"] == step.get("id")]
        if "node" in step and not is_rolling(step) and len(actions) == 1 and actions[0].get("nodes"):
            step = step | {"node": actions[0]["nodes"]}
        timeline.append(step)
    return scenario | {"timeline": timeline}


@law("cure", "Raft", "Kafka")
def other_targets_remove_no_fix(case: Case) -> Iterator[str]:
    """Naming the nodes that the faults hit removes no cure, and adds no cause."""
    scenario, rows = troubled_incident(case)
    result = case.run("incident", scenario)
    named = with_other_targets(scenario, result)
    require(named != scenario and case.run("named", named)["metrics"] == result["metrics"])
    yield from changes_of_table(case, rows, "named", named)


def harmless_fault(case: Case, scenario: Json) -> Json:
    node = case.chance.choice(node_names(scenario))
    start = parse_ms(scenario["timeline"][0]["at"]) * case.chance.uniform(0.6, 1.2)
    faults: list[Json] = [{"do": "clock-drift", "node": node, "ppm": 1, "for": "20s"}, {"do": "pause", "node": node, "for": "2ms"},
                          {"do": "delay", "from": node, "add": "100us", "for": "20s"}]
    return case.chance.choice(faults) | {"id": "harmless", "at": ms(start), "optional": True}


@law("cure", "Raft", "Kafka")
def harmless_fault_removes_no_fix(case: Case) -> Iterator[str]:
    """A fault that changes neither the verdict nor the problem's size removes no cure, and adds no cause."""
    scenario, rows = troubled_incident(case)
    more = scenario | {"timeline": [*scenario["timeline"], harmless_fault(case, scenario)]}
    before, after = case.run("incident", scenario), case.run("harmless", more)
    require(before["verdict"] == after["verdict"] and harms(before) == harms(after) and
            [one["answer"] for one in before.get("objectives", [])] == [one["answer"] for one in after.get("objectives", [])] and
            abs(figure(before, WAIT) - figure(after, WAIT)) <= figure(before, WAIT) / 10)
    yield from changes_of_table(case, rows, "harmless", more)


if __name__ == "__main__":
    sys.exit(main(__doc__))
